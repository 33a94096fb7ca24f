import SimBase
import SimSockets

/// What nodes of a swarm tell each other of a container's place on one of its networks: names, and the service that the
/// container belongs to. Names, virtual addresses and the routing mesh are made of these alone.
///
/// Source: moby/moby `daemon/libnetwork/agent.proto` (`EndpointRecord`).
public struct EndpointRecord: Sendable, Equatable {
  /// The network.
  public var network: EngineNetworkID
  /// The container.
  public var container: ContainerID
  /// Its address there.
  public var address: IPv4Address
  /// The names of the container itself, the one that its address leads back to first.
  public var names: [String]
  /// The service whose task it is; nil for a plain container.
  public var service: ServiceRecord?

  /// A record.
  public init(
    network: EngineNetworkID, container: ContainerID, address: IPv4Address, names: [String],
    service: ServiceRecord? = nil
  ) {
    self.network = network
    self.container = container
    self.address = address
    self.names = names
    self.service = service
  }
}

/// A service as the records of its tasks tell of it, on one network.
public struct ServiceRecord: Sendable, Equatable {
  /// Its ID.
  public var id: String
  /// Its names on the network: its own, then its aliases.
  public var names: [String]
  /// Its virtual address there; nil where its name leads to the tasks themselves.
  public var virtualAddress: IPv4Address?
  /// Its ports on the routing mesh, on that network alone.
  public var ports: [MeshPort]

  /// A service.
  public init(id: String, names: [String], virtualAddress: IPv4Address?, ports: [MeshPort] = []) {
    self.id = id
    self.names = names
    self.virtualAddress = virtualAddress
    self.ports = ports
  }
}

/// A port that every node of a swarm has open for a service.
public struct MeshPort: Sendable, Hashable {
  /// The nodes' port.
  public var published: UInt16
  /// The containers' port.
  public var target: UInt16
  /// Its protocol.
  public var transport: Transport

  /// A port.
  public init(published: UInt16, target: UInt16, transport: Transport) {
    self.published = published
    self.target = target
    self.transport = transport
  }
}

/// What changes in the records of one engine's containers.
public enum EndpointNews: Sendable, Equatable {
  /// A container is there for others.
  case joined(EndpointRecord)
  /// A task is to get nothing new: its names are gone, what runs goes on.
  case disabled(ContainerID)
  /// A container has left a network, or with nil all of them.
  case left(ContainerID, EngineNetworkID?)
}

/// When containers are known to others.
extension Engine {
  /// Whether there is news that has yet to be told.
  public var hasEndpointNews: Bool { !memory.endpointNews.isEmpty }

  /// Takes out the news, oldest first.
  public mutating func drainEndpointNews() -> [EndpointNews] {
    defer { memory.endpointNews = [] }
    return memory.endpointNews
  }

  /// A task's container is ready: it joins its service's rotation, and its names are told.
  ///
  /// - Parameter services: the service as it is known on each of the swarm's networks.
  public mutating func enable(_ id: ContainerID, as services: Table<EngineNetworkID, ServiceRecord>) {
    guard let number = disk.numbers[id] else { return }
    for endpoint in disk.containers[existing: number].endpoints {
      guard let service = services[endpoint.network] else { continue }
      declare(service.ports, of: number)
      announce(endpoint, of: number, service)
    }
  }

  /// A task's container is to end: it leaves the rotation, and nobody finds it by name any more.
  public mutating func disable(_ id: ContainerID) { tell(.disabled(id)) }

  /// A plain container on a network of the swarm is there for others as soon as it is on it.
  mutating func announceIfPlain(_ endpoint: Endpoint, of number: ContainerNumber) {
    if disk.containers[existing: number].task == nil { announce(endpoint, of: number, nil) }
  }

  private mutating func announce(_ endpoint: Endpoint, of number: ContainerNumber, _ service: ServiceRecord?) {
    guard endpoint.isUp, let address = endpoint.address, let record = disk.networks[endpoint.network],
      record.hasSwarmAddresses
    else { return }
    let container = disk.containers[existing: number]
    let names = container.names(on: endpoint)
    tell(
      .joined(
        EndpointRecord(
          network: record.id, container: container.id, address: address, names: names, service: service)))
  }

  /// Nobody carries news between engines that stand alone.
  mutating func tell(_ news: EndpointNews) { if config.reachesLab { memory.endpointNews.append(news) } }
}

extension Container {
  /// Its own names on a network: as it is called, aliases, the beginning of its ID, its host name.
  ///
  /// Source: moby/moby `daemon/container_operations.go` (`buildEndpointDNSNames`).
  public func names(on endpoint: Endpoint) -> [String] {
    var names: [String] = []
    for candidate in [name] + (endpoint.settings?.value.aliases ?? []) + [id.short, hostname]
    where !candidate.isEmpty && !names.contains(candidate) {
      names.append(candidate)
    }
    return names
  }
}
