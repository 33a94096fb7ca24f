import SimBase

/// The IP address management (IPAM) settings of one subnet, as requested or as allocated.
public struct IPAMConfig: Sendable, Equatable, Archivable {
  /// The subnet in CIDR notation, such as `10.0.1.0/24`. It is empty in a request that lets the allocator choose.
  public var subnet = ""
  /// The part of the subnet from which addresses are allocated, as a CIDR.
  public var range = ""
  /// The gateway's address.
  public var gateway = ""
  /// Named addresses that must not be allocated (`--aux-address`).
  public var reserved = Labels()

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&subnet)
    a.field(&range)
    a.field(&gateway)
    a.field(&reserved)
  }
}

/// The name and options of a driver, such as a network, volume, log or secret driver.
public struct DriverSpec: Sendable, Equatable, Archivable {
  public var name = ""
  /// The driver's options; nil if none were given.
  public var options: Labels?

  public init() {}
  public init(name: String, options: Labels? = nil) {
    self.name = name
    self.options = options
  }

  public mutating func archive(_ a: inout Archive) {
    a.field(&name)
    a.archiveOptional(&options, blank: Labels()) { $0.field(&$1) }
  }
}

/// A network's IP address management (IPAM) driver and subnets.
public struct IPAMOptions: Sendable, Equatable, Archivable {
  /// The IPAM driver; an empty name means `default`.
  public var driver = DriverSpec()
  /// The network's subnets.
  public var configs: [IPAMConfig] = []

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&driver)
    a.field(&configs)
  }
}

/// The user's specification of a network.
public struct NetworkSpec: Sendable, Equatable, Archivable {
  /// Name and labels.
  public var annotations = Annotations()
  /// The driver; nil means overlay.
  public var driver: DriverSpec?
  /// Whether IPv6 is on.
  public var ipv6Enabled = false
  /// Whether the network has no external connectivity.
  public var isInternal = false
  /// The IP address management (IPAM) settings; nil means the defaults.
  public var ipam: IPAMOptions?
  /// Whether standalone containers may attach to the network.
  public var isAttachable = false
  /// Whether this is the routing mesh's network.
  public var isIngress = false
  /// The network to copy the configuration from.
  public var configFrom = ""

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&annotations)
    a.field(&driver)
    a.field(&ipv6Enabled)
    a.field(&isInternal)
    a.field(&ipam)
    a.field(&isAttachable)
    a.field(&isIngress)
    a.field(&configFrom)
  }
}

/// A swarm network. Source: moby/swarmkit `api/objects.proto` (`Network`).
public struct Network: StoreObject {
  public var id = NetworkID(raw: 0)
  public var meta = ObjectMeta()
  public var spec = NetworkSpec()
  /// The driver in use and its state (VXLAN ids); nil until allocated.
  public var driverState: DriverSpec?
  /// The subnets in use; nil until allocated.
  public var ipam: IPAMOptions?

  public init() {}

  /// The label of the predefined networks, which the swarm creates itself and hides from lists.
  public static let predefinedLabel = "com.docker.swarm.predefined"

  /// The network drivers whose networks are local to each node. The swarm allocates no subnets or addresses for them.
  public static let nodeLocalDrivers: [String] = ["bridge", "host", "ipvlan", "macvlan"]

  /// Whether the network is local to each node, and so gets no addresses from the swarm.
  public var isNodeLocal: Bool { Network.nodeLocalDrivers.contains(spec.driver?.name ?? "overlay") }
  /// Whether this is a predefined network, which the swarm created itself.
  public var isPredefined: Bool { spec.annotations.labels.contains(Network.predefinedLabel) }

  public mutating func archive(_ a: inout Archive) {
    a.field(&id)
    a.field(&meta)
    a.field(&spec)
    a.field(&driverState)
    a.field(&ipam)
  }
}

/// A task's or node's attachment to a network: a copy of the network and the allocated addresses.
public struct NetworkAttachment: Sendable, Equatable, Archivable {
  /// The network, as it was when the attachment was allocated.
  public var network = Shared(Network())
  /// Addresses as CIDRs; empty until allocated.
  public var addresses: [String] = []
  /// The DNS names that resolve to the task on this network, in addition to the service's name.
  public var aliases: [String] = []
  /// The driver's options for this endpoint.
  public var driverOptions = Labels()

  public init() {}
  public init(network: Shared<Network>, addresses: [String] = [], aliases: [String] = []) {
    self.network = network
    self.addresses = addresses
    self.aliases = aliases
  }

  public mutating func archive(_ a: inout Archive) {
    a.field(&network)
    a.field(&addresses)
    a.field(&aliases)
    a.field(&driverOptions)
  }
}
