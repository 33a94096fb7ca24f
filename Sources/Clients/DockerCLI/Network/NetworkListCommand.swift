import EngineTypes
import SimBase

/// `docker network ls`: lists the networks visible to the node.
///
/// Source: docker/cli `cli/command/network/list.go`, `formatter.go`.
enum NetworkListCommand {
  static let command = CLICommand(
    use: "ls [OPTIONS]", short: "List networks", aliases: ["docker network ls", "docker network list"],
    otherNames: ["list"],
    options: [
      CLIOption("quiet", "q", .bool, "Only display network IDs"),
      CLIOption("no-trunc", nil, .bool, "Do not truncate the output"), SharedCLIFlags.tableFormat,
      CLIOption("filter", "f", .filter, "Provide filter values (e.g. \"driver=bridge\")"),
    ], run: run)

  private static let listing = ListCommandFormatter(
    headers: [
      ("ID", "NETWORK ID"), ("Name", "NAME"), ("Driver", "DRIVER"), ("Scope", "SCOPE"), ("IPv4", "IPV4"),
      ("IPv6", "IPV6"), ("Internal", "INTERNAL"), ("Labels", "LABELS"), ("CreatedAt", "CREATED AT"),
    ],
    table: "{{.ID}}\t{{.Name}}\t{{.Driver}}\t{{.Scope}}",
    raw: "network_id: {{.ID}}\nname: {{.Name}}\ndriver: {{.Driver}}\nscope: {{.Scope}}\n")

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let networks = try call.session.daemonClient().get("/networks", query: call.flags.filters().query).array ?? []
    let isTruncated = !call.flags.boolValue("no-trunc")
    let rows = networks.sorted(naturallyBy: { $0["Name"].string ?? "" }).map {
      makeTableRow($0, isTruncated: isTruncated)
    }
    call.session.write(
      try listing.formatRows(
        rows, format: call.listOutputFormat(configKey: "networksFormat"), quiet: call.flags.boolValue("quiet")))
  }

  private static func makeTableRow(_ network: JSON, isTruncated: Bool) -> TableRow {
    let id = network["Id"].string ?? ""
    let labels = parseLabelMap(network["Labels"])
    return TableRow(
      "network.networkContext",
      [
        ("ID", .string(isTruncated ? truncatedID(id) : id)), ("Name", .string(network["Name"].string ?? "")),
        ("Driver", .string(network["Driver"].string ?? "")), ("Scope", .string(network["Scope"].string ?? "")),
        ("IPv4", .string(String(network["EnableIPv4"].bool ?? false))),
        ("IPv6", .string(String(network["EnableIPv6"].bool ?? false))),
        ("Internal", .string(String(network["Internal"].bool ?? false))), ("Labels", .string(formatLabelList(labels))),
        ("CreatedAt", .string(formatGoTime(parseGoTime(network["Created"].string ?? "")))),
      ], labels: labels)
  }
}

/// Converts a JSON object of labels into a sorted map.
func parseLabelMap(_ json: JSON) -> SortedMap<String, String> {
  SortedMap((json.fields ?? []).map { ($0.key, $0.value.string ?? "") })
}

/// Formats labels for listings: `a=b,c=d`.
func formatLabelList(_ labels: SortedMap<String, String>) -> String {
  labels.map { "\($0.key)=\($0.value)" }.joined(separator: ",")
}
