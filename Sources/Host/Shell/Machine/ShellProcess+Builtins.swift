import SimBase

/// Runs the shell's builtin commands.
extension ShellProcess {
  mutating func runBuiltin(
    _ builtin: ShellBuiltin, arguments commandArguments: [String], task: inout ShellTask,
    context: inout ShellExecutionContext
  ) {
    let arguments = Array(commandArguments.dropFirst())
    var status = 0
    switch builtin {
    case .colon, .true, .alias, .unalias, .hash, .times: break
    case .ulimit: status = runUlimitReturningExitStatus(arguments, task: &task, context: &context)
    case .false: status = 1
    case .cd: status = runCdReturningExitStatus(arguments, task: &task, context: &context)
    case .pwd: printLine(task.directory, task: &task, context: &context)
    case .exit:
      if let word = arguments.first, Int(word) == nil {
        writeError("exit: Illegal number: \(word)", task: task, context: &context)
        task.status = 2
      } else {
        task.status = (arguments.first.flatMap { Int($0) } ?? task.status) & 0xFF
      }
      unwindStackFrames(&task, toCount: 0)
      return exitTask(&task, context: &context)
    case .return: return runReturn(arguments, task: &task, context: &context)
    case .break, .continue: return runLoopControl(builtin, arguments: arguments, task: &task)
    case .shift:
      let count = arguments.first.flatMap { Int($0) } ?? 1
      context.work += task.positional.count
      if count < 0 || count > task.positional.count { status = 1 } else { task.positional.removeFirst(count) }
    case .set: status = runSetReturningExitStatus(arguments, task: &task, context: &context)
    case .export, .readonly:
      status = runExportOrReadonlyReturningStatus(builtin, arguments: arguments, task: &task, context: &context)
    case .local: declareLocal(arguments, task: &task)
    case .unset: runUnset(arguments, task: &task)
    case .read: return beginReadBuiltin(arguments, task: &task, context: &context)
    case .eval:
      task.status = 0
      task.frames.append(context.parseScriptIntoFrame(arguments.joined(separator: " ")))
      return
    case .dot, .source: return runSource(arguments, task: &task, context: &context)
    case .wait: return runWait(arguments, task: &task, context: &context)
    case .trap: status = runTrapReturningExitStatus(arguments, task: &task, context: &context)
    case .type, .which:
      status = printCommandPathsReturningStatus(for: builtin, names: arguments, task: &task, context: &context)
    case .command, .builtin: return runCommandBuiltin(arguments, task: &task, context: &context)
    case .kill: return runKill(commandArguments, task: &task, context: &context)
    case .getopts: status = runGetoptsReturningExitStatus(arguments, task: &task, context: &context)
    case .let:
      for text in arguments {
        do throws(ArithmeticEvaluator.EvaluationError) {
          status = try ArithmeticEvaluator.evaluate(text, variables: &task.variables) == 0 ? 1 : 0
        } catch {
          writeError("let: \(error.message)", task: task, context: &context)
          status = 1
        }
      }
    case .umask: if arguments.isEmpty { printLine("0022", task: &task, context: &context) }
    case .jobs:
      for (index, job) in task.running.enumerated() {
        let title = tasks[job]?.title ?? ""
        printLine(
          "[\(index + 1)]\(job == task.lastBackground ? "+" : " ") Running                 \(title)", task: &task,
          context: &context)
      }
    case .exec: return runExec(arguments, savedDescriptors: [], task: &task, context: &context)
    case .nohup, .time, .busybox:
      if arguments.isEmpty { break }
      return dispatchCommand(arguments, task: &task, context: &context)
    case .timeout: return runTimeout(arguments, task: &task, context: &context)
    case .sh, .ash, .bash: return runShell(commandArguments, task: &task, context: &context)
    }
    recordCommandExitStatus(&task, exitStatus: status, context: &context)
  }

  mutating func printLine(_ line: String, task: inout ShellTask, context: inout ShellExecutionContext) {
    write(Array((line + "\n").utf8), to: 1, task: &task, context: &context)
  }

  private mutating func runCdReturningExitStatus(
    _ arguments: [String], task: inout ShellTask, context: inout ShellExecutionContext
  ) -> Int {
    var target = arguments.first { !["-L", "-P", "--"].contains($0) } ?? task.variables["HOME"] ?? "/"
    let isBack = target == "-"
    if isBack { target = task.variables["OLDPWD"] ?? task.directory }
    let path = task.absolutePath(of: target)
    guard context.files.isDirectory(path), context.files.allowsAccess(.enter, to: path) else {
      let errorIfNotDirectory: FileError = context.files.exists(path) ? .notDirectory : .notFound
      let error: FileError = context.files.isDirectory(path) ? .denied : errorIfNotDirectory
      writeError("cd: can't cd to \(target): \(error.message)", task: task, context: &context)
      return 1
    }
    task.variables.set("OLDPWD", to: task.directory)
    task.variables.set("PWD", to: path)
    task.directory = path
    if isBack { printLine(path, task: &task, context: &context) }
    return 0
  }

  // MARK: return, break and continue

  private mutating func runReturn(_ arguments: [String], task: inout ShellTask, context: inout ShellExecutionContext) {
    task.status = (arguments.first.flatMap { Int($0) } ?? task.status) & 0xFF
    let end = task.frames.lastIndex { frame in
      switch frame {
      case .call, .sourced: true
      default: false
      }
    }
    unwindStackFrames(&task, toCount: end ?? 0)
    if end == nil { exitTask(&task, context: &context) }
  }

  private mutating func runLoopControl(_ builtin: ShellBuiltin, arguments: [String], task: inout ShellTask) {
    var levels = max(1, arguments.first.flatMap { Int($0) } ?? 1)
    var target: Int?
    for index in task.frames.indices.reversed() where levels > 0 {
      if case .call = task.frames[index] { break }
      if task.frames[index].isLoop {
        target = index
        levels -= 1
      }
    }
    task.status = 0
    guard let target else { return }
    unwindStackFrames(&task, toCount: target + (builtin == .continue ? 1 : 0))
    // After `continue` in a loop's condition, the next iteration starts with that condition.
    if builtin == .continue, case .loopCondition(let loop, let status)? = task.frames.last {
      task.frames.removeLast()
      task.frames += [.loopCondition(loop, status: status), .begin(loop.condition)]
    }
  }
}

/// Splits `name=value` at the first `=`. The value is nil if there is no `=`.
func splitAssignment(_ text: String) -> (name: String, value: String?) {
  guard let sign = text.firstIndex(of: "=") else { return (text, nil) }
  return (String(text[..<sign]), String(text[text.index(after: sign)...]))
}

func isVariableName(_ text: String) -> Bool {
  let bytes = Array(text.utf8)
  return bytes.first.map(canStartVariableName) == true && bytes.allSatisfy(isVariableNameByte)
}
