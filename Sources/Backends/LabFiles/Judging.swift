import ClusterControl
import SimBase

extension OutputMatcher {
  /// Compares a command's output with the lab file's expected output. A nil `status` means that the command timed out.
  mutating func compareOutput(of command: LabCommand, inFile file: String, output: [UInt8], status: Int?)
    -> LabCommandResult
  {
    var step = LabCommandResult(
      file: file, line: command.line, machine: command.machine, script: substitutingBoundIDs(command.script),
      expected: command.expected.map(substitutingBoundIDs), actual: Self.splitOutputLines(output, exitStatus: status),
      status: status, verdict: .failed)
    if command.isSetup {
      step.isSetup = true
      step.verdict = command.acceptsExit(with: status) ? .passed : .failed
      // Any output is accepted. Matching it binds the IDs that later commands may use.
      _ = matches(expected: command.expected, actual: step.actual, isUnordered: command.isUnordered)
      return step
    }
    let actual =
      command.expected.contains(where: Self.isOptionalClockOrOutageLine)
      ? step.actual : step.actualWithoutOptionalLines
    // The output of a `swarmlab` command is compared only if the lab file shows some.
    let counts = !command.isSwarmlabCommand || !OutputMatcher.normalize(command.expected).isEmpty
    if counts ? matches(expected: command.expected, actual: actual, isUnordered: command.isUnordered) : status == 0 {
      step.verdict = .passed
    }
    return step
  }

  /// Splits a command's output into lines, and appends `[exit N]` if the status is nonzero. If the command timed out,
  /// returns the single line `[no answer]`.
  private static func splitOutputLines(_ output: [UInt8], exitStatus status: Int?) -> [String] {
    guard let status else { return ["[no answer]"] }
    var lines = output.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map { line in
      // A progress line ends with an extra carriage return: `\r\r\n`.
      String(decoding: line.reversed().drop { $0 == UInt8(ascii: "\r") }.reversed(), as: UTF8.self)
    }
    if lines.last == "" { lines.removeLast() }
    return lines + (status == 0 ? [] : ["[exit \(status)]"])
  }

  /// Returns whether a line is status output of `swarmlab clock`, or an outage reported by `load`. Such lines are
  /// ignored unless the expected output also contains one.
  fileprivate static func isOptionalClockOrOutageLine(_ line: String) -> Bool {
    ClockCommand.lineLabels.contains { line.hasPrefix($0.trimmed() + "  ") }
      || line.hasPrefix("outage ") && line.hasSuffix(" s")
  }

  /// Returns the IDs, tokens and randomly generated names in a text.
  package static func generatedIDs(in text: String) -> [String] {
    GeneratedIDScanner.splitIntoSegments(of: text).compactMap { if case .variable(let name) = $0 { name } else { nil } }
  }
}

extension LabCommandResult {
  var actualWithoutOptionalLines: [String] { actual.filter { !OutputMatcher.isOptionalClockOrOutageLine($0) } }
}

extension LabCommand {
  /// Whether the command is a `swarmlab` command, which acts on the lab itself.
  package var isSwarmlabCommand: Bool { script.hasPrefix("swarmlab ") }

  private var lastLine: String { expected.last { !$0.trimmed().isEmpty }?.trimmed() ?? "" }

  /// Whether the lab file expects the command never to finish: its output ends in `[no answer]`.
  package var isEndless: Bool { lastLine == "[no answer]" }

  /// Returns whether the exit status is acceptable: success, or the failure that the lab file shows.
  package func acceptsExit(with status: Int?) -> Bool {
    status == 0 || isEndless || status.map { "[exit \($0)]" } == lastLine
  }
}
