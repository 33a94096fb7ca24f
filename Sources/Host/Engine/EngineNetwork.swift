import Addresses
import SimBase

/// One entry of a network's IPAM config, as requested and as `docker network inspect` shows it.
public struct SubnetConfig: Equatable, Sendable {
  /// The subnet in CIDR notation, such as `172.19.0.0/16`.
  public var subnet = ""
  /// The range from which addresses are allocated dynamically (`--ip-range`); empty for the whole subnet.
  public var range = ""
  /// The gateway's address; empty for the first free one.
  public var gateway = ""
  /// Reserved addresses (`--aux-address`), by name.
  public var auxiliary: SortedMap<String, String> = [:]

  public init() {}

  public init(subnet: String, gateway: String = "", range: String = "") {
    self.subnet = subnet
    self.gateway = gateway
    self.range = range
  }
}

extension SubnetConfig: Archivable {
  public mutating func archive(_ a: inout Archive) {
    a.field(&subnet)
    a.field(&range)
    a.field(&gateway)
    a.field(&auxiliary)
  }
}

/// A network on one engine: a local network, or a swarm network that a task on this node uses.
public struct EngineNetwork: Equatable, Sendable {
  public var id: EngineNetworkID
  public var name: String
  public var created: Instant
  /// The network driver, such as `bridge`, `host`, `null`, `overlay` or `macvlan`.
  public var driver: String
  public var hasIPv4 = true
  public var hasIPv6 = false
  /// The IPAM driver's options; nil represents JSON null.
  public var ipamOptions: SortedMap<String, String>?
  /// The IPAM config; empty for a network without addresses.
  public var subnets: [SubnetConfig] = []
  /// The gateway that the engine chose because none was requested.
  var impliedGateway: IPv4Address?
  /// Whether a forced disconnect has removed this node's own endpoint from the network. That endpoint belongs to the
  /// ingress or load balancer sandbox.
  public private(set) var lacksSandbox = false
  /// Whether the user specified the subnets, which allows containers to request static addresses.
  public var hasOwnSubnet = false
  /// Whether the network has no external connectivity.
  public var isInternal = false
  /// Whether standalone containers can join this swarm network.
  public var isAttachable = false
  /// Whether this is the routing mesh's network.
  public var isIngress = false
  /// The config-only network that this network's settings were copied from.
  public var configFrom = ""
  /// Whether the network only holds configuration for other networks.
  public var isConfigOnly = false
  /// The driver's options.
  public var options: SortedMap<String, String> = [:]
  public var labels: SortedMap<String, String> = [:]
  /// The gateway, auxiliary and container addresses in use. Addresses that the swarm allocates are not tracked here.
  var used = IntegerAllocator(0...UInt32.max)

  public init(_ id: EngineNetworkID, name: String, driver: String, created: Instant) {
    self.id = id
    self.name = name
    self.driver = driver
    self.created = created
  }

  /// Whether the network has swarm scope.
  public var isSwarm: Bool { if case .swarm = id { true } else { false } }
  /// Whether the swarm allocates this network's IP addresses. False for a swarm network with a node-local driver, where
  /// each engine allocates its own.
  public var hasSwarmAddresses: Bool { isSwarm && driver == "overlay" }

  /// Copies the settings of a config-only network.
  mutating func copySettings(from template: EngineNetwork) {
    hasIPv4 = template.hasIPv4
    hasIPv6 = template.hasIPv6
    if let options = template.ipamOptions, !options.isEmpty { ipamOptions = options }
    subnets = template.subnets
    options = template.options
    if !template.labels.isEmpty { labels = template.labels }
  }

  /// Whether this is the predefined `bridge`, `host` or `none` network.
  public var isPredefined: Bool { !isSwarm && EngineNetwork.predefinedNames.contains(name) }
  /// The network's first IPv4 subnet.
  public var subnet: IPv4Subnet? { subnets.lazy.compactMap { IPv4Subnet($0.subnet) }.first }
  public var gateway: IPv4Address? {
    subnets.lazy.compactMap { IPv4Address($0.gateway) }.first ?? impliedGateway
  }
  /// The IPv6 subnet and gateway; nil if the engine assigns no IPv6 addresses on this network.
  public var ipv6Config: (subnet: DualStackSubnet, gateway: DualStackIPAddress)? {
    guard hasIPv6, !hasSwarmAddresses, let block = subnets.first(where: { $0.subnet.contains(":") }),
      let subnet = DualStackSubnet(block.subnet)
    else { return nil }
    return (subnet, DualStackIPAddress(block.gateway) ?? subnet.address(at: 1))
  }
  /// The range from which addresses are allocated dynamically.
  var range: IPv4Subnet? { subnets.lazy.compactMap { IPv4Subnet($0.range) }.first ?? subnet }

  static let predefinedNames = ["bridge", "host", "none"]

  /// Marks the node's ingress or load balancer endpoint as disconnected.
  mutating func markSandboxDisconnected() { lacksSandbox = true }

  /// Allocates the lowest free address; returns nil if there is none.
  ///
  /// Source: moby/moby `daemon/libnetwork/internal/addrset/addrset.go`; measured: released addresses come back at once.
  mutating func allocateAddress() -> IPv4Address? {
    guard let subnet, let range else { return nil }
    // The network and broadcast addresses are reserved, except in /31 and /32 subnets.
    let edge: UInt32 = subnet.prefixLength < 31 ? 1 : 0
    let first = max(range.base.raw, subnet.base.raw + edge)
    let last = min(range.last.raw, subnet.last.raw - edge)
    guard first <= last, let free = try? used.allocate(in: first...last, afterLastAllocated: false) else { return nil }
    return IPv4Address(raw: free)
  }

  /// Reserves a specific address. Returns false if it is already in use.
  mutating func tryReserveAddress(_ address: IPv4Address) -> Bool { (try? used.reserve(address.raw)) != nil }

  /// Frees an address for reuse.
  mutating func releaseAddress(_ address: IPv4Address) { used.release(address.raw) }
}

extension EngineNetwork: Archivable {
  public init() { self.init(EngineNetworkID(), name: "", driver: "", created: .zero) }
  public mutating func archive(_ a: inout Archive) {
    a.field(&id)
    a.field(&name)
    a.field(&created)
    a.field(&driver)
    a.field(&hasIPv4)
    a.field(&hasIPv6)
    a.archiveOptional(&ipamOptions, blank: [:]) { $0.field(&$1) }
    a.field(&subnets)
    a.field(&impliedGateway)
    a.field(&lacksSandbox)
    a.field(&hasOwnSubnet)
    a.field(&isInternal)
    a.field(&isAttachable)
    a.field(&isIngress)
    a.field(&configFrom)
    a.field(&isConfigOnly)
    a.field(&options)
    a.field(&labels)
    var addresses = used.numbers.map { IPv4Address(raw: $0) }
    a.archiveArray(&addresses, blank: IPv4Address.any) { $0.field(&$1) }
    if a.isReading { for address in addresses { _ = tryReserveAddress(address) } }
  }
}

/// The network's MTU and encapsulation overhead.
///
/// Source: moby/moby `libnetwork/drivers/overlay/ov_network.go` (`maxMTU`).
extension EngineNetwork {
  /// The MTU, in bytes, of the host link beneath this network. It comes from the driver's MTU option and defaults to
  /// 1500.
  public var linkMTU: Int {
    options["com.docker.network.driver.mtu"].flatMap { Int($0) }.flatMap { $0 > 0 ? $0 : nil } ?? 1500
  }

  /// The bytes that VXLAN and IPsec add to a packet.
  public var tunnelOverhead: Int {
    if driver != "overlay" { return 0 }
    return options.contains("encrypted") ? 76 : 50
  }
}
