import SimBase

/// The `awk` applet.
///
/// The program is parsed into a tree (`AwkParser`), compiled to instructions (`AwkCompiler`) and run by an interpreter
/// that can pause after any instruction (`AwkInterpreter`). Arrays are iterated in key order, numbers before strings; real
/// implementations leave the order unspecified.
///
/// **Differs from Docker:** `getline`, pipes and `system` are not supported; use the shell to run other commands.
struct AwkFilter: LineFilter {
  var pendingInput = ByteQueue()
  private var machine: AwkInterpreter
  /// The `name=value` operands, which are assigned after the `BEGIN` block has run.
  private var assignments: [String] = []
  private var hasBegun = false
  private var hasEnded = false

  private init(_ program: AwkProgram, directory: String) {
    machine = AwkInterpreter(AwkCompiler.bytecode(of: program), directory: directory)
  }

  static func start(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var assignments: [String] = []
    var separator: String?
    var text: String?
    for (option, value) in invocation.options.parsedOptions {
      switch option {
      case "F": separator = value
      case "v": assignments.append(value)
      case "f":
        let path = value
        guard let file = invocation.files.readText(invocation.absolutePath(of: path)) else {
          return invocation.failWithError("can't open file \(path)")
        }
        text = (text.map { $0 + "\n" } ?? "") + file
      default: break
      }
    }
    var operands = invocation.operands
    if text == nil {
      if operands.isEmpty {
        invocation.sink.writeError("usage: awk [-F SEP] [-v VAR=VAL] [-f FILE | PROGRAM] [FILE]...")
        return .done(1)
      }
      text = operands.removeFirst()
    }
    do throws(AwkParser.ParseError) {
      let program: AwkProgram = try AwkParser.parse(text ?? "", isBusybox: invocation.isInBusyboxContainer)
      var awk = AwkFilter(program, directory: invocation.directory)
      if let separator { awk.machine.assignVariable("FS", value: separator == "t" ? "\t" : separator) }
      awk.applyAssignments(assignments)
      awk.machine.setEnvironment(invocation.variables.environment)
      let files = operands.filter { splitAssignment($0).value == nil || $0.contains("/") }
      awk.assignments = operands.filter { !files.contains($0) }
      awk.machine.startProgramSection(at: awk.machine.code.begin)
      awk.resumePendingInput(into: &invocation.sink)
      // A program with only a `BEGIN` block usually finishes immediately.
      if awk.needsNoMoreInput, let status = awk.finishAndReturnExitStatus(into: &invocation.sink) {
        return .done(status)
      }
      return .filter(awk, files)
    } catch {
      return invocation.failWithError("cmd. line:1: \(error.message)")
    }
  }

  private mutating func applyAssignments(_ assignments: [String]) {
    for word in assignments {
      let (name, value) = splitAssignment(word)
      machine.assignVariable(name, value: value ?? "")
    }
  }

  // MARK: Records

  var needsNoMoreInput: Bool { machine.hasExited || hasBegun && !machine.code.readsInput }
  var hasPendingInput: Bool { machine.programCounter != nil || pendingInput.mayHaveLine }
  var bufferedByteCount: Int { pendingInput.count + machine.memoryUsage }

  mutating func beginInputFile(named source: String, into output: inout AppletOutput) {
    machine[.FNR] = .number(0)
    machine[.FILENAME] = .text(source == "-" ? "" : source)
  }

  mutating func resumePendingInput(into output: inout AppletOutput) {
    while true {
      machine.run(into: &output)
      if machine.programCounter != nil { return }
      if !hasBegun {
        hasBegun = true
        applyAssignments(assignments)
      }
      guard !needsNoMoreInput, !output.isOverBudget, let next = pendingInput.takeLine() else { break }
      processLine(next, hasNewline: true, into: &output)
    }
    if needsNoMoreInput { pendingInput = ByteQueue() }
  }

  mutating func processLine(_ line: ArraySlice<UInt8>, hasNewline: Bool, into output: inout AppletOutput) {
    output.work += ShellCPUBudget.perLine + line.count * 8
    machine.setCurrentRecord(String(decoding: line, as: UTF8.self))
    machine[.NR] = .number(machine[.NR].number + 1)
    machine[.FNR] = .number(machine[.FNR].number + 1)
    machine.startProgramSection(at: machine.code.rules)
    machine.run(into: &output)
  }

  mutating func finishAndReturnExitStatus(into output: inout AppletOutput) -> Int? {
    machine.run(into: &output)
    if machine.programCounter != nil { return nil }
    if !hasEnded && machine.errorMessage == nil {
      // `END` runs even after an `exit` in another block.
      hasEnded = true
      machine.startSectionIgnoringExit(at: machine.code.end)
      machine.run(into: &output)
      if machine.programCounter != nil { return nil }
    }
    if let message = machine.errorMessage {
      output.writeError("awk: \(message)")
      return 2
    }
    return machine.status
  }
}
