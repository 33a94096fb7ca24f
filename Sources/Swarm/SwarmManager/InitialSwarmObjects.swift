import SimBase
import SwarmModel
import SwarmStore

/// The objects that the first leader of a new swarm creates: the cluster, the predefined networks and the leader's own
/// node.
///
/// A leader of an existing swarm creates none of them. Source: moby/swarmkit `manager/manager.go` (`becomeLeader`).
public struct InitialSwarmObjects: Sendable {
  /// The cluster object that `swarm init` requested; nil on a manager that joined an existing swarm.
  public var cluster: Cluster?
  /// The first node's own certificate.
  public var certificate: Certificate?
  /// The availability of the first node: active, paused or drained.
  public var availability = Availability.active
  /// Whether `swarm init` was given an explicitly empty list of default address pools.
  public var hasEmptyPools = false

  public init() {}

  /// Creates those initial objects that are not in the store yet.
  public func createInitialObjects(node id: NodeID, in tx: inout Transaction, rng: inout SeededRNG) {
    if let cluster, tx.store.cluster == nil { tx.put(cluster) }
    if let certificate, !tx.store.nodes.contains(id), tx.store.nodes.isEmpty {
      var node = Node()
      node.id = id
      node.spec.desiredRole = .manager
      node.spec.membership = .accepted
      node.spec.availability = availability
      node.certificate.role = .manager
      node.certificate.state = .issued
      node.certificate.issued = certificate
      // The role manager makes it a manager right away.
      node.role = .worker
      tx.put(node)
      var ingress = Network()
      ingress.id = NetworkID(drawnFrom: &rng)
      ingress.spec.annotations = Annotations(name: "ingress")
      ingress.spec.isIngress = true
      ingress.spec.driver = DriverSpec()
      ingress.spec.ipam = IPAMOptions()
      tx.put(ingress)
    }
    for name in ["bridge", "host"] where tx.store.cluster != nil && tx.store.network(named: name) == nil {
      var network = Network()
      network.id = NetworkID(drawnFrom: &rng)
      network.spec.annotations = Annotations(name: name, labels: [Network.predefinedLabel: "true"])
      network.spec.driver = DriverSpec(name: name)
      tx.put(network)
    }
  }
}
