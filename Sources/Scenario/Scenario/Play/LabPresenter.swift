import Control
import OSSupport
import SimBase

/// Plays a lab on a terminal, before an audience: whichever keys the presenter hits, the prepared command appears.
///
/// Nothing runs and nothing scrolls away without a key. Prose waits too, since it often answers what the audience is
/// still looking at.
public struct LabPresenter {
  /// How a presentation came to its end.
  public enum Ending: Sendable {
    /// The lab was played through.
    case finished
    /// By ^D or `quit`.
    case quit
    /// By ^C.
    case interrupted
  }

  /// The keys, for a presenter to read.
  public static let legend = [
    "Any key types, Tab types the rest, Enter runs; → does the next of these.",
    "← a step back    ! a command of your own    ^N notes    ^D quit",
  ]
  private static let wayBack = "`swarmlab lab goto --fresh STEP` makes the lab anew."
  private static let lettersPerKey = 3

  private let performance: LabPerformance
  private var stage: LabStage
  private var ending: Ending?
  /// The prompt that was last shown.
  private var place = LabPlace.laptop
  private var ownLines: [String] = []

  /// A presenter for a performance, wherever that stands.
  public init(_ performance: LabPerformance, on stage: LabStage) {
    (self.performance, self.stage) = (performance, stage)
  }

  /// Rehearses, says what will differ from the file, and plays.
  public mutating func play() throws -> Ending {
    let differences = try performance.rehearse()
    let verdict =
      differences.isEmpty
      ? "all goes as the file says." : "\(differences.count) of the steps will differ from the file (-), as above (+)."
    stage.show(differences + ["Rehearsed\(performance.isLive ? " on a fresh cluster" : ""): \(verdict)"], .remark)
    stage.show(Self.legend, .faint)
    while ending == nil {
      if let cue = performance.nextCue() {
        try present(cue)
      } else if try pause("The end. Enter leaves.", endsAtAnyKey: false) {
        ending = .finished
      }
    }
    stage.show([])
    return ending ?? .finished
  }

  private mutating func present(_ cue: LabCue) throws {
    switch cue.kind {
    case .passage(let passage):
      let lines = StageProse(stage: stage).lines(of: passage)
      if !lines.isEmpty {
        guard try pause("…", endsAtAnyKey: true) else { return }
        stage.show((stage.endsWithGap ? [] : [""]) + lines + [""])
      }
      try advance()
    case .command(let command), .solution(let command): if try type(command) { try advance() }
    case .exercise(let check): try set(check)
    case .file, .verdict: try advance()
    }
  }

  private mutating func advance() throws {
    let outcome = try performance.advance()
    if outcome.isRecovered { stage.show(["Back on the rehearsed history: what was improvised is undone."], .remark) }
    show(output: outcome.lines)
    if performance.isLive, outcome.difference != nil {
      stage.show(["Not as the file has it. \(Self.wayBack)"], .remark)
    }
  }

  /// Waits for a key; false where that leads elsewhere than onward.
  private mutating func pause(_ sign: String, endsAtAnyKey: Bool) throws -> Bool {
    while true {
      stage.type("", after: sign, .faint)
      switch stage.keys.next() {
      case .enter, .forward: return true
      case .letter(let letter) where letter != "!" && endsAtAnyKey: return true
      case .tab where endsAtAnyKey: return true
      case let key: if try leaves(by: key) { return false }
      }
    }
  }

  /// Types a command key by key; true once it is entered.
  private mutating func type(_ command: LabCommand) throws -> Bool {
    place = command.place
    let script = LabCommand.withoutRemark(performance.script(of: command))
    var count = 0
    while true {
      stage.type(String(script.prefix(count)), after: place.prompt.printable)
      switch stage.keys.next() {
      case .letter(let letter) where letter != "!": count = min(script.count, count + Self.lettersPerKey)
      case .backspace: count = max(0, count - Self.lettersPerKey)
      case .tab: count = script.count
      case .forward where count < script.count: count = script.count
      case .enter, .forward:
        stage.type(script, after: place.prompt.printable)
        stage.enter()
        return true
      case let key: if try leaves(by: key) { return false }
      }
    }
  }

  /// Sets an exercise, until it is done or its solution is asked for.
  private mutating func set(_ check: LabCheck) throws {
    let start = performance.position
    try advance()
    place = check.goals[0].command.place
    stage.show(["Your turn: keys are your own now. Enter checks, Tab shows the way."], .remark)
    while ending == nil {
      switch readLine() {
      case ("solve", _), (_, .tab), (_, .forward): return
      case ("", .enter):
        let finding = performance.attempt(check)
        stage.show([finding.text.printable])
        if finding.isPassed { return }
      case (let line, .enter): improvise(line)
      case (_, let key): if try leaves(by: key, from: start) { return }
      }
    }
  }

  /// Obeys the keys that mean the same everywhere; true where the present cue is left.
  private mutating func leaves(by key: StageKey, from cue: Int? = nil) throws -> Bool {
    switch key {
    case .quit: ending = .quit
    case .interrupt: ending = .interrupted
    case .notes: stage.show(performance.notes, .remark)
    case .letter("!"): if case (let line, .enter) = readLine(), !line.isEmpty { improvise(line) }
    case .back:
      do {
        let hasMoved = try performance.goBack(before: cue ?? performance.position)
        stage.show([hasMoved ? "A step back." : "This is the first step."], .remark)
        return hasMoved
      } catch let refusal as LabError where performance.isLive {
        stage.show(refusal.description.split(separator: "\n").map(String.init), .remark)
      }
    case .letter, .enter, .tab, .backspace, .forward, .recall, .clear, .cancel, .other: break
    }
    return ending != nil
  }

  /// A line of the presenter's own, up to Enter; or, while it is empty, up to any key that does not edit it.
  private mutating func readLine() -> (line: String, last: StageKey) {
    var (line, earlier) = ("", ownLines)
    while true {
      stage.type(line, after: "!" + place.prompt.printable, .remark)
      switch stage.keys.next() {
      case .letter("!") where line.isEmpty: break
      case .letter(let letter): line.append(letter)
      case .backspace: _ = line.popLast()
      case .clear: line = ""
      case .recall: line = earlier.popLast() ?? line
      case .enter: return (line.trimmed(), .enter)
      case let key where line.isEmpty: return ("", key)
      case .cancel, .interrupt, .quit: return ("", .cancel)
      case .tab, .forward, .back, .notes, .other: break
      }
    }
  }

  private mutating func improvise(_ line: String) {
    stage.enter()
    ownLines.append(line)
    if line == "quit" { ending = .quit } else { show(output: performance.improvise(line, at: place)) }
  }

  /// Leaves out the progress of a service, which a terminal would have drawn over and which is past by now.
  private mutating func show(output: [String]) {
    let last = output.lastIndex { $0.hasPrefix("overall progress:") }
    stage.show(
      output.indices.filter { last == nil || $0 == last || !LineScanner.isProgress(output[$0]) }.map { output[$0] })
  }
}
