import EngineTypes
import SimBase

/// `docker network connect` and `disconnect`: add a container to a network or remove it.
///
/// Source: docker/cli `cli/command/network/connect.go`, `disconnect.go`.
enum NetworkConnectDisconnectCommands {
  static let connect = CLICommand(
    use: "connect [OPTIONS] NETWORK CONTAINER", short: "Connect a container to a network", arity: .exactly(2),
    options: [
      CLIOption("ip", nil, "IPv4 address (e.g., \"172.30.100.104\")"),
      CLIOption("ip6", nil, "IPv6 address (e.g., \"2001:db8::33\")"),
      CLIOption("link", nil, .list, "Add link to another container"),
      CLIOption("alias", nil, .strings, "Add network-scoped alias for the container"),
      CLIOption("link-local-ip", nil, .strings, "Add a link-local address for the container"),
      CLIOption("driver-opt", nil, .strings, "driver options for the network"),
      CLIOption(
        "gw-priority", nil, .int,
        "Highest gw-priority provides the default gateway. Accepts positive and negative values."),
    ],
    run: { (call: CommandInvocation) throws(CLIError) in
      let flags = call.flags
      var address = GoValue.zero(ofStruct: "network.EndpointIPAMConfig")
      address["IPv4Address"] = .string(flags.stringValue("ip"))
      address["IPv6Address"] = .string(flags.stringValue("ip6"))
      address["LinkLocalIPs"] = .stringSlice(flags.allValues("link-local-ip"))
      var endpoint = GoValue.zero(ofStruct: "network.EndpointSettings")
      endpoint["IPAMConfig"] = address
      let links = flags.allValues("link")
      endpoint["Links"] = .stringSlice(links.isEmpty ? nil : links)
      endpoint["Aliases"] = .stringSlice(flags.allValues("alias"))
      endpoint["DriverOpts"] = .goStringMap(flags.keyValueMap("driver-opt"))
      endpoint["GwPriority"] = .int(flags.intValue("gw-priority"))
      try call.session.daemonClient().post(
        "/networks/\(pathEscaped(call.arguments[0]))/connect",
        body: ["Container": .string(call.arguments[1]), "EndpointConfig": endpoint.json])
    })

  static let disconnect = CLICommand(
    use: "disconnect [OPTIONS] NETWORK CONTAINER", short: "Disconnect a container from a network", arity: .exactly(2),
    options: [CLIOption("force", "f", .bool, "Force the container to disconnect from a network")],
    run: { (call: CommandInvocation) throws(CLIError) in
      try call.session.daemonClient().post(
        "/networks/\(pathEscaped(call.arguments[0]))/disconnect",
        body: ["Container": .string(call.arguments[1]), "Force": .bool(call.flags.boolValue("force"))])
    })
}
