import Causes
import ExperimentPlanning
import Scenarios
import SimBase

extension Baseline {
  /// Returns this baseline with today's kinds of weakness.
  ///
  /// Releases before 2.0 wrote the `not-rebalanced` of a rolling reboot as `replicas-together`. The file does not tell the
  /// two apart, so the report decides. The entry's reason carries over, and so does its addition or deletion by a person.
  package func migrated(for report: ExperimentReport) -> Baseline {
    var baseline = self
    let sightings = report.sightings
    for sighting in sightings where sighting.event == .reboot && sighting.finding.kind == .notRebalanced {
      let new = Weakness(sighting.finding.cause)
      let old = Weakness(service: new.service, kind: Cause.Kind.replicasTogether.rawValue)
      if baseline.weaknesses.contains(new.id) || baseline.found.contains(new.id) { continue }
      if found.contains(old.id) { baseline.found.append(new.id) }
      guard var accepted = weaknesses[old.id] else { continue }
      accepted.kind = new.kind
      baseline.weaknesses[new.id] = accepted
      let isOfRebootsOnly = accepted.outages.keys.allSatisfy { $0 == .reboot }
      let isStillSeen = sightings.contains { Weakness($0.finding.cause).id == old.id }
      if isOfRebootsOnly, !isStillSeen {
        baseline.weaknesses[old.id] = nil
        baseline.found.removeAll { $0 == old.id }
      }
    }
    return baseline
  }
}
