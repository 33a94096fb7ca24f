import Engine
import SimBase
import SimKernel
import SimSockets

/// One node's view of a swarm network, from which the node answers DNS queries and load-balances connections.
///
/// Source: moby/moby `daemon/libnetwork/network.go` (`ResolveName`), `daemon/libnetwork/service_common.go`,
/// `daemon/libnetwork/service_linux.go`; measured on a real 28.5.2 swarm.
public struct NodeViewOfSwarmNetwork: Sendable {
  /// A container's endpoint as this node knows it from gossip.
  public struct GossipedEndpoint: Sendable, Equatable {
    /// The node that the container is on.
    public let owner: HostID
    public let record: EndpointRecord
    /// Whether the endpoint has been removed from DNS and load balancing.
    public let isDisabled: Bool
  }

  /// The known endpoints, in the node's load-balancing order.
  public private(set) var endpoints: [GossipedEndpoint] = []

  public init() {}

  /// Creates node `observer`'s view of a network. The view contains the endpoints that the node has learned of through
  /// gossip by the time `now`.
  public init(
    of network: EngineNetworkID, from observer: HostID, table: EndpointTable, gossip: GossipModel, at now: Instant
  ) {
    let entries = table.entries[network] ?? []
    // A node that joined without a bulk sync knows only the endpoints that joined after it.
    let arrival = gossip.withoutBulk[observer].flatMap { since in
      entries.first { $0.owner == observer && $0.left ?? now >= since }.flatMap { $0.joined > since ? $0.joined : nil }
    }
    // Routing mesh endpoints are always known, because the node joined the ingress network with the swarm.
    for entry in entries where entry.joined >= arrival ?? .zero || entry.record.service?.ports.isEmpty == false {
      // Each change propagates independently, with its own delay.
      let salt = entry.record.container.leadingNumber
      func hasReceivedChange(madeAt change: Instant?, delaySeedOffset number: UInt64) -> Bool {
        guard let change else { return false }
        return gossip.timeSyncedUpTo(onNode: observer, forRecordsOf: entry.owner, delaySeed: salt &+ number, at: now)
          .map {
            change <= $0
          }
          ?? false
      }
      if !hasReceivedChange(madeAt: entry.joined, delaySeedOffset: 0)
        || hasReceivedChange(madeAt: entry.left, delaySeedOffset: 1)
      {
        continue
      }
      endpoints.append(
        GossipedEndpoint(
          owner: entry.owner, record: entry.record,
          isDisabled: hasReceivedChange(madeAt: entry.disabled, delaySeedOffset: 2)
        ))
    }
    // A real node orders endpoints as it learns of them, its own first, and sends the first connection to the last.
    // Gossip order is unpredictable, so this approximates it by the distance between node indexes.
    func hostIndexDistance(to endpoint: GossipedEndpoint) -> Int { abs(endpoint.owner.index - observer.index) }
    endpoints.sort { a, b in
      (hostIndexDistance(to: a), a.owner, a.record.address) > (hostIndexDistance(to: b), b.owner, b.record.address)
    }
  }

  /// Creates the view of a local network, which is always up to date.
  public init(_ records: [EndpointRecord], on host: HostID) {
    endpoints = records.map { GossipedEndpoint(owner: host, record: $0, isDisabled: false) }
  }

  // MARK: DNS

  /// Returns the addresses that a name resolves to, in no particular order; nil if the name is unknown.
  public func addresses(of name: String) -> [IPv4Address]? {
    let name = name.lowercased()
    let isForTasks = name.hasPrefix("tasks.")
    let service = isForTasks ? String(name.dropFirst(6)) : name
    let tasks = endpoints.filter { $0.record.service?.hasName(service) ?? false }
    // A service's name resolves as long as any task exists, even one that is stopping. Services may share an alias.
    var virtualAddresses: [IPv4Address] = []
    for task in tasks where !isForTasks {
      guard let address = task.record.service?.virtualAddress, !virtualAddresses.contains(address) else { continue }
      virtualAddresses.append(address)
    }
    if !virtualAddresses.isEmpty { return virtualAddresses }
    var found = tasks.filter { !$0.isDisabled }.map(\.record.address)
    if found.isEmpty && !isForTasks {
      found = endpoints.filter { !$0.isDisabled && $0.record.hasName(name) }.map(\.record.address)
    }
    return found.isEmpty ? nil : found
  }

  /// Returns the reverse DNS name of an address; nil for a virtual IP or an unknown address.
  public func reverseDNSName(of address: IPv4Address) -> String? {
    endpoints.first { $0.record.address == address && !$0.isDisabled }?.record.names.first
  }

  // MARK: Load balancing

  /// Returns the known endpoint that has this address, if any.
  public func endpoint(at address: IPv4Address) -> GossipedEndpoint? {
    endpoints.first { $0.record.address == address }
  }

  /// Returns the tasks to which a service's virtual IP load-balances; nil if the virtual IP is unknown.
  public func serviceBackends(forVirtualIP address: IPv4Address) -> ServiceBackends? {
    let tasks = endpoints.filter { $0.record.service?.virtualAddress == address }
    return tasks.first?.record.service.map { ServiceBackends(service: $0.id, endpoints: tasks) }
  }

  /// Returns the tasks and target port behind a routing mesh port; nil if no service publishes the port.
  public func routingMeshBackends(forPublishedPort port: UInt16, over transport: TransportProtocol) -> (
    rotation: ServiceBackends, port: UInt16
  )? {
    func matchingMeshPort(of endpoint: GossipedEndpoint) -> RoutingMeshPort? {
      endpoint.record.service?.ports.first { $0.published == port && $0.transport == transport }
    }
    guard let first = endpoints.first(where: { matchingMeshPort(of: $0) != nil }), let service = first.record.service
    else {
      return nil
    }
    let tasks = endpoints.filter { $0.record.service?.id == service.id && matchingMeshPort(of: $0) != nil }
    return (ServiceBackends(service: service.id, endpoints: tasks), matchingMeshPort(of: first)?.target ?? port)
  }

  /// The distinct routing mesh ports that services publish, sorted.
  public var meshPorts: [RoutingMeshPort] {
    var ports = SortedMap<UInt32, RoutingMeshPort>()
    for endpoint in endpoints where !endpoint.isDisabled {
      for port in endpoint.record.service?.ports ?? [] {
        ports[UInt32(port.transport.rawValue) << 16 | UInt32(port.published)] = port
      }
    }
    return ports.values
  }
}

extension GossipedServiceRecord {
  fileprivate func hasName(_ name: String) -> Bool { names.contains { $0.lowercased() == name } }
}

extension EndpointRecord {
  fileprivate func hasName(_ name: String) -> Bool { names.contains { $0.lowercased() == name } }
}
