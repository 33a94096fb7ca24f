import Control
import OSSupport
import SimBase

/// Plays a lab line by line, where there is no terminal: each command stands typed until an empty line runs it.
///
/// Any other line runs at the same prompt, and the lab's command waits on. At an exercise an empty line asks what is
/// still missing, and `solve` does what the author would. What a command prints is shown and never judged. When the
/// input ends, the rest plays by itself.
public struct LabPlayer {
  private let performance: LabPerformance
  private let show: (String) -> Void
  private let listen: () -> String?
  private var hasQuit = false

  /// A player that shows lines, and listens for one; nil is the end of the input.
  public init(_ performance: LabPerformance, show: @escaping (String) -> Void, listen: @escaping () -> String?) {
    (self.performance, self.show, self.listen) = (performance, show, listen)
  }

  /// Plays the lab to its end, or until somebody types `quit`.
  public mutating func play() throws {
    while !hasQuit, let cue = performance.nextCue() {
      switch cue.kind {
      case .passage(let lines): lines.forEach(show)
      case .command(let command): offer(command)
      case .solution(let command): showTyped(command)
      case .file, .exercise, .verdict: break
      }
      if !hasQuit { try performance.advance().lines.forEach(show) }
      if case .exercise(let check) = cue.kind { offer(check) }
    }
  }

  private func showTyped(_ command: LabCommand) {
    show("\(command.place.prompt.printable) \(performance.script(of: command))")
  }

  private mutating func offer(_ command: LabCommand) {
    while true {
      showTyped(command)
      guard let line = hear(), !line.isEmpty else { return }
      performance.improvise(line, at: command.place).forEach(show)
    }
  }

  private mutating func offer(_ check: LabCheck) {
    let place = check.goals[0].command.place
    show("Your turn at \(place.prompt.printable) Enter checks, `solve` shows the way.")
    while let line = hear(), line != "solve" {
      guard line.isEmpty else {
        performance.improvise(line, at: place).forEach(show)
        continue
      }
      let finding = performance.attempt(check)
      show(finding.text.printable)
      if finding.isPassed { return }
    }
  }

  /// The next line; nil at the end of the input, and at `quit`.
  private mutating func hear() -> String? {
    let line = listen()?.trimmed()
    hasQuit = line == "quit"
    return hasQuit ? nil : line
  }
}
