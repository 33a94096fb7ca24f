/// Benchmarks of the dashboard's CPU time and memory.
extension Benchmarks {
  static var page: [BenchmarkTable.Benchmark] {
    let cases = [
      ("closed", "the lab, page closed"), ("open", "the lab, page open"), ("browser", "the page in Chromium"),
    ]
    return [4, 200].flatMap { nodes in
      cases.flatMap { word, whose in
        [
          makeDashboardBenchmark(
            "\(nodes) \(word) time", "a minute of class, \(nodes) nodes: processor time of \(whose)", .seconds),
          makeDashboardBenchmark("\(nodes) \(word) memory", "its memory (PSS) after that", .bytes),
        ]
      }
    }
  }

  private static func makeDashboardBenchmark(_ words: String, _ what: String, _ unit: BenchmarkTable.MeasurementUnit)
    -> BenchmarkTable.Benchmark
  {
    .init(
      key: "page-" + words.replacing(" ", with: "-"), what: what,
      unit: unit
    ) { try readMeasurement(printedBy: "sh scripts/browser cost.py \(words)") }
  }
}
