import Engine
import SimBase
import SimKernel
import SimSockets

/// One node's picture of one of the swarm's networks: what it answers to questions for names, and to whom it deals out
/// connections.
///
/// Source: moby/moby `daemon/libnetwork/network.go` (`ResolveName`), `daemon/libnetwork/service_common.go`,
/// `daemon/libnetwork/service_linux.go`; measured on a real 28.5.2 swarm.
public struct NetworkView: Sendable {
  /// A container's place, as the node has heard of it.
  public struct Place: Sendable, Equatable {
    /// The node that the container is on.
    public let owner: HostID
    /// The record.
    public let record: EndpointRecord
    /// Whether it gets nothing new, and has no names any more.
    public let isDisabled: Bool
  }

  /// Who is there, in the order in which the node deals out connections.
  public private(set) var places: [Place] = []

  /// An empty picture.
  public init() {}

  /// What a node knows of a network.
  public init(
    of network: EngineNetworkID, from observer: HostID, _ table: EndpointTable, _ gossip: Gossip, at now: Instant
  ) {
    let entries = table.entries[network] ?? []
    // A node that has joined without the network's table knows only who came after it.
    let arrival = gossip.withoutBulk[observer].flatMap { since in
      entries.first { $0.owner == observer && $0.left ?? now >= since }.flatMap { $0.joined > since ? $0.joined : nil }
    }
    // On the routing mesh it has been since it joined the swarm.
    for entry in entries where entry.joined >= arrival ?? .zero || entry.record.service?.ports.isEmpty == false {
      // Each change travels by itself: what has been heard of one says nothing of the next.
      let salt = entry.record.container.leadingNumber
      func hasHeard(of change: Instant?, _ number: UInt64) -> Bool {
        guard let change else { return false }
        return gossip.horizon(of: observer, on: entry.owner, salt: salt &+ number, at: now).map { change <= $0 }
          ?? false
      }
      if !hasHeard(of: entry.joined, 0) || hasHeard(of: entry.left, 1) { continue }
      places.append(Place(owner: entry.owner, record: entry.record, isDisabled: hasHeard(of: entry.disabled, 2)))
    }
    // A real node's order is that in which it has heard of them, its own first, and the last has the first turn. Nobody can
    // foresee how news travels, so here it travels from neighbour to neighbour.
    func distance(_ place: Place) -> Int { abs(place.owner.index - observer.index) }
    places.sort { a, b in
      (distance(a), a.owner, a.record.address) > (distance(b), b.owner, b.record.address)
    }
  }

  /// One of a machine's own networks, which it knows as it is.
  public init(_ records: [EndpointRecord], on host: HostID) {
    places = records.map { Place(owner: host, record: $0, isDisabled: false) }
  }

  // MARK: Names

  /// The addresses that a name stands for here, in no order of their own; nil where nobody has the name.
  public func addresses(of name: String) -> [IPv4Address]? {
    let name = name.lowercased()
    let isForTasks = name.hasPrefix("tasks.")
    let service = isForTasks ? String(name.dropFirst(6)) : name
    let tasks = places.filter { $0.record.service?.isCalled(service) ?? false }
    if !isForTasks, let address = tasks.lazy.compactMap({ $0.record.service?.virtualAddress }).first {
      // The service's own name lives as long as the last of its tasks, even one that is about to end.
      return [address]
    }
    var found = tasks.filter { !$0.isDisabled }.map(\.record.address)
    if found.isEmpty && !isForTasks {
      found = places.filter { !$0.isDisabled && $0.record.isCalled(name) }.map(\.record.address)
    }
    return found.isEmpty ? nil : found
  }

  /// The name that an address leads back to; nil for virtual addresses and for those of nobody.
  public func name(of address: IPv4Address) -> String? {
    places.first { $0.record.address == address && !$0.isDisabled }?.record.names.first
  }

  // MARK: Who gets a connection

  /// The container that has an address; nil if nobody is known to have it.
  public func place(at address: IPv4Address) -> Place? { places.first { $0.record.address == address } }

  /// The tasks behind a virtual address; nil if it is none that is known.
  public func tasks(behind address: IPv4Address) -> Rotation? {
    let tasks = places.filter { $0.record.service?.virtualAddress == address }
    return tasks.first?.record.service.map { Rotation(service: $0.id, places: tasks) }
  }

  /// The tasks behind a port of the routing mesh, and their own port; nil if nobody has published it.
  public func tasks(behind port: UInt16, over transport: Transport) -> (rotation: Rotation, port: UInt16)? {
    func mesh(_ place: Place) -> MeshPort? {
      place.record.service?.ports.first { $0.published == port && $0.transport == transport }
    }
    guard let first = places.first(where: { mesh($0) != nil }), let service = first.record.service else { return nil }
    let tasks = places.filter { $0.record.service?.id == service.id && mesh($0) != nil }
    return (Rotation(service: service.id, places: tasks), mesh(first)?.target ?? port)
  }

  /// The ports that are open for services, each once, in order.
  public var meshPorts: [MeshPort] {
    var ports = Table<UInt32, MeshPort>()
    for place in places where !place.isDisabled {
      for port in place.record.service?.ports ?? [] {
        ports[UInt32(port.transport.rawValue) << 16 | UInt32(port.published)] = port
      }
    }
    return ports.values
  }
}

extension ServiceRecord {
  fileprivate func isCalled(_ name: String) -> Bool { names.contains { $0.lowercased() == name } }
}

extension EndpointRecord {
  fileprivate func isCalled(_ name: String) -> Bool { names.contains { $0.lowercased() == name } }
}
