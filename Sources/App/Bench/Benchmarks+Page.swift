/// Benchmarks of the dashboard's CPU time and memory.
extension Benchmarks {
  static var page: [BenchmarkTable.Row] {
    let cases = [
      ("closed", "the lab, page closed"), ("open", "the lab, page open"), ("browser", "the page in Chromium"),
    ]
    return [4, 200].flatMap { nodes in
      cases.flatMap { word, whose in
        [
          cost("\(nodes) \(word) time", "a minute of class, \(nodes) nodes: processor time of \(whose)", .seconds),
          cost("\(nodes) \(word) memory", "its memory (PSS) after that", .bytes),
        ]
      }
    }
  }

  private static func cost(_ words: String, _ what: String, _ unit: BenchmarkTable.Unit) -> BenchmarkTable.Row {
    .init(
      key: "page-" + words.replacing(" ", with: "-"), what: what,
      unit: unit
    ) { try figure(printedBy: "sh scripts/browser cost.py \(words)") }
  }
}
