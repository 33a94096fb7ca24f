import Engine
import SimBase
import SimKernel
import SimSockets

/// Every node's records of its containers' places on the swarm's networks, with what has befallen them and when.
///
/// What a node knows of the others' records is this table as it was a little earlier, or much earlier where gossip does
/// not reach it: `NetworkView` is one node's picture of one network. So a healthy swarm pays nothing for the tables that
/// its nodes would otherwise hand each other.
public struct EndpointTable: Sendable {
  /// A record and its history.
  struct Entry: Sendable {
    let owner: HostID
    let record: EndpointRecord
    let joined: Instant
    var disabled: Instant?
    var left: Instant?
  }

  /// By network, in the order in which they joined.
  private(set) var entries = Table<EngineNetworkID, [Entry]>()
  /// Counts changes, so that pictures can be kept for as long as they are true.
  public private(set) var revision: UInt64 = 0
  /// When it last changed.
  private(set) var lastChange = Instant.zero

  /// For how long a record that is gone may still be known to somebody who hears little.
  private static let memory = Duration.minutes(5)

  /// The ports of all services that have a task, in order.
  public var meshPorts: [MeshPort] {
    var ports = Table<UInt32, MeshPort>()
    for list in entries.values {
      for entry in list where entry.left == nil {
        for port in entry.record.service?.ports ?? [] {
          ports[UInt32(port.transport.rawValue) << 16 | UInt32(port.published)] = port
        }
      }
    }
    return ports.values
  }

  /// When a container left its service's rotation; nil if it is in one.
  public func departure(of container: ContainerID) -> Instant? {
    for list in entries.values {
      for entry in list where entry.record.container == container { return earliest(entry.disabled, entry.left) }
    }
    return nil
  }

  /// Whether an address is, or was a short while ago, one to which a name leads: a container's or a service's.
  public func isKnown(_ address: IPv4Address, as name: String) -> Bool {
    let name = name.lowercased().hasPrefix("tasks.") ? String(name.lowercased().dropFirst(6)) : name.lowercased()
    return entries.values.joined().contains { entry in
      let service = entry.record.service
      guard entry.record.address == address || service?.virtualAddress == address else { return false }
      return (entry.record.names + (service?.names ?? [])).contains { name.hasPrefix($0.lowercased()) }
    }
  }

  /// An empty table.
  public init() {}

  /// A node's engine has news of its containers.
  public mutating func take(_ news: EndpointNews, of owner: HostID, at now: Instant) {
    revision += 1
    lastChange = now
    switch news {
    case .joined(let record):
      leave(record.network, record.container, of: owner, at: now)
      entries[record.network, default: []].append(Entry(owner: owner, record: record, joined: now))
    case .disabled(let container):
      for network in entries.keys {
        change(network, container, of: owner) { if $0.disabled == nil { $0.disabled = now } }
      }
    case .left(let container, let network):
      for network in network.map({ [$0] }) ?? entries.keys { leave(network, container, of: owner, at: now) }
    }
  }

  /// A node has started anew: nothing of what it told before is true any more.
  public mutating func forget(_ owner: HostID, at now: Instant) {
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

  private mutating func leave(
    _ network: EngineNetworkID, _ container: ContainerID, of owner: HostID, at now: Instant
  ) {
    change(network, container, of: owner) { if $0.left == nil { $0.left = now } }
    entries.update(network) { list in
      list.removeAll { $0.left.map { now - $0 > EndpointTable.memory } ?? false }
    }
    if entries[network]?.isEmpty ?? false { entries[network] = nil }
  }

  private mutating func change(
    _ network: EngineNetworkID, _ container: ContainerID, of owner: HostID, _ body: (inout Entry) -> Void
  ) {
    entries.update(network) { list in
      for index in list.indices where list[index].owner == owner && list[index].record.container == container {
        body(&list[index])
      }
    }
  }
}
