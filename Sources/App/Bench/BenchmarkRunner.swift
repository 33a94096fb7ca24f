import SimBase

/// Runs the benchmarks and prints their result tables. All figures of a table come from one run on one machine.
enum BenchmarkRunner {
  /// A benchmark: its command-line name, its row in the result table, and the closure that measures it.
  struct Benchmark {
    /// The name that selects the benchmark on the command line.
    let key: String
    /// The description shown in the table.
    let summary: String
    let unit: MeasurementUnit
    /// How the benchmark's CPU instructions are counted.
    var counting: InstructionCountingMethod = .none
    let measure: () throws -> Double
  }

  enum InstructionCountingMethod {
    case none
    /// Counts the CPU instructions per operation in the code that `BenchmarkClock.time` measures. `per` is the number
    /// of operations in each measured section.
    case timedSections(per: Double)
    /// Counts the CPU instructions that `swarmlab` executes with these arguments, and divides the count by `per`.
    case command(String, per: Double)
  }

  /// The unit in which a measurement is formatted.
  enum MeasurementUnit {
    case seconds, bytes, times, perSecond

    func formatValue(_ value: Double) -> String {
      switch self {
      case .seconds:
        if value < 0.001 { return "\(formatRounded(value * 1e6)) µs" }
        return value < 1 ? "\(formatRounded(value * 1e3)) ms" : "\(formatRounded(value)) s"
      case .bytes:
        if value > 1e6 { return "\(formatRounded(value / 1_048_576)) MiB" }
        return value < 10_000 ? "\(Int(value)) B" : "\(formatRounded(value / 1_024)) KiB"
      case .times: return "\(formatRounded(value))×"
      case .perSecond: return "\(formatRounded(value)) a second"
      }
    }

    /// Keeps two digits, because further ones are noise.
    private func formatRounded(_ value: Double) -> String {
      if value >= 99.5 { return formatRounded(value / 10) + "0" }
      if value >= 9.95 { return String(Int(value.rounded())) }
      let tenths = Int((value * 10).rounded())
      return "\(tenths / 10).\(tenths % 10)"
    }
  }

  /// Runs the benchmarks selected by key or table name, each in its own process so that heaps do not interfere.
  static func runBenchmarks(only keys: [String]) throws {
    let tables = [("simulation", Benchmarks.simulation), ("served", Benchmarks.served)]
    if keys.count == 1, let row = tables.flatMap(\.1).first(where: { $0.key == keys[0] }) {
      let figure = row.unit.formatValue(try row.measure())
      return print("\(BenchmarkClock.sections) \(figure)")
    }
    for (name, rows) in tables {
      for row in rows where keys.isEmpty || keys.contains(name) || keys.contains(row.key) {
        print(try measureAndFormatTableRow(of: row, countsInstructions: name == "simulation"))
      }
    }
  }

  private static func measureAndFormatTableRow(of row: Benchmark, countsInstructions hasInstructions: Bool) throws
    -> String
  {
    let own = "'\(CommandLine.arguments[0])' \(row.key)"
    guard let fields = try ShellCommandRunner.firstOutputLine(of: own)?.split(separator: " ", maxSplits: 1),
      fields.count == 2
    else {
      throw BenchmarkError(description: "the row '\(row.key)' could not be measured")
    }
    let count: Double? =
      switch row.counting {
      case .none: nil
      case .timedSections(let per):
        try countInstructions("'--toggle-collect=*swarmlab_timed*' \(own)") / per / (Double(fields[0]) ?? 1)
      case .command(let commandText, let per): try countInstructions("\(Benchmarks.swarmlab) \(commandText)") / per
      }
    let cell = count.map { count -> String in
      if count < 1e6 { return "\(Int(count / 1e3)) k" }
      if count < 1e8 { return "\(Double(Int(count / 1e5)) / 10) M" }
      return "\(Int(count / 1e6)) M"
    }
    return "| \(row.summary) | \(fields[1]) |" + (hasInstructions ? " \(cell ?? "") |" : "")
  }

  private static func countInstructions(_ command: String) throws -> Double {
    try Benchmarks.readMeasurement(
      printedBy:
        "valgrind --tool=callgrind --callgrind-out-file=/dev/null \(command) 2>&1 | sed -n 's/.*Collected : //p'")
  }
}

struct BenchmarkError: Error, CustomStringConvertible {
  let description: String
}
