import Applications
import ExperimentPlanning
import SimBase

/// Something that one run of an experiment revealed: the cause of an outage or of data loss, or a harmless observation.
package struct ExperimentFinding: Sendable, Archivable {
  /// The category of a finding. The raw values appear in JSON reports, and docs/reference/experiments.md lists them.
  package enum Kind: String, Sendable, CaseIterable {
    case lostQuorum = "lost-quorum"
    case singleReplica = "single-replica"
    case replicasTogether = "replicas-together"
    case noCapacity = "no-capacity"
    case pinned
    case hangUnnoticed = "hang-unnoticed"
    case notRestarted = "not-restarted"
    case tasksFail = "tasks-fail"
    case slowHealthCheck = "slow-health-check"
    case emptyVolume = "empty-volume"
    case severalWriters = "several-writers"
    case storeQuorumLost = "store-quorum-lost"
    case earlyTraffic = "early-traffic"
    case staleRoute = "stale-route"
    case hostPortMoved = "host-port-moved"
    case updateFailed = "update-failed"
    case updateStuck = "update-stuck"
    case updateStopsFirst = "update-stops-first"
    case deadTaskTraffic = "dead-task-traffic"
    case directEffect = "direct-effect"
    case unbalanced
    case dataFound = "data-found"

    /// Whether this kind of finding is a defect of the user's stack or cluster. The other kinds describe how Swarm
    /// behaves with any stack.
    package var isWeakness: Bool { ![.deadTaskTraffic, .directEffect, .unbalanced, .dataFound].contains(self) }
  }

  package var kind: Kind = .lostQuorum
  /// The affected service's name; empty if the finding concerns the whole swarm.
  package var service: String = ""
  /// A description of what was observed.
  package var evidence: String = ""
  package var remedy: String = ""
  /// The stack file change that fixes the problem. Empty if the remedy is not a change to the stack file.
  package var change: ServiceOverride = ServiceOverride()
  /// A phrase that names the failure and can start a sentence, such as `Losing the node of db`.
  package var trigger: String = ""
  package var harm: UserFacingImpact = UserFacingImpact()
  /// The reason why this finding fails the experiment whatever its thresholds are, such as an update that never ends.
  /// Nil for other findings.
  package var breach: String?

  package init() {}

  init(
    kind: Kind, service: String = "", evidence: String, remedy: String = "", change: ServiceOverride = ServiceOverride()
  ) {
    self.kind = kind
    self.service = service
    self.evidence = evidence
    self.remedy = remedy
    self.change = change
  }

  package func hasSameCause(as other: ExperimentFinding) -> Bool { kind == other.kind && service == other.service }

  package mutating func archive(_ a: inout Archive) {
    var kindName = kind.rawValue
    a.field(&kindName)
    if let known = Kind(rawValue: kindName) { kind = known } else { a.markCorrupt() }
    a.field(&service)
    a.field(&evidence)
    a.field(&remedy)
    a.field(&change)
    a.field(&trigger)
    a.field(&harm)
    a.field(&breach)
  }
}

extension ExperimentPlan {
  /// Returns a copy of this plan that runs the given scenarios, with the changes that the findings suggest.
  package func applyingRemedies(of findings: [ExperimentFinding], scenarios: [FaultScenario]) throws(ExperimentError)
    -> ExperimentPlan
  {
    try applying(findings.map { ($0.service, $0.change) }, scenarios: scenarios)
  }
}
