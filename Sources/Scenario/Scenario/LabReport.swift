import Control
import SimBase

/// A command that was run, and how it was judged.
public struct LabStep: Sendable, Equatable {
  /// How a step was judged.
  public enum Verdict: Sendable, Equatable {
    /// It printed what was expected.
    case passed
    /// It did not.
    case failed
    /// The backend cannot do what it asks for, and says why.
    case skipped(String)
  }

  /// The lab's file.
  public var file: String
  /// The line of its command.
  public var line: Int
  /// Where it ran.
  public var place: LabPlace
  /// The command as it ran, with what earlier output has bound.
  public var script: String
  /// What was expected, with the same replaced.
  public var expected: [String]
  /// What it printed, `[exit 1]` included.
  public var actual: [String]
  /// Its exit status; nil where it was hung up on.
  public var status: Int?
  /// The judgement.
  public var verdict: Verdict

  /// Whether `lab bless` writes its output down: it differs, or the lab does not show what its own verb has printed.
  public var needsBlessing: Bool {
    verdict == .failed
      || verdict == .passed && Unifier.tidy(expected).isEmpty && !Unifier.tidy(actualWithoutOptionalLines).isEmpty
  }

  /// The step as a reader of a failure needs it: where, what, and the lines that differ.
  public var text: String {
    let head = "\(file):\(line): \(place.prompt) \(script)"
    if verdict == .passed { return head }
    if case .skipped(let reason) = verdict { return "\(head)\n  skipped: \(reason)" }
    let lines = Difference.lines(Unifier.tidy(expected), Unifier.tidy(actual))
    return ([head] + lines.map { "  " + $0 }).joined(separator: "\n")
  }
}

/// What a lab's run came to.
public struct LabReport: Sendable, Equatable {
  /// The lab's title.
  public var title: String
  /// The lab's file.
  public var file: String
  /// What was run, in order.
  public var steps: [LabStep]
  package var summary: RunSummary

  public var failures: [LabStep] { steps.filter { $0.verdict == .failed } }
  public var skips: [LabStep] { steps.filter { $0.verdict != .passed && $0.verdict != .failed } }
  public var passed: Int { steps.count { $0.verdict == .passed } }
  public var failed: Int { failures.count }

  /// Whether no step failed and every invariant held.
  public var isPassed: Bool { failed == 0 && summary.violations.isEmpty }

  /// Failures with their differences, what was skipped, the counts, and which history this was.
  public var text: String {
    let lines =
      steps.filter { $0.verdict != .passed }.map(\.text) + summary.violations.map { "invariant broken: \($0)" }
    return (lines + [Self.counts(passed, failed, skips.count)] + traceLine).joined(separator: "\n") + "\n"
  }

  var traceLine: [String] { summary.traceHash.map { ["trace \($0) seed \(summary.seed)"] } ?? [] }

  static func counts(_ passed: Int, _ failed: Int, _ skipped: Int) -> String {
    "\(passed) passed, \(failed) failed" + (skipped > 0 ? ", \(skipped) skipped" : "")
  }
}

/// The lines that differ, as `diff` shows them.
enum Difference {
  /// `-` before what was expected and is missing, `+` before what was not expected, a blank before what both have.
  static func lines(_ expected: [String], _ actual: [String]) -> [String] {
    // Lines that agree but for drawn names are shown as common.
    let (wanted, found) = (expected.map(shape), actual.map(shape))
    var common = Array(repeating: Array(repeating: 0, count: found.count + 1), count: wanted.count + 1)
    for i in wanted.indices.reversed() {
      for j in found.indices.reversed() {
        common[i][j] = wanted[i] == found[j] ? common[i + 1][j + 1] + 1 : max(common[i + 1][j], common[i][j + 1])
      }
    }
    // Where nothing else differs, the names do: then they are what must be shown.
    if wanted == found {
      return zip(expected, actual).flatMap { one, other -> [String] in
        one == other ? ["  " + one] : ["- " + one, "+ " + other]
      }
    }
    var (i, j) = (0, 0)
    var lines: [String] = []
    while i < wanted.count || j < found.count {
      if i < wanted.count, j < found.count, wanted[i] == found[j] {
        lines.append("  " + actual[j])
        (i, j) = (i + 1, j + 1)
      } else if j == found.count || (i < wanted.count && common[i + 1][j] >= common[i][j + 1]) {
        lines.append("- " + expected[i])
        i += 1
      } else {
        lines.append("+ " + actual[j])
        j += 1
      }
    }
    return lines
  }

  private static func shape(_ line: String) -> String {
    Variables.pieces(of: line).map { if case .text(let text) = $0 { text } else { "\u{0}" } }.joined()
  }
}

extension LabDocument {
  /// The file with the outputs of these steps in place of those that it shows: `lab bless`.
  ///
  /// A step that passed keeps its lines, so that dots, ages and the author's own names stay.
  public func blessed(with steps: [LabStep]) throws(LabFileError) -> SavedText {
    var text = source
    for command in commands.reversed() {
      guard let step = steps.first(where: { $0.line == command.line }), step.needsBlessing else { continue }
      let range = command.expectedLines.lowerBound - 1..<command.expectedLines.upperBound - 1
      if !text.replace(range, with: step.actual) {
        throw LabFileError(
          line: command.line, "this prints a character that a file in Latin-1 cannot hold; save the lab as UTF-8")
      }
    }
    return text
  }
}
