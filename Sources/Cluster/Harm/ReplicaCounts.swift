import SimBase
import SimKernel

/// The number of service replicas that actually work. It may differ from the number that the swarm managers report.
package struct ReplicaCounts: Equatable {
  package struct ServiceCounts: Equatable {
    /// The desired number of replicas; nil if no leader is reachable.
    package var desired: Int?
    package var serving: Int = 0
    /// The number of tasks that receive traffic although their server is not listening yet.
    package var notListening: Int = 0
    package var awaitingHealth: Int = 0

    package init() {}
  }

  /// The counts of each service, in the order of the requested names.
  package var services: [ServiceCounts]
  /// The Raft leader; nil if no leader has a quorum.
  package var leader: HostID?
  package var isUpdating: Bool = false

  package init(services count: Int) { services = Array(repeating: ServiceCounts(), count: count) }
}
