import Engine
import SimBase
import SimKernel

/// The tasks of a service across which a node load-balances connections.
public struct ServiceBackends: Sendable {
  /// The ID of the swarm service whose tasks are the backends.
  public let service: String
  /// The service's tasks, in round-robin order.
  public let endpoints: [NodeViewOfSwarmNetwork.GossipedEndpoint]
}

/// The round-robin (IPVS) load balancer. Each node keeps its own position for each service and network.
///
/// A stopping task gets no new connections. The balancer does not check whether a task is listening: one that is not
/// still gets its share of connections and refuses them.
///
/// Source: Linux `net/netfilter/ipvs/ip_vs_rr.c`; moby/moby `daemon/libnetwork/service_linux.go`.
public struct RoundRobinBalancer: Sendable {
  private struct ServiceOnNodeKey: Hashable, Comparable, Sendable {
    var node: HostID
    var network: EngineNetworkID
    var service: String
    static func < (a: ServiceOnNodeKey, b: ServiceOnNodeKey) -> Bool {
      (a.node, a.network, a.service) < (b.node, b.network, b.service)
    }
  }

  private var last = SortedMap<ServiceOnNodeKey, ContainerID>()

  public init() {}

  /// Returns the backend for a node's next connection to a service; nil if no backend is enabled.
  public mutating func nextBackend(of backends: ServiceBackends, on network: EngineNetworkID, at node: HostID)
    -> NodeViewOfSwarmNetwork
    .GossipedEndpoint?
  {
    let key = ServiceOnNodeKey(node: node, network: network, service: backends.service)
    let places = backends.endpoints
    let start = last[key].flatMap { last in places.firstIndex { $0.record.container == last } }.map { $0 + 1 } ?? 0
    for step in places.indices {
      let endpoint = places[(start + step) % places.count]
      if endpoint.isDisabled { continue }
      last[key] = endpoint.record.container
      return endpoint
    }
    return nil
  }

  /// Resets the round-robin positions of a node that has restarted.
  public mutating func resetRoundRobinPositions(of node: HostID) {
    for key in last.keys where key.node == node { last[key] = nil }
  }
}
