import SimBase
import SimSockets

/// The record that swarm nodes gossip about a container's endpoint: its address, DNS names and service. DNS, virtual
/// IPs and the routing mesh are built from these records alone.
///
/// Source: moby/moby `daemon/libnetwork/agent.proto` (`EndpointRecord`).
public struct EndpointRecord: Sendable, Equatable {
  public var network: EngineNetworkID
  public var container: ContainerID
  /// The container's address on the network.
  public var address: IPv4Address
  /// The container's DNS names. Reverse lookups return the first.
  public var names: [String]
  /// The service that the container is a task of; nil for a standalone container.
  public var service: GossipedServiceRecord?

  public init(
    network: EngineNetworkID, container: ContainerID, address: IPv4Address, names: [String],
    service: GossipedServiceRecord? = nil
  ) {
    self.network = network
    self.container = container
    self.address = address
    self.names = names
    self.service = service
  }
}

/// A swarm service's ID, DNS names, virtual IP and ports on one network. Each of the service's tasks includes this in
/// the endpoint record that nodes gossip.
public struct GossipedServiceRecord: Sendable, Equatable {
  public var id: String
  /// The service's DNS names on the network: its name, then its aliases.
  public var names: [String]
  /// The service's virtual IP on the network; nil in DNS round-robin mode.
  public var virtualAddress: IPv4Address?
  /// The ports that the service publishes on the routing mesh. Set only in the service's record for the ingress
  /// network.
  public var ports: [RoutingMeshPort]

  public init(id: String, names: [String], virtualAddress: IPv4Address?, ports: [RoutingMeshPort] = []) {
    self.id = id
    self.names = names
    self.virtualAddress = virtualAddress
    self.ports = ports
  }
}

/// A service port that the routing mesh publishes on every node.
public struct RoutingMeshPort: Sendable, Hashable {
  /// The port that is published on every node.
  public var published: UInt16
  /// The container port to which the published port forwards.
  public var target: UInt16
  public var transport: TransportProtocol

  public init(published: UInt16, target: UInt16, transport: TransportProtocol) {
    self.published = published
    self.target = target
    self.transport = transport
  }
}

/// A change to the gossiped endpoint record of a container on this engine.
public enum EndpointRecordChange: Sendable, Equatable {
  /// A container became reachable on a network.
  case joined(EndpointRecord)
  /// A task was removed from DNS and load balancing. Its open connections continue.
  case disabled(ContainerID)
  /// A container left the given network. If the network ID is nil, it left all of its networks.
  case left(ContainerID, EngineNetworkID?)
}

/// Announces containers' network endpoints to the other nodes of the swarm.
extension Engine {
  /// Removes and returns the pending endpoint events, oldest first.
  public mutating func drainEndpointEvents() -> [EndpointRecordChange] {
    defer { queues.endpointEvents = [] }
    return queues.endpointEvents
  }

  /// Adds a ready task's container to its service's load balancer and announces its DNS names.
  ///
  /// - Parameter services: the service's record on each swarm network.
  public mutating func activateServiceBinding(
    _ id: ContainerID, as services: SortedMap<EngineNetworkID, GossipedServiceRecord>
  ) {
    guard let number = disk.numbers[id] else { return }
    for endpoint in disk.containers[existing: number].endpoints {
      guard let service = services[endpoint.network] else { continue }
      bindFallbackServerToTargetPorts(service.ports, of: number)
      announceEndpoint(endpoint, of: number, service: service)
    }
  }

  /// Removes a stopping task's container from load balancing and DNS.
  public mutating func deactivateServiceBinding(_ id: ContainerID) { queueEndpointEvent(.disabled(id)) }

  /// Announces a standalone container's endpoint, which needs no readiness check. Does nothing for a task.
  mutating func announceEndpointIfStandalone(_ endpoint: ContainerEndpoint, of containerNumber: ContainerNumber) {
    if disk.containers[existing: containerNumber].task == nil {
      announceEndpoint(endpoint, of: containerNumber, service: nil)
    }
  }

  private mutating func announceEndpoint(
    _ endpoint: ContainerEndpoint, of containerNumber: ContainerNumber, service: GossipedServiceRecord?
  ) {
    guard endpoint.isUp, let address = endpoint.address, let record = disk.networks[endpoint.network],
      record.hasSwarmAddresses
    else { return }
    let container = disk.containers[existing: containerNumber]
    let names = container.dnsNames(on: endpoint)
    queueEndpointEvent(
      .joined(
        EndpointRecord(
          network: record.id, container: container.id, address: address, names: names, service: service)))
  }

  /// Queues an endpoint change to be gossiped to other nodes. If the engine is not part of a lab, there are no other
  /// nodes and the change is discarded.
  mutating func queueEndpointEvent(_ event: EndpointRecordChange) {
    if config.isConnectedToLab { queues.endpointEvents.append(event) }
  }
}

extension Container {
  /// Returns the container's DNS names on an endpoint: its name, aliases, short ID and host name.
  ///
  /// Source: moby/moby `daemon/container_operations.go` (`buildEndpointDNSNames`).
  public func dnsNames(on endpoint: ContainerEndpoint) -> [String] {
    var names: [String] = []
    for candidate in [name] + (endpoint.settings?.value.aliases ?? []) + [id.short, hostname]
    where !candidate.isEmpty && !names.contains(candidate) {
      names.append(candidate)
    }
    return names
  }
}
