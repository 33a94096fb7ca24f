/// A lab that runs in another process and at its own pace, as a performance needs it.
public protocol LiveLab {
  /// A command with the IDs and tokens that this lab has.
  func script(of command: LabCommand) -> String
  /// Runs a command at its prompt; its status, or nil where it had to be hung up on.
  func run(_ command: LabCommand, show: @escaping ([UInt8]) -> Void) -> Int?
  /// Writes a file at its place; what is in the way, where that fails.
  func write(_ file: LabFile) -> String?
  /// Asks a check's questions.
  func judge(_ check: LabCheck) -> LabFinding
}

extension LiveLab {
  /// Does what a cue says. This lab has a history of its own, so only a failure counts as a difference from the file.
  func play(_ cue: LabCue.Kind) -> LabPerformance.Outcome {
    switch cue {
    case .passage, .exercise: return .init()
    case .file(let file): return .init(lines: write(file).map { [$0] } ?? [])
    case .solution(let command): return .init(lines: output(of: command).lines)
    case .command(let command):
      let (lines, status) = output(of: command)
      let isForeseen = status == 0 || lines.last.map(command.expected.contains) == true
      return .init(lines: lines, difference: isForeseen ? nil : lines.last)
    case .verdict(let check):
      let finding = judge(check)
      return .init(lines: [finding.text], difference: finding.isPassed ? nil : finding.text)
    }
  }

  /// Runs a command, and gives what it has left on its screen.
  func output(of command: LabCommand) -> (lines: [String], status: Int?) {
    var bytes: [UInt8] = []
    let status = run(command) { bytes += $0 }
    return (LabRunner.lines(Screen.text(of: bytes), status), status)
  }
}
