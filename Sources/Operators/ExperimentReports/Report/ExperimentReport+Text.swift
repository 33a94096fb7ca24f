import Applications
import Causes
import ExperimentPlanning
import LabFiles
import OSSupport
import Scenarios
import SimBase
import World

extension ExperimentReport {
  /// The cells of the results table: the header row, then the results, worst first.
  package var table: [[String]] {
    var lines = [["SCENARIO", "SERVICE", "OUTAGE MEDIAN", "P95", "MAX", "REQUESTS LOST", "FULL STRENGTH"]]
    for section in sections where !section.runs.isEmpty {
      func recoveryTimeText(ofService service: String?) -> String {
        section.recoveryTime(of: service).map { $0.max == 0 ? "always" : "\($0.max.tenths) s" } ?? "never"
      }
      let rows = section.affectedRows
      if rows.isEmpty {
        lines.append([
          section.title, "all", "0.0 s", "0.0 s", "0.0 s", section.ports.isEmpty ? "-" : "0",
          recoveryTimeText(ofService: nil),
        ])
      }
      for row in rows {
        // An outage that did not end is longer than measured, so it is marked with ">".
        let shortestEndless =
          row.samples.filter(\.measure.endsInOutage).map(\.measure.outages.length.inSeconds).min() ?? .infinity
        let times = [row.outage.median, row.outage.p95, row.outage.max].map {
          "\($0 >= shortestEndless ? ">" : "")\($0.tenths) s"
        }
        lines.append(
          [section.title, row.name] + times + [
            row.isPort ? String(Int(row.lost.max)) : "-", recoveryTimeText(ofService: row.service),
          ])
      }
    }
    return lines
  }

  static let tableNote: String =
    "Requests lost and the time to full strength are those of the worst seed. > marks an outage that did not end."

  static func alignedLines(of table: [[String]]) -> [String] {
    let widths = (table.first ?? []).indices.map { column in table.map { $0[column].count }.max() ?? 0 }
    return table.map { zip($0, widths).map { $0.padded(to: $1) }.joined(separator: "   ").trimmed() }
  }

  package var text: String {
    var parts = [
      ([headline] + (dryRun?.overview ?? comparison.map { startErrors + $0.notes } ?? [])).joined(separator: "\n")
    ]
    func formatList(title: String, lines: [String]) -> [String] {
      lines.isEmpty ? [] : [([title] + lines).joined(separator: "\n  ")]
    }
    parts += formatList(title: SpecListing.title, lines: dryRun?.specListing.lines ?? [])
    parts += pairSurveys.map(\.text)
    for group in answerGroups {
      parts += formatList(
        title: group.heading, lines: lines(of: group) + (group.command.isEmpty ? [] : ["See it: " + group.command]))
    }
    let table = table
    if table.count > 1 {
      parts += [(Self.alignedLines(of: table) + [Self.tableNote]).joined(separator: "\n"), findingsText]
    }
    for list in extraLists() { parts += formatList(title: list.title, lines: list.lines) }
    parts +=
      formatList(title: "Assumed", lines: assumptions)
      + formatList(title: "Images", lines: imageLines + [imageAdvice])
      + formatList(title: "Not covered", lines: gaps)
      + formatList(
        title: "Other causes and observations",
        lines: causes.filter { !$0.finding.isWeakness }.map(\.finding.evidence))
      + formatList(title: "Trials of remedies", lines: trialLines)
    for list in evidenceLists() { parts += formatList(title: list.title, lines: list.lines) }
    for (index, weakness) in weaknesses.enumerated() where dryRun == nil {
      parts += formatList(title: "What led to finding \(index + 1)", lines: weakness.eventLines)
    }
    parts.append(([conclusion.summary] + conclusion.reasons).joined(separator: "\n  "))
    return (parts.joined(separator: "\n\n") + "\n").printable
  }

  /// A line with the result of each tested remedy or recovery. It starts with the number of the finding that it belongs
  /// to.
  private var trialLines: [String] {
    weaknesses.enumerated().compactMap { index, weakness in
      (weakness.trial?.text ?? weakness.recovery).map { "\(index + 1). \($0)" }
    }
  }

  private var findingsText: String {
    if weaknesses.isEmpty { return "No findings." }
    let entries = weaknesses.enumerated().map { index, weakness in
      "\(index + 1). \(weakness.finding.evidence)\n   \(weakness.provenance)\n   Remedy: \(weakness.finding.remedy.advice)"
        + commandLines(of: weakness)
        + (weakness.command.isEmpty ? "" : "\n   See it: \(weakness.command)")
    }
    return (["Findings"] + entries).joined(separator: "\n")
  }
}

extension ExperimentReport {
  /// The remedy as a command, for a service that has no stack file to change.
  private func commandLines(of cause: AggregatedFinding) -> String {
    let finding = cause.finding
    let isCaptured = sections[cause.sectionIndex].plan.application.facts[finding.service]?.service.isCaptured == true
    guard isCaptured, let command = finding.remedy.commandLine else { return "" }
    return (finding.remedy.manualStep.map { "\n   First: " + $0 } ?? "") + "\n   Command: " + command
  }
}

extension Remedy {
  /// The commands as one line of a shell; nil if the remedy is only advice.
  var commandLine: String? { commands.isEmpty ? nil : commands.map(\.line).joined(separator: " && ") }
}

extension RemedyCommand {
  fileprivate var line: String { ((place == .lab ? ["swarmlab"] : []) + words.map(\.shellWord)).joined(separator: " ") }
}

extension ExperimentReport.AggregatedFinding {
  /// A report line that lists the `recoveryCommands`; nil if there are none.
  var recovery: String? {
    let commands = recoveryCommands.map { "`\($0.line)`" + ($0.node.map { " on " + $0 } ?? "") }
    return commands.isEmpty ? nil : "In a trial, this restored the service: \(commands.joined(separator: ", then "))."
  }

  /// The events that led to it, such as `at 14.2 s: the swarm has no leader`.
  var eventLines: [String] { finding.events.map { "at \($0.time.tenths) s: \($0.text)" } }

  var provenance: String { "Seen in \(formatCount(runs, noun: "run")); this is from \"\(scenario)\", seed \(seed)." }
}
