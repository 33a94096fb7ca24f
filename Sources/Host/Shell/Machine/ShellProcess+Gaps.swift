import SimBase

/// Tells the shell's host when a command fails on something that the lab does not model, so that the host does not
/// take it for a fault of the script. This happens before any redirection, pipe or `||` can hide the failure.
extension ShellProcess {
  /// The words with which every simulated tool refuses something that the real tool can do.
  private static let refusalMark = "not modelled"

  /// Remembers a message that a tool writes to standard error, if it is a refusal.
  mutating func noteRefusal(in message: [UInt8], of task: ShellTask) {
    guard (1...4_096).contains(message.count) else { return }
    let lines = String(decoding: message, as: UTF8.self).split(separator: "\n")
    guard let line = lines.first(where: { String($0).includes(Self.refusalMark) }) else { return }
    // The remedy follows a semicolon.
    latestRefusal = (task.processID, String(line.prefix { $0 != ";" }))
  }

  /// Reports the refusal of a command that has just ended, unless the command succeeded.
  mutating func reportRefusal(of task: ShellTask, context: inout ShellExecutionContext) {
    guard let refusal = latestRefusal, refusal.task == task.processID else { return }
    latestRefusal = nil
    if task.status != 0 { reportGap(refusal.text, of: task, context: &context) }
  }

  func reportGap(_ reason: String, of task: ShellTask, context: inout ShellExecutionContext) {
    context.out.post(.notModelled(reason, isInLoopCondition: isInLoopCondition(task)))
  }

  /// Reports the first of a tool's arguments that names a file of a real `/proc` or `/sys` that the lab lacks.
  func reportMissingKernelFile(among words: [String], of task: ShellTask, context: inout ShellExecutionContext) {
    guard context.files.kernel != nil else { return }
    let isInside = ProcAndSysFiles.isUnderProcOrSys(task.directory + "/")
    for word in words where isInside || ProcAndSysFiles.isUnderProcOrSys(word) {
      let path = task.absolutePath(of: word)
      guard ProcAndSysFiles.isMissingFromModel(path, in: context.files) else { continue }
      return reportGap("\(path) is not modelled", of: task, context: &context)
    }
  }

  /// Lets `/proc` show this shell's processes. The running task is not in the table.
  func updateProcessDirectories(running task: ShellTask, context: inout ShellExecutionContext) {
    guard context.files.kernel != nil, tasks.count < ProcAndSysFiles.maxProcesses else { return }
    context.files.kernel?.shellProcesses = processes + [(task.processID, task.title)]
  }

  func isInLoopCondition(_ task: ShellTask) -> Bool {
    let innermostLoop = framesIncludingAncestors(of: task).last(where: \.isLoop)
    return if case .loopCondition? = innermostLoop { true } else { false }
  }

  /// Returns whether the script reads the output of a task's current command, or branches on it with `if` or `!`.
  func isResultExamined(of task: ShellTask) -> Bool {
    switch task.descriptors[1].flatMap({ openFiles.open[$0]?.kind }) {
    case .writer, .file: return true
    default: break
    }
    return framesIncludingAncestors(of: task).contains { frame in
      switch frame {
      case .negate, .conditional: true
      default: false
      }
    }
  }

  /// Returns the frames of a task and of its nearest ancestors, outermost first.
  private func framesIncludingAncestors(of task: ShellTask) -> [ShellStackFrame] {
    let lineage = sequence(first: task) { child in child.parent.flatMap { tasks[$0] } }
    return lineage.prefix(8).reversed().flatMap(\.frames)
  }
}
