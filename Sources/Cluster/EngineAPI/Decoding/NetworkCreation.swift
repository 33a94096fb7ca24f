import EngineTypes
import SimBase
import SwarmManager
import SwarmModel

/// The decoded body of `POST /networks/create`, for a local or a swarm network.
///
/// Source: moby/moby `daemon/network.go` (`createNetwork`), `daemon/cluster/convert/network.go`.
public struct NetworkCreation: Sendable, Equatable {
  /// A requested subnet. Empty strings let IPAM choose.
  public struct Subnet: Sendable, Equatable {
    /// The subnet in CIDR notation.
    public var subnet = ""
    /// The range within the subnet to allocate from, in CIDR notation.
    public var range = ""
    /// The gateway address within the subnet.
    public var gateway = ""
    /// Reserved addresses within the subnet, by name.
    public var auxiliary = Labels()

    /// Creates a subnet request that lets IPAM choose everything.
    public init() {}
  }

  public var name = ""
  /// The network driver; empty for `bridge`.
  public var driver = ""
  /// The network's scope: `swarm`, `local`, or empty if the request gives none.
  public var scope = ""
  /// Whether IPv4 is on.
  public var hasIPv4 = true
  /// Whether IPv6 is on; nil where absent.
  public var hasIPv6: Bool?
  /// The IPAM driver; nil where no address management was given at all.
  public var ipamDriver: String?
  /// The IPAM driver's options; nil where absent.
  public var ipamOptions: Labels?
  /// The requested subnets.
  public var subnets: [Subnet] = []
  /// Whether the network has no external connectivity.
  public var isInternal = false
  /// Whether plain containers may join a swarm network.
  public var isAttachable = false
  /// Whether this is the ingress network of the routing mesh.
  public var isIngress = false
  /// Whether the network only holds configuration for other networks.
  public var isConfigOnly = false
  /// The network to take the configuration from; empty for none.
  public var configFrom = ""
  /// Driver options.
  public var options = Labels()
  public var labels = Labels()

  /// Creates a request with default values.
  public init() {}

  init(_ json: JSON, version: APIVersion) throws(JSONDecodingError) {
    let fields = try JSONFields(json, "network.CreateRequest")
    self.init()
    name = try fields.text("Name")
    driver = try fields.text("Driver")
    scope = try fields.text("Scope")
    if version >= APIVersion("1.48") { hasIPv4 = try fields.optionalFlag("EnableIPv4") ?? true }
    hasIPv6 = try fields.optionalFlag("EnableIPv6")
    if let ipam = try fields.object("IPAM", "IPAM") {
      ipamDriver = try ipam.text("Driver")
      ipamOptions = ipam.has("Options") ? try ipam.map("Options") : nil
      for subnet in try ipam.objects("Config", "IPAMConfig") { subnets.append(try Subnet(subnet)) }
    }
    _ = try fields.flag("CheckDuplicate")
    isInternal = try fields.flag("Internal")
    isAttachable = try fields.flag("Attachable")
    isIngress = try fields.flag("Ingress")
    isConfigOnly = try fields.flag("ConfigOnly")
    configFrom =
      try fields.object("ConfigFrom", "ConfigReference").map { fields throws(JSONDecodingError) in
        try fields.text("Network")
      } ?? ""
    options = try fields.map("Options")
    labels = try fields.map("Labels")
  }

  /// Whether the swarm creates the network, not the local engine. A config-only network is always local.
  public var isSwarmScoped: Bool { !isConfigOnly && (driver == "overlay" || scope == "swarm") }

  /// The control API request that creates this network as a swarm network.
  public var control: ControlRequest {
    var spec = NetworkSpec()
    spec.annotations = Annotations(name: name, labels: labels)
    spec.driver = Driver(name: driver, options: options.orNil)
    spec.ipv6Enabled = hasIPv6 ?? false
    spec.isInternal = isInternal
    spec.isAttachable = isAttachable
    spec.isIngress = isIngress
    spec.configFrom = configFrom
    if let ipamDriver {
      var ipam = IPAMOptions()
      ipam.driver = Driver(name: ipamDriver.isEmpty ? "default" : ipamDriver, options: ipamOptions.flatMap(\.orNil))
      ipam.configs = subnets.map { subnet in
        var config = IPAMConfig()
        config.subnet = subnet.subnet
        config.range = subnet.range
        config.gateway = subnet.gateway
        return config
      }
      spec.ipam = ipam
    }
    return .createNetwork(spec)
  }
}

extension NetworkCreation.Subnet {
  fileprivate init(_ fields: JSONFields) throws(JSONDecodingError) {
    self.init()
    subnet = try fields.text("Subnet")
    range = try fields.text("IPRange")
    gateway = try fields.text("Gateway")
    auxiliary = try fields.map("AuxiliaryAddresses")
  }
}
