/// Benchmarks of the dashboard's CPU time and memory.
extension Benchmarks {
  static var page: [BenchmarkRunner.Benchmark] {
    let cases = [
      ("closed", "the lab, page closed"), ("open", "the lab, page open"), ("browser", "the page in Chromium"),
    ]
    return [4, 200].flatMap { nodes in
      cases.flatMap { word, whose in
        [
          makeDashboardBenchmark(
            scriptArguments: "\(nodes) \(word) time",
            summary: "a minute of class, \(nodes) nodes: processor time of \(whose)", unit: .seconds),
          makeDashboardBenchmark(
            scriptArguments: "\(nodes) \(word) memory", summary: "its memory (PSS) after that", unit: .bytes),
        ]
      }
    }
  }

  private static func makeDashboardBenchmark(
    scriptArguments: String, summary: String, unit: BenchmarkRunner.MeasurementUnit
  )
    -> BenchmarkRunner.Benchmark
  {
    .init(
      key: "page-" + scriptArguments.replacing(" ", with: "-"), summary: summary,
      unit: unit
    ) { try readMeasurement(printedBy: "sh scripts/with browser python -B Tests/Browser/cost.py \(scriptArguments)") }
  }
}
