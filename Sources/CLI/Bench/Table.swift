import OSSupport
import SimBase

/// The table of measurements: a row each, with what the real thing takes.
enum Table {
  /// A measurement.
  struct Row {
    /// By which it is asked for.
    let key: String
    /// What is measured.
    let what: String
    /// What the reference takes, in words.
    let reference: String
    /// The same as a number in the row's unit; nil where there is none to compare with.
    let referenceValue: Double?
    /// What we want to hold.
    let hold: String
    let unit: Unit
    let measure: () throws -> Double
  }

  /// How a number is written.
  enum Unit {
    case seconds, bytes, nanoseconds, times, perSecond

    func text(_ value: Double) -> String {
      switch self {
      case .seconds:
        if value < 0.001 { return "\(rounded(value * 1e6)) µs" }
        return value < 1 ? "\(rounded(value * 1e3)) ms" : "\(rounded(value)) s"
      case .bytes:
        if value > 1e6 { return "\(rounded(value / 1_048_576)) MiB" }
        return value < 10_000 ? "\(Int(value)) B" : "\(rounded(value / 1_024)) KiB"
      case .nanoseconds: return "\(rounded(value)) ns"
      case .times: return "\(rounded(value))×"
      case .perSecond: return "\(rounded(value)) a second"
      }
    }

    private func rounded(_ value: Double) -> String {
      if value >= 100 { return String(Int(value.rounded())) }
      let tenths = Int((value * 10).rounded())
      return "\(tenths / 10).\(tenths % 10)"
    }
  }

  private static let head = [
    "| What | Reference | Target | Measured | Ratio to the reference |", "|---|---|---|---|---|",
  ]

  /// Measures the rows that are asked for, or all: in a process each, so that none finds another's heap.
  static func measure(only keys: [String], writingTo file: String?) throws {
    if keys.count == 1 {
      for row in Rows.all where keys.contains(row.key) { print(try line(of: row)) }
      return
    }
    var lines = head
    for row in Rows.all where keys.isEmpty || keys.contains(row.key) {
      let line = try runAlone(row.key)
      print(line)
      lines.append(line)
    }
    if let file { try write(lines, to: file) }
  }

  private static func line(of row: Row) throws -> String {
    let value = try row.measure()
    let ratio = row.referenceValue.map { reference in
      let times = [.times, .perSecond].contains(row.unit) ? value / reference : reference / value
      return times >= 10 ? "\(Int(times.rounded()))×" : "\(Double(Int(times * 10)) / 10)×"
    }
    return "| \(row.what) | \(row.reference) | \(row.hold) | \(row.unit.text(value)) | \(ratio ?? "") |"
  }

  private static func runAlone(_ key: String) throws -> String {
    guard let line = try ShellCommand.firstLine(of: "'\(CommandLine.arguments[0])' \(key)") else {
      throw RowFailure(key: key)
    }
    return line
  }

  private struct RowFailure: Error, CustomStringConvertible {
    let key: String
    var description: String { "the row '\(key)' could not be measured" }
  }

  /// Replaces the table, which ends the page.
  private static func write(_ lines: [String], to path: String) throws {
    let page = String(decoding: try Files.read(path), as: UTF8.self).split(
      separator: "\n", omittingEmptySubsequences: false)
    let text = (page.map(String.init).prefix { $0 != head[0] } + lines).joined(separator: "\n") + "\n"
    try Files.write(Array(text.utf8), to: path, mode: 0o666)
  }
}
