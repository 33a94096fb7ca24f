import ExperimentPlanning
import Scenarios
import SimBase
import Timeline
import World

/// The parts of a report that only a dry run has. Such a report has one scenario.
extension ExperimentReport {
  /// With `isBrief`, what is true of most plans is left to `closingLines`.
  func lists(of dryRun: DryRunSummary, isBrief: Bool) -> [(title: String, lines: [String])] {
    if dryRun.runs.isEmpty { return [] }
    let outages = outageLines + (isBrief ? [] : unaffectedLines)
    let unknown = dryRun.minorUnknownLines + (isBrief ? [] : dryRun.standingCaveats)
    return (dryRun.lists(isBrief: isBrief) + [("Outages", outages), ("Not known", unknown)]).filter {
      !$0.lines.isEmpty
    }
  }

  /// The lines above a summary's verdict: which entry points are unharmed, and what every plan lacks.
  func closingLines(of dryRun: DryRunSummary) -> [String] {
    let isTimed = !dryRun.isLab && dryRun.runs.contains { !$0.tasks.isEmpty }
    let limits = "No real program ran, so times are estimates. --format table lists what no plan can know."
    return (outageLines.isEmpty ? unaffectedLines.map { "Measured: \($0)." } : [])
      + (isTimed || !dryRun.standingCaveats.isEmpty ? [limits] : [])
  }

  private var unaffectedLines: [String] {
    let names = sections[0].ports.filter { $0.lost.max == 0 }.map(\.name)
    return names.isEmpty
      ? [] : ["no \(closedHostPortLines.isEmpty ? "" : "other ")request is lost at \(names.englishList)"]
  }

  /// A line for each entry point and service that is down at some time.
  private var outageLines: [String] {
    let section = sections[0]
    let affected = (section.ports + section.services).compactMap { row -> String? in
      let measures = row.samples.map(\.measure).filter { !$0.outages.isEmpty }
      if measures.isEmpty { return nil }
      let chance = DryRunSummary.chanceNote(measures.count, of: row.samples.count)
      if measures.contains(where: \.lostData) {
        let count = measures.count(where: \.lostData)
        return "\(row.name) comes back without its data" + DryRunSummary.chanceNote(count, of: row.samples.count)
      }
      let subject = row.isPort ? "\(row.name) loses requests" : "\(row.name) is down"
      if row.unrecoveredRunCount > 0 {
        return "\(subject), and does not recover"
          + DryRunSummary.chanceNote(row.unrecoveredRunCount, of: row.samples.count)
      }
      let lost = row.isPort ? ", at most \(Int(row.lost.max)) at \(section.plan.spec.rate) a second" : ""
      return "\(subject) for \(Percentiles(measures.map(\.outages.length.inSeconds)).rangeText) s\(lost)\(chance)"
    }
    return affected + closedHostPortLines
  }

  /// A line for each host-mode port that some node no longer serves. The probes do not see that, as they use one node.
  private var closedHostPortLines: [String] {
    let runs = dryRun?.runs ?? []
    let ports = plans[0].probes.filter { $0.isHostMode && $0.routedTo == nil }
    return ports.compactMap { probe in
      let nodesByRun = runs.map { run in
        let tasks = run.tasks.filter { $0.service == probe.service && !$0.keepsOldTask }
        let running = tasks.filter { $0.kind != .unplaced && $0.kind != .failing }
        return Set(tasks.compactMap(\.oldNode)).subtracting(running.compactMap(\.newNode))
      }
      let nodes = Set(nodesByRun.joined()).sorted()
      if nodes.isEmpty { return nil }
      return "\(probe.name) is a host-mode port, and closes on \(nodes.englishList)"
        + (Set(nodesByRun).count == 1 ? "" : " (by chance)")
    }
  }
}
