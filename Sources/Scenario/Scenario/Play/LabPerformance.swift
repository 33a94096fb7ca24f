import Control
import OSSupport
import SimBase

/// A lab that is being played: where it stands among its cues, and the way back onto its script.
///
/// The same cues on the same seed give the same history. So going back is running a fresh cluster up to an earlier cue,
/// and a performance that has strayed from its rehearsal is mended in the same way. A running lab is rewound instead.
public final class LabPerformance {
  /// What a cue came to.
  struct Outcome {
    /// What there is to show.
    var lines: [String] = []
    /// How it departs from the file; nil where it does not.
    var difference: String?
    /// Whether the presenter's own commands had to be undone for it.
    var isRecovered = false
  }

  private let cues: [LabCue]
  /// The index of the cue that comes next.
  private(set) var position = 0
  /// Whether it is played on a running lab.
  var isLive: Bool { live != nil }
  /// Gets the notes of each section as it begins.
  public var prompter: ([String]) -> Void = { _ in }
  /// Undoes on the running lab what was done from a line of the file on.
  public var rewindLive: ((_ line: Int) throws -> Void)?
  private let live: LabRunner?
  /// The simulated cluster; it stays at its beginning where there is a running lab.
  private var runner: LabRunner
  private let fresh: () throws -> LabRunner
  /// By cue; empty without a rehearsal.
  private var rehearsed: [Outcome] = []
  private var hasStrayed = false
  private var prompted: [String] = []

  /// A performance before its first cue, on a running lab if one is given. `fresh` makes a simulated cluster, the same
  /// one every time.
  package init(live: LabRunner? = nil, fresh: @escaping () throws -> LabRunner) throws {
    (self.live, self.fresh, runner) = (live, fresh, try fresh())
    cues = runner.document.cues
  }

  /// Plays it all unseen, on a cluster of its own, and tells what will not be as the file has it.
  public func rehearse() throws -> [String] {
    let understudy = try fresh()
    rehearsed = cues.map { Self.play($0, on: understudy) }
    return rehearsed.compactMap(\.difference?.printable)
  }

  /// Plays unseen all that comes before a step. A running lab must have been brought there.
  public func skip(to step: LabSection) { skip(to: cues.firstIndex { $0.line >= step.line } ?? cues.count) }

  /// The cue that comes next, of whose section the prompter has then been told; nil at the end.
  func nextCue() -> LabCue? {
    guard position < cues.count else { return nil }
    if notes != prompted { prompter(notes) }
    prompted = notes
    return cues[position]
  }

  /// The heading and the notes of the present section.
  var notes: [String] { runner.document.notes(around: position < cues.count ? cues[position].line : .max) }

  /// A command as it will run, without its prompt.
  func script(of command: LabCommand) -> String {
    (live ?? runner).script(of: command).printable
  }

  /// Plays the next cue.
  func advance() throws -> Outcome {
    let cue = cues[position]
    var outcome = Self.play(cue, on: live ?? runner, isLive: isLive)
    if hasStrayed, !isLive, !rehearsed.isEmpty, !isAsRehearsed(outcome) {
      try rewind(to: position)
      outcome = Self.play(cue, on: runner)
      outcome.isRecovered = true
    }
    position += 1
    outcome.lines = outcome.lines.map(\.printable)
    return outcome
  }

  /// Goes to the last command or exercise before a cue; false where there is none.
  func goBack(before index: Int) throws -> Bool {
    guard let stop = cues[..<index].lastIndex(where: \.isStop) else { return false }
    guard isLive else {
      try rewind(to: stop)
      return true
    }
    guard let rewindLive else { throw LabError.refused("This lab cannot go back.") }
    try rewindLive(cues[stop].line)
    // The commands of a solution are undone together.
    position = cues.firstIndex { $0.isStop && $0.line == cues[stop].line } ?? stop
    return true
  }

  /// Runs a line of the presenter's own at a place, or at the prompt that the line begins with: `worker1# docker ps`.
  func improvise(_ line: String, at place: LabPlace) -> [String] {
    var own = LabCommand(
      line: 0, place: place, script: line, expected: [], expectedLines: 0..<0, isUnordered: false, isRequired: false)
    let first = line.prefix { $0 != " " }
    if first == LabPlace.laptop.prompt || (first.count > 1 && first.hasSuffix("#") && !first.contains("=")) {
      own.place = first.hasSuffix("#") ? .node(String(first.dropLast())) : .laptop
      own.script = line.dropFirst(first.count).trimmed()
    }
    hasStrayed = true
    return (live ?? runner).run(own).actual.map(\.printable)
  }

  /// Asks whether the exercise that was just set is done, and if it is, passes over its solution.
  func attempt(_ check: LabCheck) -> LabFinding {
    // Even looking takes time, and so makes another history.
    hasStrayed = true
    let finding = (live ?? runner).judge(check)
    while finding.isPassed, position < cues.count, cues[position].line == check.line { position += 1 }
    return finding
  }

  private func isAsRehearsed(_ outcome: Outcome) -> Bool {
    // What the file leaves open with dots may differ.
    if case .command = cues[position].kind, outcome.difference == nil { return true }
    var unifier = Unifier()
    return unifier.agrees(expected: rehearsed[position].lines, actual: outcome.lines)
  }

  private func rewind(to index: Int) throws {
    (runner, position, hasStrayed) = (try fresh(), 0, false)
    skip(to: index)
  }

  private func skip(to index: Int) {
    for cue in cues[position..<index] where !isLive { _ = Self.play(cue, on: runner) }
    position = index
  }

  private static func play(_ cue: LabCue, on runner: LabRunner, isLive: Bool = false) -> Outcome {
    switch cue.kind {
    case .passage: return Outcome()
    case .file(let file): return Outcome(lines: runner.write(file).map { [$0] } ?? [])
    case .command(let command):
      let step = runner.run(command)
      // A running lab has a history of its own, so there only a failure counts as a difference from the file.
      let isForeseen = isLive ? command.ends(with: step.status) : step.verdict != .failed
      return Outcome(lines: step.actual, difference: isForeseen ? nil : step.text)
    case .exercise(let check):
      // `lab test` asks here too: what is played is the very history that it has proved.
      if !isLive { _ = runner.judge(check) }
      return Outcome()
    case .solution(let command): return Outcome(lines: runner.run(command).actual)
    case .verdict(let check):
      let finding = runner.judge(check)
      let difference = "\(runner.report.file):\(check.line): not done after its solution: \(finding.text)"
      return Outcome(lines: [finding.text], difference: finding.isPassed ? nil : difference)
    }
  }
}
