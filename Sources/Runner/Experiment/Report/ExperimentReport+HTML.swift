import SimBase
import World

/// The report as a self-contained HTML page without scripts.
extension ExperimentReport {
  package var html: String {
    func htmlList(title: String, lines: [String]) -> String {
      lines.isEmpty ? "" : "<h2>\(title)</h2><ul>\(lines.map { "<li>\($0.markupEscaped)</li>" }.joined())</ul>"
    }
    func htmlCells(_ row: [String], tag: String) -> String {
      "<tr>\(row.map { "<\(tag)>\($0.markupEscaped)</\(tag)>" }.joined())</tr>"
    }
    let findings = weaknesses.map { weakness in
      "<li><p><strong>\(weakness.finding.evidence.markupEscaped)</strong> \(weakness.provenance.markupEscaped)</p>"
        + "<p>\(weakness.finding.remedy.markupEscaped)</p>\(weakness.command.isEmpty ? "" : "<pre>\(weakness.command.markupEscaped)</pre>")</li>"
    }
    let table = table
    let longest = sections.flatMap { $0.ports + $0.services }.map(\.outage.max).max() ?? 0
    return """
      <!doctype html>
      <html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">
      <title>Experiment: \(verdict.rawValue)</title><style>\(Self.style)</style></head><body><main>
      <h1>Will the stack survive?</h1><p>\(headline.markupEscaped)</p>
      <div class="verdict code\(verdict.exitCode)"><strong>\(conclusion.summary.markupEscaped)</strong>
      \(conclusion.reasons.prefix(3).map { "<br>" + $0.markupEscaped }.joined())</div>
      <h2>Availability in the worst run, and the outage of every seed</h2>
      <p class="legend"><i class="up"></i>working <i class="short"></i>fewer replicas <i class="down"></i>down, or losing requests</p>
      \(sections.map { $0.renderChartsHTML(longestOutage: longest) }.joined(separator: "\n"))
      <h2>Findings</h2>\(findings.isEmpty ? "<p>None.</p>" : "<ol>\(findings.joined())</ol>")
      <h2>Results</h2><table><thead>\(htmlCells(table[0], tag: "th"))</thead><tbody>\(table.dropFirst().map { htmlCells($0, tag: "td") }.joined())</tbody></table>
      <p>\(Self.tableNote.markupEscaped)</p>\(htmlList(title: "Reasons for the verdict", lines: conclusion.reasons))
      \(htmlList(title: "Assumed", lines: mergedReportLinesOfVariants(\.assumptions)))\(htmlList(title: "Images", lines: imageLines + [imageAdvice]))\(htmlList(title: "Not covered", lines: gaps))
      </main></body></html>

      """
  }

  private static let style: String = """
    body{font:15px/1.45 system-ui,sans-serif;color:#1c2530;background:#fff;margin:0}main{max-width:1100px;margin:auto;padding:1rem 1.5rem}
    h1{margin-bottom:0}h2{font-size:1.15rem;margin:1.6rem 0 .4rem}h3{font-size:1rem;margin:.7rem 0 0}h3 small{font-weight:400;color:#556}
    .verdict{padding:.6rem 1rem;border-left:5px solid #1a7f4b;background:#eef8f1}.code1{border-color:#c62828;background:#fdeeee}
    .code2{border-color:#b26a00;background:#fff6e5}table{border-collapse:collapse;width:100%}th{font-size:.8rem}
    td,th{text-align:left;padding:.25rem .6rem;border-bottom:1px solid #dde}pre{background:#f3f5f8;padding:.5rem;white-space:pre-wrap}
    li p{margin:.2rem 0}svg{display:block;width:100%}text{font-size:12px;fill:#334}line{stroke:#aab}circle{fill:#2456a6;opacity:.45}
    .up{fill:#9bd3ae;background:#9bd3ae}.short{fill:#f2c14e;background:#f2c14e}.down{fill:#c62828;background:#c62828}
    .step{stroke:#000;stroke-width:2}.legend{margin:0}.legend i{display:inline-block;width:.9em;height:.9em;margin:0 .3em 0 .8em}
    """
}

extension ExperimentReport.ScenarioSection {
  /// Returns an SVG chart with a row for each affected port and service. The left side shows the timeline of the worst
  /// run. The right side shows a dot for each seed.
  fileprivate func renderChartsHTML(longestOutage: Double) -> String {
    guard let run = worstRun else { return "" }
    let hurt = (ports + services).filter { $0.outage.max > 0 || $0.samples.contains { !$0.measure.shortages.isEmpty } }
    let rows = hurt.isEmpty ? Array((ports + services).prefix(1)) : hurt
    let timeline = 180.0...720.0
    let dots = 780.0...1_040.0
    let bottom = rows.count * 20 + 2
    func xCoordinate(of value: Double, maximum whole: Double, in range: ClosedRange<Double>) -> Int {
      Int(range.lowerBound + (range.upperBound - range.lowerBound) * min(1, value / max(whole, 0.1)))
    }
    func xCoordinate(of time: Duration) -> Int {
      xCoordinate(of: time.inSeconds, maximum: run.window.inSeconds, in: timeline)
    }
    var shapes: [String] = []
    for (index, row) in rows.enumerated() {
      let y = index * 20 + 4
      func svgBars(for times: [Outage], cssClass kind: String) -> [String] {
        times.map {
          "<rect class=\"\(kind)\" x=\"\(xCoordinate(of: $0.start))\" y=\"\(y)\" width=\"\(max(2, xCoordinate(of: $0.end) - xCoordinate(of: $0.start)))\" height=\"14\"/>"
        }
      }
      let measure = row.samples.first { $0.seed == run.seed }?.measure
      shapes.append("<text x=\"0\" y=\"\(y + 11)\">\(String(row.name.suffix(26)).markupEscaped)</text>")
      shapes +=
        svgBars(for: [Outage(start: .zero, end: run.window)], cssClass: "up")
        + svgBars(for: measure?.shortages ?? [], cssClass: "short")
        + svgBars(for: measure?.outages ?? [], cssClass: "down")
      shapes.append("<line x1=\"780\" x2=\"1040\" y1=\"\(y + 7)\" y2=\"\(y + 7)\"/>")
      shapes += row.samples.prefix(500).map { seed, measure in
        let length = measure.outages.length
        return
          "<circle cx=\"\(xCoordinate(of: length.inSeconds, maximum: longestOutage, in: dots))\" cy=\"\(y + 7)\" r=\"5\"><title>seed \(seed): \(length.tenths) s</title></circle>"
      }
    }
    shapes += run.performedSteps.map {
      "<line class=\"step\" x1=\"\(xCoordinate(of: $0.time))\" x2=\"\(xCoordinate(of: $0.time))\" y1=\"1\" y2=\"\(bottom)\"><title>\($0.command.markupEscaped)</title></line>"
    }
    for (range, whole) in [(timeline, run.window.inSeconds), (dots, longestOutage)] {
      shapes += [0, 0.5, 1].map { share in
        "<text text-anchor=\"middle\" x=\"\(xCoordinate(of: share, maximum: 1, in: range))\" y=\"\(bottom + 12)\">\((whole * share).tenths) s</text>"
      }
    }
    return
      "<h3>\(title.markupEscaped) <small>seed \(run.seed): \((run.performedSteps.first?.command ?? "").markupEscaped)\(run.performedSteps.count > 1 ? ", …" : "")</small></h3>"
      + "<svg viewBox=\"0 0 1070 \(bottom + 16)\" role=\"img\" aria-label=\"\(title.markupEscaped): the longest outage is \(run.longestOutage.tenths) s\">\(shapes.joined())</svg>"
  }
}
