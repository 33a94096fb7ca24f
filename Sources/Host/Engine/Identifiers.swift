import SimBase

/// The phantom type that distinguishes container IDs.
public enum ContainerIDTag {}
/// The phantom type that distinguishes exec IDs.
public enum ExecIDTag {}
/// The phantom type that distinguishes image IDs.
public enum ImageIDTag {}
/// The phantom type that distinguishes endpoint IDs.
public enum EndpointIDTag {}
/// The phantom type that distinguishes network IDs.
public enum NetworkIDTag {}

/// A container ID: 64 hexadecimal digits.
public typealias ContainerID = HexID<ContainerIDTag>
public typealias ExecID = HexID<ExecIDTag>
/// An image ID: the digest of the image's config, without `sha256:`.
public typealias ImageID = HexID<ImageIDTag>
/// The ID of a container's network endpoint.
public typealias EndpointID = HexID<EndpointIDTag>

/// A network ID: 64 hexadecimal digits for a local network, or 25 characters for a swarm network.
public enum EngineNetworkID: Hashable, Comparable, Sendable {
  /// A network that is local to this engine.
  case local(HexID<NetworkIDTag>)
  /// A swarm-scoped network.
  case swarm(ID<NetworkIDTag>)

  /// Parses a network ID of either form.
  public init?(_ text: String) {
    if let id = HexID<NetworkIDTag>(text) {
      self = .local(id)
    } else if let id = ID<NetworkIDTag>(text) {
      self = .swarm(id)
    } else {
      return nil
    }
  }

  /// Orders local networks before swarm networks, and each kind by ID.
  public static func < (a: EngineNetworkID, b: EngineNetworkID) -> Bool {
    switch (a, b) {
    case (.local(let x), .local(let y)): x < y
    case (.swarm(let x), .swarm(let y)): x < y
    case (.local, .swarm): true
    case (.swarm, .local): false
    }
  }
}

extension EngineNetworkID: CustomStringConvertible {
  public var description: String {
    switch self {
    case .local(let id): id.description
    case .swarm(let id): id.description
    }
  }
}

extension EngineNetworkID: Archivable {
  public init() { self = .local(HexID()) }
  /// Encodes or decodes the ID. The format is an optional swarm network ID; if that is absent, a local network ID
  /// follows.
  public mutating func archive(_ a: inout Archive) {
    var swarm: ID<NetworkIDTag>?
    var local = HexID<NetworkIDTag>()
    switch self {
    case .local(let id): local = id
    case .swarm(let id): swarm = id
    }
    a.field(&swarm)
    if swarm == nil { a.field(&local) }
    self = swarm.map { .swarm($0) } ?? .local(local)
  }
}

/// A reference to a container: either text that a user typed, or an exact ID.
public enum ContainerReference: Hashable, Sendable, ExpressibleByStringLiteral, CustomStringConvertible {
  /// A container name, ID or ID prefix.
  case typed(String)
  case id(ContainerID)

  public init(stringLiteral value: String) { self = .typed(value) }

  /// The reference as error messages show it.
  public var description: String {
    switch self {
    case .typed(let text): text
    case .id(let id): id.description
    }
  }
}

/// A container's sequence number in creation order, which the engine uses as a compact internal key.
struct ContainerNumber: Hashable, Comparable, Sendable {
  var raw: Int

  static func < (a: ContainerNumber, b: ContainerNumber) -> Bool { a.raw < b.raw }
}
