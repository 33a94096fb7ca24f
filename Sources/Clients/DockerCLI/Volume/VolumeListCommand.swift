import EngineTypes
import SimBase

/// `docker volume ls`: lists the node's volumes.
///
/// Source: docker/cli `cli/command/volume/list.go`, `cli/command/formatter/volume.go`.
package enum VolumeListCommand {
  package static let command = CLICommand(
    use: "ls [OPTIONS]", short: "List volumes", aliases: ["docker volume ls", "docker volume list"],
    otherNames: ["list"],
    options: [
      CLIOption("quiet", "q", .bool, "Only display volume names"), SharedCLIFlags.tableFormat,
      CLIOption("filter", "f", .filter, "Provide filter values (e.g. \"dangling=true\")"),
      CLIOption("cluster", nil, .bool, "Display only cluster volumes, and use cluster volume list formatting")
        .requiringRole(.manager),
    ], run: run)

  package static let listing = ListCommandFormatter(
    headers: [
      ("Name", "VOLUME NAME"), ("Driver", "DRIVER"), ("Scope", "SCOPE"), ("Mountpoint", "MOUNTPOINT"),
      ("Labels", "LABELS"), ("Links", "LINKS"), ("Size", "SIZE"), ("Availability", "AVAILABILITY"),
      ("Group", "GROUP"), ("Status", "STATUS"),
    ],
    table: "{{.Driver}}\t{{.Name}}", quiet: "{{.Name}}", raw: "name: {{.Name}}\ndriver: {{.Driver}}\n")

  private static let clusterTable = "table {{.Name}}\t{{.Group}}\t{{.Driver}}\t{{.Availability}}\t{{.Status}}"

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let volumes =
      try call.session.daemonClient().get("/volumes", query: call.flags.filters().query)["Volumes"].array ?? []
    let isCluster = call.flags.boolValue("cluster")
    let shown = isCluster ? volumes.filter { !$0["ClusterVolume"].isNull } : volumes
    let rows = shown.sorted(naturallyBy: { $0["Name"].string ?? "" }).map(makeTableRow)
    let isQuiet = call.flags.boolValue("quiet")
    // `--cluster` overrides `--format`.
    let clusterFormat = isQuiet ? "table" : clusterTable
    let format = isCluster ? clusterFormat : call.listOutputFormat(configKey: "volumesFormat")
    call.session.write(try listing.formatRows(rows, format: format, quiet: isQuiet))
  }

  /// Returns the table row for a volume, as shown by `docker volume ls` and `docker system df -v`.
  package static func makeTableRow(_ volume: JSON) -> TableRow {
    let usage = volume["UsageData"]
    let labels = parseLabelMap(volume["Labels"])
    let unknown = GoValue.string("N/A")
    let cluster = volume["ClusterVolume"]
    func valueIfClusterVolume(_ value: String) -> GoValue { cluster.isNull ? unknown : .string(value) }
    return TableRow(
      "formatter.volumeContext",
      [
        ("Name", .string(volume["Name"].string ?? "")), ("Driver", .string(volume["Driver"].string ?? "")),
        ("Scope", .string(volume["Scope"].string ?? "")), ("Mountpoint", .string(volume["Mountpoint"].string ?? "")),
        ("Labels", .string(formatLabelList(labels))),
        ("Links", usage["RefCount"].int.map { .string(String($0)) } ?? unknown),
        ("Size", usage["Size"].int.map { .string(formatDecimalSize(Double($0))) } ?? unknown),
        ("Availability", valueIfClusterVolume(cluster["Spec"]["Availability"].string ?? "")),
        ("Group", valueIfClusterVolume(cluster["Spec"]["Group"].string ?? "")),
        ("Status", valueIfClusterVolume(formatClusterStatus(cluster))),
      ], labels: labels)
  }

  private static func formatClusterStatus(_ cluster: JSON) -> String {
    if (cluster["Info"]["VolumeID"].string ?? "").isEmpty { return "pending creation" }
    let nodes = cluster["PublishStatus"].array?.count ?? 0
    return nodes == 0 ? "created" : "in use (\(nodes) \(nodes == 1 ? "node" : "nodes"))"
  }
}
