import Control
import SimBase

extension Unifier {
  /// Compares what a command has printed with what the lab shows. No status says that it was hung up on.
  mutating func judge(_ command: LabCommand, of file: String, printing output: [UInt8], status: Int?) -> LabStep {
    var step = LabStep(
      file: file, line: command.line, place: command.place, script: substituted(command.script),
      expected: command.expected.map(substituted), actual: Self.lines(output, status), status: status, verdict: .failed)
    let actual = command.expected.contains(where: Self.isOptionalLine) ? step.actual : step.actualWithoutOptionalLines
    // What the lab's own verbs print counts only where the lab shows it.
    let counts = !command.isOwnVerb || !Unifier.tidy(command.expected).isEmpty
    if counts ? agrees(expected: command.expected, actual: actual, isUnordered: command.isUnordered) : status == 0 {
      step.verdict = .passed
    }
    return step
  }

  /// The lines of an output with the line for its status. A command without an answer has no other line.
  private static func lines(_ output: [UInt8], _ status: Int?) -> [String] {
    guard let status else { return ["[no answer]"] }
    var lines = output.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map { line in
      // A progress line goes back to its beginning before it ends: `\r\r\n`.
      String(decoding: line.reversed().drop { $0 == UInt8(ascii: "\r") }.reversed(), as: UTF8.self)
    }
    if lines.last == "" { lines.removeLast() }
    return lines + (status == 0 ? [] : ["[exit \(status)]"])
  }

  /// Whether a line is one of `swarmlab clock`, or the outage of a `load`. Like progress, it counts only where a lab shows it.
  fileprivate static func isOptionalLine(_ line: String) -> Bool {
    ClockVerb.lineBeginnings.contains { line.hasPrefix($0.trimmed() + "  ") }
      || line.hasPrefix("outage ") && line.hasSuffix(" s")
  }

  /// The IDs, tokens and drawn names of a text.
  package static func variables(in text: String) -> [String] {
    Variables.pieces(of: text).compactMap { if case .variable(let name) = $0 { name } else { nil } }
  }
}

extension LabStep {
  var actualWithoutOptionalLines: [String] { actual.filter { !Unifier.isOptionalLine($0) } }
}

extension LabCommand {
  /// Whether it acts on the lab itself.
  package var isOwnVerb: Bool { script.hasPrefix("swarmlab ") }

  private var lastLine: String { expected.last { !$0.trimmed().isEmpty }?.trimmed() ?? "" }

  /// Whether the book shows it without an end.
  package var isEndless: Bool { lastLine == "[no answer]" }

  /// Whether it has succeeded, or failed as the book shows.
  package func ends(with status: Int?) -> Bool { status == 0 || isEndless || status.map { "[exit \($0)]" } == lastLine }
}
