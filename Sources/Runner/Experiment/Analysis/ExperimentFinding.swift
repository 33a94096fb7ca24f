import SimBase

/// A cause of harm, or another observation, in one run of an experiment.
struct ExperimentFinding: Sendable, Archivable {
  /// The raw values appear in JSON reports, and docs/reference/experiments.md lists them.
  enum Kind: String, Sendable, CaseIterable {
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

    /// Whether the stack or cluster is at fault. The other kinds tell how Swarm behaves with any stack.
    var isWeakness: Bool { ![.deadTaskTraffic, .directEffect, .unbalanced, .dataFound].contains(self) }
  }

  var kind: Kind = .lostQuorum
  /// The affected service's name; empty if the finding concerns the whole swarm.
  var service: String = ""
  /// A description of what was observed.
  var evidence: String = ""
  var remedy: String = ""
  /// The remedy as a change to the stack file, if it is one.
  var change: StackChange = StackChange()
  /// The failure as the subject of a sentence, such as `Losing the node of db`.
  var trigger: String = ""
  var harm: UserHarm = UserHarm()
  /// Why the finding fails any threshold, however short the outage; nil if it does not.
  var breach: String?

  func hasSameCause(as other: ExperimentFinding) -> Bool { kind == other.kind && service == other.service }

  mutating func archive(_ a: inout Archive) {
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
