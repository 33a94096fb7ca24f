import SimBase

/// The settings that a user or the swarm requests for a container's network endpoint.
public struct EndpointSettings: Equatable, Sendable {
  /// DNS names in addition to the container's name.
  public var aliases: [String] = []
  /// The requested IPv4 address. The swarm always specifies one.
  public var address: IPv4Address?
  /// Whether the address was assigned by the swarm rather than requested by the user. A swarm-assigned address lasts
  /// only until the container stops.
  public var isAddressSwarmAssigned = false
  /// The requested MAC address.
  public var macAddress: String?
  /// The `--link` options given for this endpoint.
  public var links: [String] = []
  /// Driver options.
  public var driverOptions: SortedMap<String, String> = [:]
  /// The endpoint's gateway priority. Among a container's endpoints, the one with the highest priority provides the
  /// default route.
  public var gatewayPriority = 0

  /// Whether the request had an `IPAMConfig`, even an empty one.
  public var specifiesAddresses = false
  /// Whether the request had a list of aliases, even an empty one.
  public var specifiesAliases = false
  /// Whether the request had driver options, even an empty map.
  public var specifiesOptions = false
  /// The requested IPv6 address, unparsed.
  public var address6 = ""
  /// The requested link-local addresses, unparsed.
  public var linkLocalAddresses: [String] = []

  public init() {}
}

extension EndpointSettings {
  /// Whether the endpoint has IP address settings for `docker inspect` to show as `IPAMConfig`.
  public var hasAddresses: Bool { address != nil || specifiesAddresses }
}

extension EndpointSettings: Archivable {
  public mutating func archive(_ a: inout Archive) {
    a.field(&aliases)
    a.field(&address)
    a.field(&isAddressSwarmAssigned)
    a.field(&macAddress)
    a.field(&links)
    a.field(&driverOptions)
    a.field(&gatewayPriority)
    a.field(&specifiesAddresses)
    a.field(&specifiesAliases)
    a.field(&specifiesOptions)
    a.field(&address6)
    a.field(&linkLocalAddresses)
  }
}

/// A container's attachment to a network.
public struct ContainerEndpoint: Equatable, Sendable {
  /// The ID of the endpoint's network. It is empty until the requested network name has been resolved.
  public internal(set) var network: EngineNetworkID
  /// The name of a requested network that did not exist yet. It is looked up again when the container starts.
  public internal(set) var pendingNetworkName: String?
  /// The requested settings, if any.
  public internal(set) var settings: Shared<EndpointSettings>?
  /// The IPv4 address while the container runs; always nil on the `host` and `none` networks.
  public internal(set) var address: IPv4Address?
  /// The number of times that the endpoint has been brought up. The endpoint's ID and MAC address are not stored; they
  /// are computed from this number.
  public internal(set) var generation: UInt64 = 0
  /// Whether the endpoint is up, which it is while the container is starting or running.
  public internal(set) var isUp = false
  /// Whether the endpoint has been given DNS names. That happens when the container first starts, or on `docker network
  /// connect`.
  public internal(set) var hasDNSNames = false
  /// The offset of the endpoint's IPv6 address within the network's subnet. Unused if a specific address was requested.
  /// It is not saved to disk.
  var ipv6Offset: UInt16 = 0

  /// Creates an endpoint that is not up yet.
  public init(_ network: EngineNetworkID, settings: Shared<EndpointSettings>? = nil) {
    self.network = network
    self.settings = settings
  }

  /// Returns the IPv6 address while the endpoint is up. The address is only displayed and carries no traffic.
  public func ipv6Address(on record: EngineNetwork?) -> DualStackIPAddress? {
    guard isUp, let block = record?.ipv6Config else { return nil }
    return DualStackIPAddress(settings?.value.address6 ?? "") ?? block.subnet.address(at: Int(ipv6Offset))
  }

  /// Returns the endpoint's ID, or nil if the endpoint is down.
  ///
  /// - Parameter container: the container that owns the endpoint.
  public func id(in container: ContainerID) -> EndpointID? {
    isUp ? container.derivedID(salt: generation &* 0x9E37_79B9 &+ networkHash) : nil
  }

  /// Returns the endpoint's MAC address. A requested address takes precedence. Otherwise the endpoint has an address
  /// only while it is up: derived from its IP address on an overlay network, and random on other networks.
  ///
  /// Source: measured, a real 28.5.2 engine.
  public func macAddress(in container: ContainerID, isOverlay: Bool) -> String? {
    if let requested = settings?.value.macAddress { return requested }
    guard isUp, let address else { return nil }
    if isOverlay { return address.macAddress }
    var rng = SeededRNG(seed: generation &+ networkHash, label: "mac/\(container.short)")
    var octets = rng.bytes(6)
    octets[0] = octets[0] & 0xFC | 0x02
    return octets.map { hexText([$0]) }.joined(separator: ":")
  }

  private var networkHash: UInt64 {
    switch network {
    case .local(let id): FNV.hash(id.short)
    case .swarm(let id): UInt64(truncatingIfNeeded: id.raw)
    }
  }
}

extension ContainerEndpoint: Archivable {
  public init() { self.init(EngineNetworkID()) }
  public mutating func archive(_ a: inout Archive) {
    a.field(&network)
    a.field(&pendingNetworkName)
    var requested = settings?.value
    a.field(&requested)
    if a.isReading { settings = requested.map { Shared($0) } }
    a.field(&address)
    a.field(&generation)
    a.field(&isUp)
    a.field(&hasDNSNames)
  }
}

extension EndpointID {
  /// Computes the ID of a container's endpoint as of the first time that the container joins the network. A task's
  /// container starts only once, so any node can use this to compute a task's endpoint ID.
  public init(of container: ContainerID, on network: EngineNetworkID) {
    var endpoint = ContainerEndpoint(network)
    endpoint.generation = 1
    endpoint.isUp = true
    self = endpoint.id(in: container) ?? EndpointID()
  }
}
