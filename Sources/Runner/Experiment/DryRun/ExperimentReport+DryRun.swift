import SimBase
import Timeline
import World

/// The parts of a report that only a dry run has. Such a report has one scenario.
extension ExperimentReport {
  func lists(of dryRun: DryRunSummary) -> [(title: String, lines: [String])] {
    if dryRun.runs.isEmpty { return [] }
    return (dryRun.lists + [("Outages", outageLines), ("Not known", dryRun.caveats)]).filter { !$0.lines.isEmpty }
  }

  /// A line for each entry point and service that is down at some time, and one for the other entry points.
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
    let unaffected = section.ports.filter { $0.lost.max == 0 }.map(\.name)
    return affected + (unaffected.isEmpty ? [] : ["no request is lost at \(unaffected.englishList)"])
  }
}
