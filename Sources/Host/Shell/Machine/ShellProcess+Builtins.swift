import SimBase

/// Runs the shell's builtin commands.
extension ShellProcess {
  mutating func run(_ builtin: Builtin, _ words: [String], _ strand: inout Strand, _ context: inout ShellContext) {
    let arguments = Array(words.dropFirst())
    var status = 0
    switch builtin {
    case .colon, .true, .alias, .unalias, .hash, .times: break
    case .ulimit: status = runUlimit(arguments, &strand, &context)
    case .false: status = 1
    case .cd: status = changeDirectory(arguments, &strand, &context)
    case .pwd: print(strand.directory, &strand, &context)
    case .exit:
      if let word = arguments.first, Int(word) == nil {
        complain("exit: Illegal number: \(word)", strand, &context)
        strand.status = 2
      } else {
        strand.status = (arguments.first.flatMap { Int($0) } ?? strand.status) & 0xFF
      }
      unwind(&strand, to: 0)
      return exitTask(&strand, &context)
    case .return: return runReturn(arguments, &strand, &context)
    case .break, .continue: return runLoopControl(builtin, arguments, &strand)
    case .shift:
      let count = arguments.first.flatMap { Int($0) } ?? 1
      context.work += strand.positional.count
      if count < 0 || count > strand.positional.count { status = 1 } else { strand.positional.removeFirst(count) }
    case .set: status = runSet(arguments, &strand, &context)
    case .export, .readonly: status = runExportOrReadonly(builtin, arguments, &strand, &context)
    case .local: declareLocal(arguments, &strand)
    case .unset: unset(arguments, &strand)
    case .read: return beginRead(arguments, &strand, &context)
    case .eval:
      strand.status = 0
      strand.frames.append(context.parse(arguments.joined(separator: " ")))
      return
    case .dot, .source: return runSource(arguments, &strand, &context)
    case .wait: return runWait(arguments, &strand, &context)
    case .trap: status = runTrap(arguments, &strand, &context)
    case .type, .which: status = locate(builtin, arguments, &strand, &context)
    case .command, .builtin: return runCommand(arguments, &strand, &context)
    case .kill: return runKill(words, &strand, &context)
    case .getopts: status = runGetopts(arguments, &strand, &context)
    case .let:
      for text in arguments {
        do throws(ArithmeticEvaluator.EvaluationError) {
          status = try ArithmeticEvaluator.evaluate(text, &strand.variables) == 0 ? 1 : 0
        } catch {
          complain("let: \(error.message)", strand, &context)
          status = 1
        }
      }
    case .umask: if arguments.isEmpty { print("0022", &strand, &context) }
    case .jobs:
      for (place, job) in strand.running.enumerated() {
        let title = strands[job]?.title ?? ""
        print(
          "[\(place + 1)]\(job == strand.lastBackground ? "+" : " ") Running                 \(title)", &strand, &context)
      }
    case .exec: return exec(arguments, [], &strand, &context)
    case .nohup, .time, .busybox:
      if arguments.isEmpty { break }
      return dispatch(arguments, &strand, &context)
    case .timeout: return runTimeout(arguments, &strand, &context)
    case .sh, .ash, .bash: return runShell(words, &strand, &context)
    }
    complete(&strand, status, &context)
  }

  mutating func print(_ line: String, _ strand: inout Strand, _ context: inout ShellContext) {
    write(Array((line + "\n").utf8), to: 1, &strand, &context)
  }

  private mutating func changeDirectory(
    _ arguments: [String], _ strand: inout Strand, _ context: inout ShellContext
  ) -> Int {
    var target = arguments.first { !["-L", "-P", "--"].contains($0) } ?? strand.variables["HOME"] ?? "/"
    let isBack = target == "-"
    if isBack { target = strand.variables["OLDPWD"] ?? strand.directory }
    let path = strand.absolute(target)
    guard context.files.isDirectory(path), context.files.allows(.enter, path) else {
      let errorIfNotDirectory: FileError = context.files.exists(path) ? .notDirectory : .notFound
      let error: FileError = context.files.isDirectory(path) ? .denied : errorIfNotDirectory
      complain("cd: can't cd to \(target): \(error.sentence)", strand, &context)
      return 1
    }
    strand.variables.set("OLDPWD", strand.directory)
    strand.variables.set("PWD", path)
    strand.directory = path
    if isBack { print(path, &strand, &context) }
    return 0
  }

  // MARK: return, break and continue

  private mutating func runReturn(_ arguments: [String], _ strand: inout Strand, _ context: inout ShellContext) {
    strand.status = (arguments.first.flatMap { Int($0) } ?? strand.status) & 0xFF
    let end = strand.frames.lastIndex { frame in
      switch frame {
      case .call, .sourced: true
      default: false
      }
    }
    unwind(&strand, to: end ?? 0)
    if end == nil { exitTask(&strand, &context) }
  }

  private mutating func runLoopControl(_ builtin: Builtin, _ arguments: [String], _ strand: inout Strand) {
    var levels = max(1, arguments.first.flatMap { Int($0) } ?? 1)
    var target: Int?
    for place in strand.frames.indices.reversed() where levels > 0 {
      if case .call = strand.frames[place] { break }
      if strand.frames[place].isLoop {
        target = place
        levels -= 1
      }
    }
    strand.status = 0
    guard let target else { return }
    unwind(&strand, to: target + (builtin == .continue ? 1 : 0))
    // After `continue` in a loop's condition, the next iteration starts with that condition.
    if builtin == .continue, case .loopCondition(let loop, let status)? = strand.frames.last {
      strand.frames.removeLast()
      strand.frames += [.loopCondition(loop, status: status), .begin(loop.condition)]
    }
  }
}

/// Splits `name=value` at the first `=`. The value is nil if there is no `=`.
func splitAssignment(_ word: String) -> (name: String, value: String?) {
  guard let sign = word.firstIndex(of: "=") else { return (word, nil) }
  return (String(word[..<sign]), String(word[word.index(after: sign)...]))
}

func isVariableName(_ text: String) -> Bool {
  let bytes = Array(text.utf8)
  return bytes.first.map(isNameStart) == true && bytes.allSatisfy(isNameByte)
}
