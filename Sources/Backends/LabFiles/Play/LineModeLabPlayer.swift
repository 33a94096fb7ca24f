import ClusterControl
import OSSupport
import SimBase

/// Plays a lab line by line when there is no terminal. Each command is shown, and an empty input line runs it.
///
/// Any other input line runs as a command on the same machine. At an exercise, an empty line evaluates the check, and
/// `solve` runs the solution. Output is shown but not compared. When the input ends, the rest plays without pauses.
public struct LineModeLabPlayer {
  private let performance: LabPlayback
  private let show: (String) -> Void
  private let listen: () -> String?
  private var hasQuit = false

  /// Creates a player that prints with `show` and reads input with `listen`, which returns nil at the end of input.
  public init(_ performance: LabPlayback, show: @escaping (String) -> Void, listen: @escaping () -> String?) {
    self.performance = performance
    self.show = show
    self.listen = listen
  }

  /// Plays the lab to its end, or until the user types `quit`.
  public mutating func play() throws {
    while !hasQuit, let cue = performance.nextPlaybackStep() {
      switch cue.kind {
      case .passage(let lines): lines.forEach(show)
      case .command(let command): waitForUserToRunCommand(command)
      case .solution(let command): showCommandLine(command)
      case .file, .exercise, .verdict: break
      }
      if !hasQuit { try performance.playNextStep().lines.forEach(show) }
      if case .exercise(let check) = cue.kind { promptForExercise(check) }
    }
  }

  private func showCommandLine(_ command: LabCommand) {
    show("\(command.machine.prompt.printable) \(performance.displayedScript(of: command))")
  }

  private mutating func waitForUserToRunCommand(_ command: LabCommand) {
    while true {
      showCommandLine(command)
      guard let line = readInputLine(), !line.isEmpty else { return }
      performance.runAdHocCommand(line, at: command.machine).forEach(show)
    }
  }

  private mutating func promptForExercise(_ check: ExerciseCheck) {
    let machine = check.allGoals[0].command.machine
    show("Your turn at \(machine.prompt.printable) Enter checks, `solve` shows the solution.")
    var hints = performance.hints(for: check)
    if !hints.isEmpty { show(LabPlayback.hintOffer) }
    while let line = readInputLine(), line != "solve" {
      if line == "hint" {
        show(hints.popFirst() ?? LabPlayback.noMoreHints)
        continue
      }
      guard line.isEmpty else {
        performance.runAdHocCommand(line, at: machine).forEach(show)
        continue
      }
      let finding = performance.attemptExercise(check)
      show(finding.text.printable)
      if finding.isPassed { return }
    }
  }

  /// Reads the next input line. Returns nil at the end of input and for `quit`.
  private mutating func readInputLine() -> String? {
    let line = listen()?.trimmed()
    hasQuit = line == "quit"
    return hasQuit ? nil : line
  }
}
