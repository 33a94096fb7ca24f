import EmbeddedFiles
import ExperimentPlanning
import Scenarios
import SimBase
import World

/// The report as a self-contained HTML page without scripts.
extension ExperimentReport {
  package var html: String {
    let longest = sections.flatMap { $0.ports + $0.services }.map(\.outage.max).max() ?? 0
    let entries = summaryEntries.map { entry in
      let cause = entry.cause
      return
        "<li class=\"card\"><p><strong>\(entry.title.markupEscaped)</strong></p>\(Self.htmlParagraphs(entry.details))"
        + sections[cause.sectionIndex].chartHTML(ofSeed: cause.seed, longestOutage: longest)
        + (cause.command.isEmpty ? "" : "<pre tabindex=\"0\">\(cause.command.markupEscaped)</pre>") + "</li>"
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
    let lists: String = extraLists().map { Self.htmlListSection(title: $0.title, items: $0.lines) }.joined()
    let opening = openingSentences.map { line -> String in
      guard dryRun != nil, let (text, command) = Self.splitStep(line) else { return Self.htmlParagraphs([line]) }
      return "<p class=\"follow-up\">\(text.markupEscaped)<code>\(command.markupEscaped)</code></p>"
    }
    let kind = dryRun == nil ? "Experiment" : "Plan"
    return """
      <!doctype html>
      <html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">
      <title>\(kind): \(verdictLine.markupEscaped)</title><style>\(Self.style)</style></head><body>
      <header class="app-header"><p class="brand">swarmlab <span>\(kind)</span></p></header><main>
      <h1>\(dryRun?.command.markupEscaped ?? "Will the stack survive?")</h1>
      <div class="verdict code\(verdict.exitCode)\(hasThreshold || verdict == .failed ? "" : " open")"><strong>\(verdictLine.markupEscaped)</strong>
      \(opening.joined())</div>
      \(dryRun?.specListing.html ?? "")\(pairSurveys.map { Self.tableHTML($0.table, note: $0.note) }.joined())\(lists)<h2>The application</h2><div class="card">\(drawings.joined())</div>
      <p class="legend">A solid line is needed for every request, and a dashed one is not.</p>
      <h2>Causes, worst first</h2>
      <p class="legend"><i class="up"></i>working <i class="short"></i>fewer replicas <i class="down"></i>down, or losing requests.
      The dots show the outage of each seed.</p>
      \(entries.isEmpty ? "<p>None.</p>" : "<ol>\(entries.joined())</ol>")\(Self.htmlListSection(title: "When a node came back", items: observationLines))
      <h2>Measured</h2><p>\(measuredLine.markupEscaped)</p>\(Self.tableHTML(table, note: Self.tableNote))
      <details><summary>Timelines of all scenarios</summary>\(scenarios.joined(separator: "\n"))</details>
      \(Self.htmlListSection(title: "Why it cannot tell", items: verdict == .cannotTell ? conclusion.reasons : []))\(Self.htmlListSection(title: "Not measured", items: unmeasured))
      \(Self.htmlListSection(title: "Assumed", items: assumptions))\(Self.htmlListSection(title: "Images", items: imageLines + [imageAdvice]))\(Self.htmlListSection(title: "Not covered", items: minorGaps))
      </main></body></html>

      """
  }

  private static func tableHTML(_ table: [[String]], note: String) -> String {
    if table.isEmpty { return "" }
    func htmlTableRow(_ cells: [String], cellTag tag: String) -> String {
      "<tr>\(cells.map { "<\(tag)>\($0.markupEscaped)</\(tag)>" }.joined())</tr>"
    }
    let body = table.dropFirst().map { htmlTableRow($0, cellTag: "td") }.joined()
    return "<div class=\"card\" tabindex=\"0\">"
      + "<table><thead>\(htmlTableRow(table[0], cellTag: "th"))</thead><tbody>\(body)</tbody></table></div>"
      + htmlParagraphs([note])
  }

  private static func htmlParagraphs(_ lines: [String]) -> String {
    lines.filter { !$0.isEmpty }.map { "<p>\($0.markupEscaped)</p>" }.joined()
  }

  private static func htmlListSection(title: String, items lines: [String]) -> String {
    lines.isEmpty ? "" : "<h2>\(title)</h2><ul>\(lines.map { "<li>\($0.markupEscaped)</li>" }.joined())</ul>"
  }

  private static let style: String = ["theme.css", "experiment.css"].compactMap { EmbeddedFiles.dashboard[$0] }.joined()
}
