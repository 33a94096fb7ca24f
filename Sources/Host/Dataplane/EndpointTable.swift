import Engine
import SimBase
import SimKernel
import SimSockets

/// The endpoint records of all nodes on all swarm networks. Each record has the times at which its endpoint joined, was
/// disabled and left.
///
/// Gossip delay is simulated by letting each node see an earlier state of this table. The lag is small normally and
/// large when gossip is disrupted. `NodeViewOfSwarmNetwork` computes one node's view of one network. A healthy swarm
/// therefore needs no per-node copies of the table and no gossip messages.
public struct EndpointTable: Sendable {
  /// One endpoint's record and the node that hosts the endpoint. Also holds when the endpoint joined its network, was
  /// disabled, and left.
  struct Entry: Sendable {
    let owner: HostID
    let record: EndpointRecord
    let joined: Instant
    var disabled: Instant?
    var left: Instant?
  }

  /// The entries of each network, in the order in which they joined.
  private(set) var entries = SortedMap<EngineNetworkID, [Entry]>()
  /// A counter that increases with every change, for invalidating cached views.
  public private(set) var revision: UInt64 = 0
  /// When the table last changed.
  private(set) var lastChange = Instant.zero

  /// How long the table keeps the record of an endpoint that has left its network. Records are kept because a node with
  /// disrupted gossip may still see the endpoint.
  private static let retention = Duration.minutes(5)

  /// The sorted routing mesh ports of all services that have a task.
  public var meshPorts: [RoutingMeshPort] {
    var ports = SortedMap<UInt32, RoutingMeshPort>()
    for list in entries.values {
      for entry in list where entry.left == nil {
        for port in entry.record.service?.ports ?? [] {
          ports[UInt32(port.transport.rawValue) << 16 | UInt32(port.published)] = port
        }
      }
    }
    return ports.values
  }

  /// Returns when a container was removed from load balancing; nil if it has not been.
  public func loadBalancerRemovalTime(of container: ContainerID) -> Instant? {
    for list in entries.values {
      for entry in list where entry.record.container == container { return earliest(entry.disabled, entry.left) }
    }
    return nil
  }

  /// Returns whether a container or service name resolves, or recently resolved, to this address.
  public func resolvesOrRecentlyResolved(to address: IPv4Address, forName name: String) -> Bool {
    let name = name.lowercased().hasPrefix("tasks.") ? String(name.lowercased().dropFirst(6)) : name.lowercased()
    return entries.values.joined().contains { entry in
      let service = entry.record.service
      guard entry.record.address == address || service?.virtualAddress == address else { return false }
      return (entry.record.names + (service?.names ?? [])).contains { name.hasPrefix($0.lowercased()) }
    }
  }

  public init() {}

  /// Applies an endpoint event from a node's engine.
  public mutating func apply(_ event: EndpointRecordChange, of owner: HostID, at now: Instant) {
    revision += 1
    lastChange = now
    switch event {
    case .joined(let record):
      markEndpointLeft(on: record.network, container: record.container, of: owner, at: now)
      entries[record.network, default: []].append(Entry(owner: owner, record: record, joined: now))
    case .disabled(let container):
      for network in entries.keys {
        updateEntries(on: network, container: container, of: owner) { if $0.disabled == nil { $0.disabled = now } }
      }
    case .left(let container, let network):
      for network in network.map({ [$0] }) ?? entries.keys {
        markEndpointLeft(on: network, container: container, of: owner, at: now)
      }
    }
  }

  /// Marks all endpoints of a node that has restarted as having left.
  public mutating func markAllEndpointsLeft(of owner: HostID, at now: Instant) {
    revision += 1
    lastChange = now
    for network in entries.keys {
      entries.update(network) { list in
        for index in list.indices where list[index].owner == owner && list[index].left == nil {
          list[index].left = now
        }
      }
    }
  }

  private mutating func markEndpointLeft(
    on network: EngineNetworkID, container: ContainerID, of owner: HostID, at now: Instant
  ) {
    updateEntries(on: network, container: container, of: owner) { if $0.left == nil { $0.left = now } }
    entries.update(network) { list in
      list.removeAll { $0.left.map { now - $0 > EndpointTable.retention } ?? false }
    }
    if entries[network]?.isEmpty ?? false { entries[network] = nil }
  }

  private mutating func updateEntries(
    on network: EngineNetworkID, container: ContainerID, of owner: HostID, _ body: (inout Entry) -> Void
  ) {
    entries.update(network) { list in
      for index in list.indices where list[index].owner == owner && list[index].record.container == container {
        body(&list[index])
      }
    }
  }
}
