import Control
import SimBase

/// What a check found.
public struct LabFinding: Sendable, Equatable {
  /// A goal that is not reached.
  public struct Failure: Sendable, Equatable {
    /// What the student reads.
    public var sentence: String
    /// The question, and what the cluster answered.
    public var step: LabStep
  }

  /// The check's name.
  public var name: String
  /// The line of its fence.
  public var line: Int
  /// How many goals it has.
  public var goals: Int
  /// The goals that are not reached, in order.
  public var failures: [Failure]

  /// Why the backend cannot tell of some goal.
  public var skipReason: String?

  /// Whether all goals are reached.
  public var isPassed: Bool { failures.isEmpty && skipReason == nil }

  /// One line for a check that is passed; else a sentence for each goal that is not reached.
  public var text: String {
    let sentences = isPassed ? ["done"] : failures.map(\.sentence) + (skipReason.map { ["skipped: " + $0] } ?? [])
    return sentences.map { "\(name): \($0)" }.joined(separator: "\n")
  }
}

/// Proves a lab: its transcript holds on its own seed, and its checks mean something on every seed.
///
/// A check must fail before its solution, pass after it, and fail after each wrong solution; so none is vacuous. The
/// transcript itself depends on times and draws, so over many seeds it is only measured: how often each command agrees,
/// and on which seeds it does not. A command that says `# always` must agree on all.
public struct LabTrial: Sendable, Equatable {
  /// How one command of the transcript fared over the seeds.
  public struct Agreement: Sendable, Equatable {
    /// The command.
    public var command: LabCommand
    /// On how many seeds it was run.
    public var runs: Int
    /// The seeds on which it printed something else, in the order tried.
    public var differing: [UInt64]
    /// The step on the first of those seeds.
    public var firstDifference: LabStep?
  }

  /// The lab's file.
  public var file: String
  /// The transcript's run on the lab's own seed.
  public var transcript: LabReport
  /// What is wrong with the checks: a line each, with file, line and seed.
  public var faults: [String]
  /// The commands of the transcript over all seeds.
  public var agreements: [Agreement]

  /// The checks that the backend cannot ask, a line each.
  public var skippedChecks: [String] = []

  /// Where a solution does not make up for a wrong one. These do not fail the lab.
  public var warnings: [String] = []

  /// Whether the lab holds.
  public var isPassed: Bool {
    transcript.failed == 0 && faults.isEmpty && agreements.allSatisfy { !$0.command.isRequired || $0.differing.isEmpty }
  }

  /// Tries a lab on these seeds, the first of which is the transcript's own. Each run gets a backend of its own, once
  /// the one before is closed.
  package static func run(
    _ document: LabDocument, file: String, seeds: [UInt64], options: LabRunner.Options = .init(),
    makeBackend: (_ seed: UInt64) throws -> any ClusterBackend
  ) throws -> LabTrial {
    var agreements = document.commands.map { Agreement(command: $0, runs: 0, differing: [], firstDifference: nil) }
    var (transcript, faults, skipped) = (LabReport?.none, [String](), [String]())
    var warnings: [String] = []
    for seed in seeds {
      func fresh() throws -> LabRunner { LabRunner(document, file: file, on: try makeBackend(seed), options: options) }
      let asksIndependence = document.hasIndependentExercises && transcript == nil
      let runner = try fresh()
      faults += prove(runner, "\(file):", "seed \(seed)")
      let report = runner.report
      if asksIndependence {
        for check in document.checks { faults += require(check, on: runner, "at the end of the lab") }
      }
      runner.close()
      skipped += runner.skippedChecks
      faults += report.summary.violations.map { "\(file): seed \(seed): invariant broken: \($0)" }
      for case (let index, .check(let check)) in document.items.enumerated() {
        for wrong in document.wrongSolutions(of: check) {
          let other = try fresh()
          defer { other.close() }
          replay(document, before: index, on: other)
          other.perform(wrong)
          let (head, mistake) = ("\(file):\(check.line):", "the wrong solution of line \(wrong.line) (seed \(seed))")
          if other.judge(check).isPassed {
            faults.append("\(head) check \(check.name) passes after \(mistake)")
          } else if let solution = document.solution(of: check) {
            other.perform(solution)
            if other.judge(check).failures.isEmpty { continue }
            warnings.append("\(head) warning: the solution of \(check.name) does not help after \(mistake)")
          }
        }
      }
      if asksIndependence { faults += try dependences(of: document, fresh: fresh) }
      for (place, step) in report.steps.enumerated() {
        agreements[place].runs += 1
        if step.verdict != .failed { continue }
        agreements[place].differing.append(seed)
        agreements[place].firstDifference = agreements[place].firstDifference ?? step
      }
      transcript = transcript ?? report
    }
    guard let transcript else { preconditionFailure("a trial needs a seed") }
    return LabTrial(
      file: file, transcript: transcript, faults: faults, agreements: agreements, skippedChecks: Set(skipped).sorted(),
      warnings: warnings)
  }

  /// Runs the whole lab, with every check's solution in the check's place, and tells what is wrong with the checks.
  private static func prove(_ runner: LabRunner, _ file: String, _ seed: String) -> [String] {
    var faults: [String] = []
    for case (let index, .check(let check)) in runner.document.items.enumerated() {
      runner.advance(toItem: index)
      let head = "\(file)\(check.line): check \(check.name)"
      if runner.judge(check).isPassed { faults.append("\(head) passes before its solution (\(seed))") }
      guard let solution = runner.document.solution(of: check) else {
        faults.append("\(head) has no solution")
        continue
      }
      runner.perform(solution)
      faults += require(check, on: runner, "after its solution")
    }
    runner.advance(toItem: runner.document.items.count)
    return faults
  }

  /// A line for each goal of a check that is not reached.
  static func require(_ check: LabCheck, on runner: LabRunner, _ when: String) -> [String] {
    let (file, seed) = (runner.report.file, runner.report.summary.seed)
    return runner.judge(check).failures.map {
      "\(file):\(check.line): check \(check.name) fails \(when) (seed \(seed)): \($0.sentence)\n\($0.step.text)"
    }
  }

  /// Brings a fresh run to where a check stands, earlier checks solved.
  private static func replay(_ document: LabDocument, before index: Int, on runner: LabRunner) {
    for (place, item) in document.items[..<index].enumerated() {
      guard case .check(let check) = item, let solution = document.solution(of: check) else { continue }
      runner.advance(toItem: place)
      runner.perform(solution)
    }
    runner.advance(toItem: index)
  }

  /// What is wrong, the share of agreement where it is not whole, and a verdict.
  public var text: String {
    var lines = (transcript.failures + transcript.skips).map(\.text) + skippedChecks + warnings + faults
    for agreement in agreements where !agreement.differing.isEmpty && agreement.runs > 1 {
      let share = "\(agreement.runs - agreement.differing.count)/\(agreement.runs)"
      let seeds = agreement.differing.prefix(5).map(String.init).joined(separator: ", ")
      let more = agreement.differing.count > 5 ? ", …" : ""
      let mark = agreement.command.isRequired ? " (always)" : ""
      lines.append("\(file):\(agreement.command.line): agrees on \(share) seeds\(mark), not on \(seeds)\(more)")
      if agreement.command.isRequired, let step = agreement.firstDifference { lines.append(step.text) }
    }
    // A command that must agree on every seed has failed if it differs on one.
    let unsteady = zip(transcript.steps, agreements).count {
      $0.verdict == .passed && $1.command.isRequired && !$1.differing.isEmpty
    }
    let counts = LabReport.counts(
      transcript.passed - unsteady, transcript.failed + unsteady, transcript.skips.count + skippedChecks.count)
    lines += ["\(counts); \(faults.count) faults in checks"] + transcript.traceLine
    return lines.joined(separator: "\n") + "\n"
  }
}
