import EngineTypes
import SimBase

/// `docker network create`: creates a network. The network is swarm-scoped if its driver has swarm scope.
///
/// Source: docker/cli `cli/command/network/create.go` (`createIPAMConfig`).
enum NetworkCreateCommand {
  static let command = CLICommand(
    use: "create [OPTIONS] NETWORK", short: "Create a network", arity: .exactly(1),
    options: [
      CLIOption("driver", "d", default: "bridge", "Driver to manage the Network"),
      CLIOption("opt", "o", .map, shows: "map[]", "Set driver specific options"),
      CLIOption("label", nil, .labels, "Set metadata on a network"),
      CLIOption("internal", nil, .bool, "Restrict external access to the network"),
      CLIOption("ipv4", nil, .bool, default: "true", "Enable or disable IPv4 address assignment"),
      CLIOption("ipv6", nil, .bool, "Enable or disable IPv6 address assignment"),
      CLIOption("attachable", nil, .bool, "Enable manual container attachment"),
      CLIOption("ingress", nil, .bool, "Create swarm routing-mesh network"),
      CLIOption("scope", nil, "Control the network's scope"),
      CLIOption("config-only", nil, .bool, "Create a configuration only network"),
      CLIOption("config-from", nil, "The network from which to copy the configuration"),
      CLIOption("ipam-driver", nil, default: "default", "IP Address Management Driver"),
      CLIOption("subnet", nil, .strings, "Subnet in CIDR format that represents a network segment"),
      CLIOption("ip-range", nil, .strings, "Allocate container ip from a sub-range"),
      CLIOption("gateway", nil, .strings, "IPv4 or IPv6 Gateway for the master subnet"),
      CLIOption("aux-address", nil, .map, shows: "map[]", "Auxiliary IPv4 or IPv6 addresses used by Network driver"),
      CLIOption("ipam-opt", nil, .map, shows: "map[]", "Set IPAM driver specific options"),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let flags = call.flags
    var request = GoValue.zero(ofStruct: "network.CreateRequest")
    request["Name"] = .string(call.arguments[0])
    request["Driver"] = .string(flags.stringValue("driver"))
    request["Scope"] = .string(flags.stringValue("scope"))
    for (flag, field) in [("ipv4", "EnableIPv4"), ("ipv6", "EnableIPv6")] where flags.isSet(flag) {
      request[field] = .pointer(.bool, .bool(flags.boolValue(flag)))
    }
    for (flag, field) in [
      ("internal", "Internal"), ("attachable", "Attachable"), ("ingress", "Ingress"), ("config-only", "ConfigOnly"),
    ] { request[field] = .bool(flags.boolValue(flag)) }
    request["Options"] = .goStringMap(flags.keyValueMap("opt"))
    request["Labels"] = .goStringMap(flags.keyValueMap("label"))
    if flags.isSet("config-from") { request["ConfigFrom"]["Network"] = .string(flags.stringValue("config-from")) }
    request["IPAM"]["Driver"] = .string(flags.stringValue("ipam-driver"))
    request["IPAM"]["Options"] = .goStringMap(flags.keyValueMap("ipam-opt"))
    request["IPAM"]["Config"] = try makeIPAMConfigs(flags)
    let answer = try call.session.daemonClient().post("/networks/create", body: request.json)
    if let warning = answer["Warning"].string, !warning.isEmpty { call.session.printError(warning) }
    call.session.print(answer["Id"].string ?? "")
  }

  /// Builds the IPAM configs by assigning each range, gateway and auxiliary address to the subnet that contains it.
  private static func makeIPAMConfigs(_ flags: ParsedFlags) throws(CLIError) -> GoValue {
    let subnets = flags.allValues("subnet")
    let ranges = flags.allValues("ip-range")
    let gateways = flags.allValues("gateway")
    if subnets.count < ranges.count || subnets.count < gateways.count {
      throw CLIError("every ip-range or gateway must have a corresponding subnet")
    }
    for (index, subnet) in subnets.enumerated() {
      for earlier in subnets[..<index] where try subnetsOverlap(subnet, earlier) {
        throw CLIError("multiple overlapping subnet configuration is not supported")
      }
    }
    let type = GoType.structure(engineStructs["network.IPAMConfig"])
    var configs = SortedMap<String, GoValue>()
    for subnet in subnets {
      var config = type.zero
      config["Subnet"] = .string(subnet)
      configs[subnet] = config
    }
    for range in ranges {
      let subnet = try containingSubnet(
        of: range.splitOnce("/")?.before ?? range, among: subnets, addressKind: "range \(range)")
      configs[existing: subnet]["IPRange"] = .string(range)
    }
    for gateway in gateways {
      let subnet = try containingSubnet(of: gateway, among: subnets, addressKind: "gateway \(gateway)")
      if let other = configs[subnet]?["Gateway"].string, !other.isEmpty {
        throw CLIError("cannot configure multiple gateways (\(gateway), \(other)) for the same subnet (\(subnet))")
      }
      configs[existing: subnet]["Gateway"] = .string(gateway)
    }
    for (name, address) in flags.keyValueMap("aux-address") {
      let subnet = try containingSubnet(of: address, among: subnets, addressKind: "aux-address \(address)")
      var addresses = configs[subnet]?["AuxAddress"].textMap ?? SortedMap()
      addresses[name] = address
      configs[existing: subnet]["AuxAddress"] = .goStringMap(addresses)
    }
    return .slice(type, configs.values)
  }

  private static func containingSubnet(of address: String, among subnets: [String], addressKind: String)
    throws(CLIError)
    -> String
  {
    for subnet in subnets where try subnetContainsAddress(subnet: subnet, address: address) { return subnet }
    throw CLIError("no matching subnet for \(addressKind)")
  }

  private static func subnetsOverlap(_ a: String, _ b: String) throws(CLIError) -> Bool {
    try parseSubnet(a).overlaps(try parseSubnet(b))
  }

  private static func subnetContainsAddress(subnet: String, address: String) throws(CLIError) -> Bool {
    let network = try parseSubnet(subnet)
    return DualStackIPAddress(address).map(network.contains) ?? false
  }

  private static func parseSubnet(_ text: String) throws(CLIError) -> DualStackSubnet {
    guard let parsed = DualStackSubnet(text) else { throw CLIError("invalid subnet: invalid CIDR address: \(text)") }
    return parsed
  }
}
