import EngineTypes
import SimBase
import SwarmManager
import SwarmModel

/// The decoded body of `POST /networks/create`, for a local or a swarm network.
///
/// Source: moby/moby `daemon/network.go` (`createNetwork`), `daemon/cluster/convert/network.go`.
public struct NetworkCreateRequest: Sendable, Equatable {
  /// A subnet requested for a new network. IPAM chooses a value for each field that is an empty string.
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
  /// Whether IPv6 is enabled; nil if the request does not say.
  public var hasIPv6: Bool?
  /// The IPAM driver's name; nil if the request has no IPAM settings.
  public var ipamDriver: String?
  /// The IPAM driver's options; nil if the request has none.
  public var ipamOptions: Labels?
  /// The requested subnets.
  public var subnets: [Subnet] = []
  /// Whether the network has no external connectivity.
  public var isInternal = false
  /// Whether standalone containers may attach to this swarm network.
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
    let fields = try JSONObjectDecoder(json, goType: "network.CreateRequest")
    self.init()
    name = try fields.decodeString("Name")
    driver = try fields.decodeString("Driver")
    scope = try fields.decodeString("Scope")
    if version >= APIVersion("1.48") { hasIPv4 = try fields.decodeOptionalBool("EnableIPv4") ?? true }
    hasIPv6 = try fields.decodeOptionalBool("EnableIPv6")
    if let ipam = try fields.nestedObject("IPAM", goType: "IPAM") {
      ipamDriver = try ipam.decodeString("Driver")
      ipamOptions = ipam.hasValue("Options") ? try ipam.decodeStringMap("Options") : nil
      for subnet in try ipam.nestedObjects("Config", goType: "IPAMConfig") { subnets.append(try Subnet(subnet)) }
    }
    _ = try fields.decodeBool("CheckDuplicate")
    isInternal = try fields.decodeBool("Internal")
    isAttachable = try fields.decodeBool("Attachable")
    isIngress = try fields.decodeBool("Ingress")
    isConfigOnly = try fields.decodeBool("ConfigOnly")
    configFrom =
      try fields.nestedObject("ConfigFrom", goType: "ConfigReference").map { fields throws(JSONDecodingError) in
        try fields.decodeString("Network")
      } ?? ""
    options = try fields.decodeStringMap("Options")
    labels = try fields.decodeStringMap("Labels")
  }

  /// Whether the swarm creates the network, not the local engine. A config-only network is always local.
  public var isSwarmScoped: Bool { !isConfigOnly && (driver == "overlay" || scope == "swarm") }

  /// The control API request that creates this network as a swarm network.
  public var control: ControlAPIRequest {
    var spec = NetworkSpec()
    spec.annotations = Annotations(name: name, labels: labels)
    spec.driver = DriverSpec(name: driver, options: options.orNil)
    spec.ipv6Enabled = hasIPv6 ?? false
    spec.isInternal = isInternal
    spec.isAttachable = isAttachable
    spec.isIngress = isIngress
    spec.configFrom = configFrom
    if let ipamDriver {
      var ipam = IPAMOptions()
      ipam.driver = DriverSpec(name: ipamDriver.isEmpty ? "default" : ipamDriver, options: ipamOptions.flatMap(\.orNil))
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

extension NetworkCreateRequest.Subnet {
  fileprivate init(_ fields: JSONObjectDecoder) throws(JSONDecodingError) {
    self.init()
    subnet = try fields.decodeString("Subnet")
    range = try fields.decodeString("IPRange")
    gateway = try fields.decodeString("Gateway")
    auxiliary = try fields.decodeStringMap("AuxiliaryAddresses")
  }
}
