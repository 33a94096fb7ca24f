import SimBase

/// A transport protocol.
public enum PortProtocol: UInt8, Sendable, Comparable {
  case tcp = 0
  case udp = 1
  case sctp = 2

  /// The protocol's name in the Engine API.
  public var apiName: String {
    switch self {
    case .tcp: "tcp"
    case .udp: "udp"
    case .sctp: "sctp"
    }
  }

  /// Orders protocols as TCP, UDP, SCTP.
  public static func < (a: PortProtocol, b: PortProtocol) -> Bool { a.rawValue < b.rawValue }
}

/// Whether a port is published through the routing mesh or directly on the task's node.
public enum PublishMode: UInt8, Sendable {
  /// The port is published on every node, through the routing mesh.
  case ingress = 0
  /// The port is published only on the node that runs the task.
  case host = 1

  /// The publish mode's name in the Engine API.
  public var apiName: String { self == .host ? "host" : "ingress" }
}

/// A port of a service.
public struct PortConfig: Sendable, Equatable, Archivable {
  /// The port's optional name.
  public var name = ""
  public var `protocol` = PortProtocol.tcp
  /// The port inside the container.
  public var targetPort: UInt32 = 0
  /// The externally visible port; 0 leaves the choice to the allocator (ingress) or the node (host).
  public var publishedPort: UInt32 = 0
  public var mode = PublishMode.ingress

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&name)
    a.field(&`protocol`)
    a.field(&targetPort)
    a.field(&publishedPort)
    a.field(&mode)
  }
}

/// How a service's name resolves.
public enum EndpointMode: UInt8, Sendable {
  /// The name resolves to a virtual IP.
  case vip = 0
  /// The name resolves to the tasks' addresses (DNS round-robin).
  case dnsrr = 1

  /// The endpoint mode's name in the Engine API.
  public var apiName: String { self == .dnsrr ? "dnsrr" : "vip" }
}

/// The user's specification of a service's name resolution and published ports.
public struct EndpointSpec: Sendable, Equatable, Archivable {
  public var mode = EndpointMode.vip
  public var ports: [PortConfig] = []

  /// Creates a spec with a virtual IP and no ports.
  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&mode)
    a.field(&ports)
  }
}

/// A service's address on a network.
public struct VirtualIP: Sendable, Equatable, Archivable {
  public var network = NetworkID(raw: 0)
  /// The address in CIDR notation, such as `10.0.1.2/24`.
  public var addr = ""

  public init() {}
  public init(network: NetworkID, addr: String) {
    self.network = network
    self.addr = addr
  }

  public mutating func archive(_ a: inout Archive) {
    a.field(&network)
    a.field(&addr)
  }
}

/// A service's allocated ports and virtual IPs.
public struct ServiceEndpoint: Sendable, Equatable, Archivable {
  /// The spec that this endpoint was allocated for; nil if the service has none.
  public var spec: EndpointSpec?
  /// The ports, with their allocated numbers.
  public var ports: [PortConfig] = []
  public var virtualIPs: [VirtualIP] = []

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&spec)
    a.field(&ports)
    a.field(&virtualIPs)
  }
}
