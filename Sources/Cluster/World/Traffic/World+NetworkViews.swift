import Dataplane
import Engine
import SimBase
import SimKernel
import SimSockets
import SwarmModel
import SwarmNode
import Workloads

/// Maintains each node's view of the swarm's networks.
extension World {
  /// Returns a node's view of a network. The view is built on demand and cached until endpoints or gossip change.
  mutating func networkView(of network: EngineNetworkID, seenFrom node: HostID) -> NodeViewOfSwarmNetwork {
    let key = NetworkViewCacheKey(node: node, network: network)
    var cached = traffic.cachedViews[key]
    if let known = cached,
      known.gossipRevision != traffic.gossip.revision || known.validUntil <= now
        || !traffic.endpoints.hasSpread(on: network, by: known.builtAt)
    {
      cached = nil
    }
    let current = cached ?? buildNetworkView(for: key)
    if let limit = traffic.probeTrace?.validUntil { traffic.probeTrace?.validUntil = min(limit, current.validUntil) }
    return current.view
  }

  /// Returns the swarm networks on which a node knows other endpoints than another member does. A change that is still
  /// spreading does not count.
  public func divergentNetworkViews(of members: [HostID]) -> [(network: String, host: HostID, other: HostID)] {
    var firstViews: SortedMap<EngineNetworkID, (host: HostID, endpoints: [String])> = [:]
    var found: [(network: String, host: HostID, other: HostID)] = []
    for host in members {
      for network in self[host].engine.networks where network.hasSwarmAddresses {
        guard traffic.endpoints.hasSpread(on: network.id, by: now) else { continue }
        let view = NodeViewOfSwarmNetwork(
          of: network.id, from: host, table: traffic.endpoints, gossip: traffic.gossip, at: now)
        let endpoints: [String] = view.endpoints.map { "\($0.record.container) \($0.isDisabled)" }.sorted()
        guard let first = firstViews[network.id] else {
          firstViews[network.id] = (host, endpoints)
          continue
        }
        if first.endpoints != endpoints { found.append((network.name, host, first.host)) }
      }
    }
    return found
  }

  private mutating func buildNetworkView(for key: NetworkViewCacheKey) -> CachedNetworkView {
    let view = NodeViewOfSwarmNetwork(
      of: key.network, from: key.node, table: traffic.endpoints, gossip: traffic.gossip, at: now)
    let built = CachedNetworkView(
      view: view, builtAt: now, validUntil: traffic.gossip.viewIsStableUntil(onNode: key.node, at: now),
      gossipRevision: traffic.gossip.revision)
    traffic.cachedViews[key] = built
    return built
  }

  /// Applies a node's pending endpoint changes to the endpoint table.
  mutating func applyEndpointEvents(of host: HostID) {
    for event in nodeSlots[host].node.drainEndpointEvents() {
      let wereStale = traffic.areMeshPortsStale
      let records = traffic.endpoints.apply(event, of: host, at: now)
      handleChangedEndpoints(records)
      // A further task behind known ports needs no search through all endpoints. For a range, that search is faster.
      if case .joined = event, records.count == 1, let ports = records[0].service?.ports,
        ports.count < 16, ports.allSatisfy(traffic.meshPorts.contains)
      {
        traffic.areMeshPortsStale = wereStale
      }
    }
    updateRoutingMeshPorts()
  }

  /// Wakes the probes that can reach endpoints whose records have changed.
  mutating func handleChangedEndpoints(_ records: [EndpointRecord]) {
    for record in records {
      if record.service?.ports.isEmpty == false { traffic.areMeshPortsStale = true }
      if traffic.probes.isEmpty { continue }
      for element in PathElement.all(of: record) { wakeProbes(using: element, spreadingFor: GossipModel.longestDelay) }
    }
  }

  /// Updates the open routing mesh ports on every node. A service's published ports open when it gets its first task,
  /// and close when its last task is gone.
  mutating func updateRoutingMeshPorts() {
    guard exchange(&traffic.areMeshPortsStale, with: false) else { return }
    let ports = traffic.endpoints.meshPorts
    if ports == traffic.meshPorts { return }
    traffic.meshPorts = ports
    let reservation = Engine.MeshPortReservation(ports)
    for host in hosts where self[host].isUp && self[host].clusterID != nil {
      nodeSlots[host].node.reserveRoutingMeshPorts(reservation)
    }
  }

  /// Returns whether every task behind a routing mesh port is listening for connections. Only the tasks that this
  /// node's load balancer knows are considered.
  public mutating func areAllBackendsListening(port: UInt16, at host: HostID) -> Bool {
    for record in self[host].engine.networks where record.isIngress {
      guard
        let mesh = networkView(of: record.id, seenFrom: host).routingMeshBackends(forPublishedPort: port, over: .tcp)
      else { continue }
      return mesh.rotation.endpoints.allSatisfy { endpoint in
        self[endpoint.owner].engine.isListening(endpoint.record.container, on: ContainerPort(mesh.port))
      }
    }
    return false
  }
}
