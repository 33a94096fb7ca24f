import SimBase

/// Steps through a lab before an audience: the prose is shown, and each command stands typed until Enter runs it.
///
/// A line that is typed instead runs at the same prompt, and the lab's command waits on. At an exercise Enter asks what is
/// still missing, and `solve` does what the author would. What a command prints is shown and never judged, and the
/// cluster's clock stands still while people talk. When the input ends, the rest plays by itself.
public struct LabPlayer {
  private let runner: LabRunner
  private let show: (String) -> Void
  private let listen: () -> String?
  private var hasQuit = false

  /// A player that shows lines, and listens for one; nil is the end of the input.
  public init(_ runner: LabRunner, show: @escaping (String) -> Void, listen: @escaping () -> String?) {
    (self.runner, self.show, self.listen) = (runner, show, listen)
  }

  /// Plays the lab to its end, or until somebody types `quit`.
  public mutating func play() {
    let document = runner.document
    var prose = document.prose[...]
    func tell(before line: Int) {
      while let place = prose.first, place < line {
        show(document.source.lines[prose.removeFirst() - 1].text)
      }
    }
    for (index, item) in document.items.enumerated() where !hasQuit {
      switch item {
      case .command(let command):
        tell(before: command.line)
        runner.advance(toItem: index)
        present(command)
      case .check(let check):
        tell(before: check.line)
        runner.advance(toItem: index)
        present(check)
      case .file, .solution, .wrong: break
      }
    }
    if !hasQuit { tell(before: .max) }
  }

  private mutating func present(_ command: LabCommand) {
    while true {
      show(runner.typed(command))
      guard let line = hear(), !line.isEmpty else { break }
      improvise(line, beside: command)
    }
    if !hasQuit { runner.step()?.actual.forEach(show) }
  }

  private mutating func present(_ check: LabCheck) {
    let first = check.goals[0].command
    show("Your turn at \(first.place.prompt) Enter checks, `solve` shows the way.")
    while let line = hear(), line != "solve" {
      guard line.isEmpty else {
        improvise(line, beside: first)
        continue
      }
      let finding = runner.judge(check)
      show(finding.text)
      if finding.isPassed { return }
    }
    if hasQuit { return }
    for command in runner.document.solution(of: check)?.commands ?? [] {
      show(runner.typed(command))
      runner.run(command).actual.forEach(show)
    }
    show(runner.judge(check).text)
  }

  private func improvise(_ script: String, beside command: LabCommand) {
    var own = command
    (own.script, own.expected) = (script, [])
    // The lab's own verbs are the laptop's, at whichever prompt one stands.
    if script.hasPrefix("swarmlab ") { own.place = .laptop }
    runner.run(own).actual.forEach(show)
  }

  /// The next line; nil at the end of the input, and at `quit`.
  private mutating func hear() -> String? {
    let line = listen()?.trimmed()
    hasQuit = line == "quit"
    return hasQuit ? nil : line
  }
}
