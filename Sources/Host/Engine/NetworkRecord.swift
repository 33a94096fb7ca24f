import Addresses
import SimBase

/// A block of addresses of a network, as asked for and as inspect shows it.
public struct SubnetConfig: Equatable, Sendable {
  /// The block: `172.19.0.0/16`.
  public var subnet = ""
  /// The part of it that is handed out freely; empty for all.
  public var range = ""
  /// The gateway's address; empty for the first free one.
  public var gateway = ""
  /// Addresses set aside, by name.
  public var auxiliary: Table<String, String> = [:]

  /// Nothing asked.
  public init() {}

  /// A block with a gateway.
  public init(subnet: String, gateway: String = "", range: String = "") {
    self.subnet = subnet
    self.gateway = gateway
    self.range = range
  }
}

extension SubnetConfig: Archivable {
  /// All fields.
  public mutating func archive(_ a: inout Archive) {
    a.field(&subnet)
    a.field(&range)
    a.field(&gateway)
    a.field(&auxiliary)
  }
}

/// A network as one engine knows it: its own, or one of the swarm's that a task brought here.
public struct NetworkRecord: Equatable, Sendable {
  /// Its ID.
  public var id: EngineNetworkID
  /// Its name.
  public var name: String
  /// When it was made.
  public var created: Instant
  /// `bridge`, `host`, `null`, `overlay`, `macvlan`.
  public var driver: String
  /// Whether it has IPv4.
  public var hasIPv4 = true
  /// Whether it has IPv6.
  public var hasIPv6 = false
  /// The address manager's options; nil is JSON's null.
  public var ipamOptions: Table<String, String>?
  /// Its blocks of addresses; empty for networks without.
  public var subnets: [SubnetConfig] = []
  /// The gateway that a block was given because none was asked for.
  var impliedGateway: IPv4Address?
  /// Whether the node's own endpoint, of the routing mesh or of load balancing, was taken off by force.
  public private(set) var lacksSandbox = false
  /// Whether the blocks were asked for, so that containers may ask for addresses in them.
  public var hasOwnSubnet = false
  /// Whether it leads nowhere else.
  public var isInternal = false
  /// Whether plain containers may join a swarm's network.
  public var isAttachable = false
  /// Whether it is the routing mesh's.
  public var isIngress = false
  /// The template that it was made from.
  public var configFrom = ""
  /// Whether it is a template itself.
  public var isConfigOnly = false
  /// The driver's options.
  public var options: Table<String, String> = [:]
  /// Its labels.
  public var labels: Table<String, String> = [:]
  /// Addresses in use, ascending: the gateway's, those set aside, containers'. The swarm hands out its own elsewhere.
  var used = IDSpace(0...UInt32.max)

  /// A network.
  public init(_ id: EngineNetworkID, name: String, driver: String, created: Instant) {
    self.id = id
    self.name = name
    self.driver = driver
    self.created = created
  }

  /// Whether it is the swarm's.
  public var isSwarm: Bool { if case .swarm = id { true } else { false } }
  /// Whether the swarm gives out its addresses: on one of the swarm's that works on a single node each engine does.
  public var hasSwarmAddresses: Bool { isSwarm && driver == "overlay" }

  /// Takes the settings of a template.
  mutating func take(_ template: NetworkRecord) {
    (hasIPv4, hasIPv6) = (template.hasIPv4, template.hasIPv6)
    if let options = template.ipamOptions, !options.isEmpty { ipamOptions = options }
    (subnets, options) = (template.subnets, template.options)
    if !template.labels.isEmpty { labels = template.labels }
  }

  /// Whether it is one of the three that every engine has.
  public var isPredefined: Bool { !isSwarm && NetworkRecord.predefinedNames.contains(name) }
  /// Its IPv4 block.
  public var subnet: IPv4Subnet? { subnets.lazy.compactMap { IPv4Subnet($0.subnet) }.first }
  /// Its gateway's address.
  public var gateway: IPv4Address? {
    subnets.lazy.compactMap { IPv4Address($0.gateway) }.first ?? impliedGateway
  }
  /// Its IPv6 block with its gateway; nil where the engine hands out no such addresses.
  public var block6: (subnet: NetworkPrefix, gateway: NetworkAddress)? {
    guard hasIPv6, !hasSwarmAddresses, let block = subnets.first(where: { $0.subnet.contains(":") }),
      let subnet = NetworkPrefix(block.subnet)
    else { return nil }
    return (subnet, NetworkAddress(block.gateway) ?? subnet.address(at: 1))
  }
  /// The part that is handed out freely.
  var range: IPv4Subnet? { subnets.lazy.compactMap { IPv4Subnet($0.range) }.first ?? subnet }

  static let predefinedNames = ["bridge", "host", "none"]

  /// Takes the node's own endpoint off.
  mutating func loseSandbox() { lacksSandbox = true }

  /// The lowest free address, taken; nil if there is none.
  ///
  /// Source: moby/moby `daemon/libnetwork/internal/addrset/addrset.go`; measured: released addresses come back at once.
  mutating func takeAddress() -> IPv4Address? {
    guard let subnet, let range else { return nil }
    // The network's own address and the broadcast address are nobody's, except where there are no others.
    let edge: UInt32 = subnet.prefixLength < 31 ? 1 : 0
    let (first, last) = (max(range.base.raw, subnet.base.raw + edge), min(range.last.raw, subnet.last.raw - edge))
    guard first <= last, let free = try? used.takeAny(in: first...last, isSerial: false) else { return nil }
    return IPv4Address(raw: free)
  }

  /// Takes this very address; false if it is taken already.
  mutating func take(_ address: IPv4Address) -> Bool { (try? used.take(address.raw)) != nil }

  /// Gives an address back.
  mutating func release(_ address: IPv4Address) { used.release(address.raw) }
}

extension NetworkRecord: Archivable {
  /// A blank one.
  public init() { self.init(EngineNetworkID(), name: "", driver: "", created: .zero) }
  /// All fields.
  public mutating func archive(_ a: inout Archive) {
    a.field(&id)
    a.field(&name)
    a.field(&created)
    a.field(&driver)
    a.field(&hasIPv4)
    a.field(&hasIPv6)
    a.optional(&ipamOptions, [:]) { $0.field(&$1) }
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
    a.list(&addresses, IPv4Address.any) { $0.field(&$1) }
    if a.isReading { for address in addresses { _ = take(address) } }
  }
}

/// Source: moby/moby `libnetwork/drivers/overlay/ov_network.go` (`maxMTU`).
extension NetworkRecord {
  /// The largest packet that its traffic puts on a node's cable.
  public var linkMTU: Int {
    options["com.docker.network.driver.mtu"].flatMap { Int($0) }.flatMap { $0 > 0 ? $0 : nil } ?? 1500
  }

  /// The bytes that VXLAN and IPsec add to a packet.
  public var tunnelOverhead: Int { driver != "overlay" ? 0 : options.contains("encrypted") ? 76 : 50 }
}
