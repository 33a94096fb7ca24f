import SimBase
import World

/// The report as a self-contained HTML page without scripts.
extension ExperimentReport {
  package var html: String {
    let longest = sections.flatMap { $0.ports + $0.services }.map(\.outage.max).max() ?? 0
    let entries = summaryEntries.map { entry in
      let cause = entry.cause
      return "<li><p><strong>\(entry.title.markupEscaped)</strong></p>\(Self.htmlParagraphs(entry.details))"
        + sections[cause.sectionIndex].chartHTML(ofSeed: cause.seed, longestOutage: longest)
        + (cause.command.isEmpty ? "" : "<pre>\(cause.command.markupEscaped)</pre>") + "</li>"
    }
    let scenarios = sections.map { section in
      let seeds = Set(section.breachesBySeed.map(\.seed) + [section.worstRun?.seed].compactMap { $0 }).sorted()
      return seeds.map { section.chartHTML(ofSeed: $0, longestOutage: longest) }.joined()
        + Self.htmlParagraphs(section.breaches)
    }
    let drawings = plans.map { plan in
      let own = causes.filter { $0.variant == plan.spec.variant }.map(\.finding)
      let probed = Set(sections.flatMap(\.ports).map(\.name))
      return Self.htmlParagraphs([plan.spec.variant])
        + ApplicationDiagram(of: plan, probeNames: probed, findings: own).svg
    }
    return """
      <!doctype html>
      <html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">
      <title>Experiment: \(verdictLine.markupEscaped)</title><style>\(Self.style)</style></head><body><main>
      <h1>Will the stack survive?</h1>
      <div class="verdict code\(verdict.exitCode)\(hasThreshold ? "" : " open")"><strong>\(verdictLine.markupEscaped)</strong>
      \(Self.htmlParagraphs(openingSentences))</div>
      <h2>The application</h2>\(drawings.joined())
      <p class="legend">A solid line is needed for every request, and a dashed one is not.</p>
      <h2>Causes, worst first</h2>
      <p class="legend"><i class="up"></i>working <i class="short"></i>fewer replicas <i class="down"></i>down, or losing requests.
      The dots show the outage of each seed.</p>
      \(entries.isEmpty ? "<p>None.</p>" : "<ol>\(entries.joined())</ol>")\(Self.htmlListSection(title: "When a node came back", items: observationLines))
      <h2>Measured</h2><p>\(measuredLine.markupEscaped)</p>\(tableHTML)
      <details><summary>Timelines of all scenarios</summary>\(scenarios.joined(separator: "\n"))</details>
      \(Self.htmlListSection(title: "Why it cannot tell", items: verdict == .cannotTell ? conclusion.reasons : []))\(Self.htmlListSection(title: "Not measured", items: unmeasured))
      \(Self.htmlListSection(title: "Assumed", items: assumptions))\(Self.htmlListSection(title: "Images", items: imageLines + [imageAdvice]))\(Self.htmlListSection(title: "Not covered", items: minorGaps))
      </main></body></html>

      """
  }

  private var tableHTML: String {
    func htmlTableRow(_ cells: [String], cellTag tag: String) -> String {
      "<tr>\(cells.map { "<\(tag)>\($0.markupEscaped)</\(tag)>" }.joined())</tr>"
    }
    let table = table
    let body = table.dropFirst().map { htmlTableRow($0, cellTag: "td") }.joined()
    return "<table><thead>\(htmlTableRow(table[0], cellTag: "th"))</thead><tbody>\(body)</tbody></table>"
      + Self.htmlParagraphs([Self.tableNote])
  }

  private static func htmlParagraphs(_ lines: [String]) -> String {
    lines.filter { !$0.isEmpty }.map { "<p>\($0.markupEscaped)</p>" }.joined()
  }

  private static func htmlListSection(title: String, items lines: [String]) -> String {
    lines.isEmpty ? "" : "<h2>\(title)</h2><ul>\(lines.map { "<li>\($0.markupEscaped)</li>" }.joined())</ul>"
  }

  private static let style: String = """
    body{font:15px/1.45 system-ui,sans-serif;color:#1c2530;background:#fff;margin:0}main{max-width:1100px;margin:auto;padding:1rem 1.5rem}
    h1{margin-bottom:0}h2{font-size:1.15rem;margin:1.6rem 0 .4rem}h3{font-size:1rem;margin:.7rem 0 0}h3 small{font-weight:400;color:#556}
    .verdict{padding:.6rem 1rem;border-left:5px solid #1a7f4b;background:#eef8f1}.code1{border-color:#c62828;background:#fdeeee}
    .code2{border-color:#b26a00;background:#fff6e5}table{border-collapse:collapse;width:100%}th{font-size:.8rem}
    td,th{text-align:left;padding:.25rem .6rem;border-bottom:1px solid #dde}pre{background:#f3f5f8;padding:.5rem;white-space:pre-wrap}
    li p{margin:.2rem 0}svg{display:block;width:100%}text{font-size:12px;fill:#334}line{stroke:#aab}circle{fill:#2456a6;opacity:.45}
    .up{fill:#9bd3ae;background:#9bd3ae}.short{fill:#f2c14e;background:#f2c14e}.down{fill:#c62828;background:#c62828}
    .code0.open{border-color:#556;background:#f3f5f8}.verdict p{margin:.2rem 0}summary{cursor:pointer;font-weight:600;margin:.8rem 0}
    ol>li{margin-bottom:1rem}.box{fill:#eef8f1;stroke:#1a7f4b}.box.single{fill:#fdeeee;stroke:#c62828;stroke-width:3}
    .box.entry{fill:#e8effa;stroke:#2456a6}.box.optional{fill:#f3f5f8;stroke:#889}.name{font-size:14px;font-weight:600}
    .need{fill:none;stroke:#334;stroke-width:1.5}.call{fill:none;stroke:#889;stroke-dasharray:4 4}
    .step{stroke:#000;stroke-width:2}.legend{margin:0}.legend i{display:inline-block;width:.9em;height:.9em;margin:0 .3em 0 .8em}
    """
}
