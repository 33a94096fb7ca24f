import EngineTypes
import SimBase
import SwarmModel

/// A swarm or local network as the `/networks` routes return it.
///
/// A network list has the same fields, except the peers. In a list, `Containers` is an empty object for a local
/// network. It is `null` for a swarm network that this node does not use.
///
/// Source: moby/moby `api/types/network/network.go`, `daemon/cluster/convert/network.go`.
public struct NetworkResponseModel: Sendable, Equatable {
  /// One subnet of the network's IPAM configuration.
  public struct Subnet: Sendable, Equatable {
    /// The subnet in CIDR notation: `10.0.1.0/24`.
    public var subnet = ""
    /// The range that addresses are allocated from.
    public var range = ""
    /// The gateway's address.
    public var gateway = ""
    /// Reserved addresses, by name.
    public var auxiliary = Labels()

    public init() {}
  }

  /// A container or another endpoint on the network.
  public struct Endpoint: Sendable, Equatable {
    /// The endpoint's key in `Containers`: the container's ID, `ingress-sbox` or `lb-NAME`.
    public var key: String
    /// The endpoint's name.
    public var name: String
    /// The endpoint's ID: 64 hexadecimal digits.
    public var id: String
    /// The MAC address: `02:42:0a:00:01:04`.
    public var macAddress: String
    /// The IPv4 address in CIDR notation.
    public var ipv4: String
    /// The IPv6 address in CIDR notation; empty for none.
    public var ipv6: String

    public init(key: String, name: String, id: String, macAddress: String, ipv4: String, ipv6: String = "") {
      self.key = key
      self.name = name
      self.id = id
      self.macAddress = macAddress
      self.ipv4 = ipv4
      self.ipv6 = ipv6
    }
  }

  /// Another node that has the network.
  public struct Peer: Sendable, Equatable {
    /// The node's gossip name: twelve hexadecimal digits.
    public var name: String
    /// The node's IP address.
    public var address: String

    public init(name: String, address: String) {
      self.name = name
      self.address = address
    }
  }

  public var name = ""
  /// The network's ID: 25 characters for a swarm network, 64 hexadecimal digits for a local one.
  public var id = ""
  /// When the network was created.
  public var created = Instant.zero
  /// The network's scope: `swarm` or `local`.
  public var scope = "local"
  /// The network driver's name; empty until the swarm has allocated the network's addresses.
  public var driver = ""
  /// Whether IPv4 is on.
  public var hasIPv4 = true
  /// Whether IPv6 is on.
  public var hasIPv6 = false
  /// The IPAM driver's name; empty until the swarm has allocated the network's addresses.
  public var ipamDriver = "default"
  /// The IPAM driver's options; nil shows as `null`.
  public var ipamOptions: Labels?
  /// The network's subnets; nil is encoded as `null`.
  public var subnets: [Subnet]?
  /// Whether the network has no external connectivity.
  public var isInternal = false
  /// Whether standalone containers may attach to this swarm network.
  public var isAttachable = false
  /// Whether this is the ingress network of the routing mesh.
  public var isIngress = false
  /// The config-only network that this one takes its configuration from; usually empty.
  public var configFrom = ""
  /// Whether the network only holds configuration for other networks.
  public var isConfigOnly = false
  /// The network's endpoints on this node, sorted by key; nil is encoded as `null`.
  public var containers: [Endpoint]?
  /// The network's driver options; nil is encoded as `null`.
  public var options: Labels?
  /// The network's labels; nil is encoded as `null`.
  public var labels: Labels?
  /// The other nodes that are connected to this network. The JSON field is omitted if there are none.
  public var peers: [Peer] = []
  /// The services on the network, by name; left out where there are none.
  var services: [NetworkInspectServiceEntry] = []
  /// The allocated addresses that `Status` counts; nil to leave that field out.
  var allocatedAddresses: [String]?
  /// Whether `Containers` is written. Lists lack it from API 1.52 on.
  var listsContainers: Bool = true

  /// Creates an unnamed local network with default settings.
  public init() {}

  /// Describes a swarm network from the cluster store, without any node's endpoints.
  public init(_ network: Network) {
    name = network.spec.annotations.name
    id = network.id.description
    created = network.meta.createdAt
    scope = "swarm"
    driver = network.driverState?.name ?? ""
    hasIPv6 = network.spec.ipv6Enabled
    ipamDriver = network.ipam?.driver.name ?? ""
    ipamOptions = network.ipam?.driver.options.flatMap(\.orNil)
    subnets = network.ipam?.configs.map { config in
      var subnet = Subnet()
      subnet.subnet = config.subnet
      subnet.range = config.range
      subnet.gateway = config.gateway
      subnet.auxiliary = config.reserved
      return subnet
    }
    isInternal = network.spec.isInternal
    isAttachable = network.spec.isAttachable
    isIngress = network.spec.isIngress
    configFrom = network.spec.configFrom
    options = network.driverState?.options.flatMap(\.orNil)
    labels = network.spec.annotations.labels.orNil
  }
}

extension JSONWriter {
  /// Writes a network as `GET /networks/{id}` returns it.
  mutating func writeNetwork(_ network: NetworkResponseModel) {
    object { writer in
      writer.field("Name", network.name)
      writer.field("Id", network.id)
      writer.field("Created", network.created)
      writer.field("Scope", network.scope)
      writer.field("Driver", network.driver)
      writer.field("EnableIPv4", network.hasIPv4)
      writer.field("EnableIPv6", network.hasIPv6)
      writer.object("IPAM") { $0.writeIPAM(network) }
      writer.field("Internal", network.isInternal)
      writer.field("Attachable", network.isAttachable)
      writer.field("Ingress", network.isIngress)
      writer.object("ConfigFrom") { $0.field("Network", network.configFrom) }
      writer.field("ConfigOnly", network.isConfigOnly)
      if network.listsContainers { writer.writeEndpoints(network.containers) }
      writer.writeStringMapOrNull("Options", map: network.options)
      writer.writeStringMapOrNull("Labels", map: network.labels)
      writer.writeUnlessEmpty("Peers", network.peers) { writer, peer in
        writer.field("Name", peer.name)
        writer.field("IP", peer.address)
      }
      if !network.services.isEmpty { writer.object("Services") { $0.writeNetworkServices(network.services) } }
      if let allocated = network.allocatedAddresses {
        writer.object("Status") {
          $0.object("IPAM") { $0.writeAddressCounts(of: network.subnets ?? [], allocated: allocated) }
        }
      }
    }
  }

  private mutating func writeNetworkServices(_ services: [NetworkInspectServiceEntry]) {
    for service in services {
      field(named: service.name) { writer in
        writer.object { writer in
          writer.field("VIP", service.virtualIP)
          writer.field("Ports", service.ports)
          writer.field("LocalLBIndex", service.mark)
          writer.writeObjectArray("Tasks", service.tasks) { writer, task in
            writer.field("Name", task.name)
            writer.field("EndpointID", task.endpoint)
            writer.field("EndpointIP", task.address)
            writer.object("Info") { $0.field("Host IP", task.host) }
          }
        }
      }
    }
  }

  private mutating func writeIPAM(_ network: NetworkResponseModel) {
    field("Driver", network.ipamDriver)
    writeStringMapOrNull("Options", map: network.ipamOptions)
    guard let subnets = network.subnets else { return writeNullField("Config") }
    writeObjectArray("Config", subnets) { writer, subnet in
      writer.writeUnlessEmpty("Subnet", subnet.subnet)
      writer.writeUnlessEmpty("IPRange", subnet.range)
      writer.writeUnlessEmpty("Gateway", subnet.gateway)
      writer.writeUnlessEmpty("AuxiliaryAddresses", subnet.auxiliary)
    }
  }

  private mutating func writeEndpoints(_ endpoints: [NetworkResponseModel.Endpoint]?) {
    guard let endpoints else { return writeNullField("Containers") }
    object("Containers") { writer in
      for endpoint in endpoints {
        writer.field(named: endpoint.key) { writer in
          writer.object { writer in
            writer.field("Name", endpoint.name)
            writer.field("EndpointID", endpoint.id)
            writer.field("MacAddress", endpoint.macAddress)
            writer.field("IPv4Address", endpoint.ipv4)
            writer.field("IPv6Address", endpoint.ipv6)
          }
        }
      }
    }
  }

  private mutating func writeStringMapOrNull(_ key: StaticString, map: Labels?) {
    if let map { field(key, map) } else { writeNullField(key) }
  }

  /// Writes the fields of a swarm network as it is embedded in tasks.
  mutating func writeSwarmNetwork(_ network: Network) {
    writeIDVersionAndTimestamps(network.id, network.meta)
    object("Spec") { writer in
      writer.writeAnnotations(network.spec.annotations)
      // The control plane's own ingress network has a driver without a name.
      writer.writeIfPresent("DriverConfiguration", network.spec.driver) { $0.writeDriver($1) }
      writer.writeIfTrue("IPv6Enabled", network.spec.ipv6Enabled)
      writer.writeIfTrue("Internal", network.spec.isInternal)
      writer.writeIfTrue("Attachable", network.spec.isAttachable)
      writer.writeIfTrue("Ingress", network.spec.isIngress)
      writer.writeIfPresent("IPAMOptions", network.spec.ipam) { $0.writeIPAMOptions($1) }
      if !network.spec.configFrom.isEmpty {
        writer.object("ConfigFrom") { $0.field("Network", network.spec.configFrom) }
      }
      writer.field("Scope", "swarm")
    }
    object("DriverState") { $0.writeDriver(network.driverState ?? DriverSpec()) }
    writeIfPresent("IPAMOptions", network.ipam) { $0.writeIPAMOptions($1) }
  }

  private mutating func writeIPAMOptions(_ options: IPAMOptions) {
    object("Driver") { $0.writeDriver(options.driver) }
    writeUnlessEmpty("Configs", options.configs) { writer, config in
      writer.writeUnlessEmpty("Subnet", config.subnet)
      writer.writeUnlessEmpty("Range", config.range)
      writer.writeUnlessEmpty("Gateway", config.gateway)
    }
  }
}
