import EngineTypes
import SimBase

/// `docker node ls`: lists the swarm's nodes.
///
/// Source: docker/cli `cli/command/node/list.go`, `formatter.go`.
enum NodeListCommand {
  static let command = CLICommand(
    use: "ls [OPTIONS]", short: "List nodes in the swarm",
    aliases: ["docker node ls", "docker node list"], otherNames: ["list"],
    options: [SharedCLIFlags.quietIDs, SharedCLIFlags.tableFormat, SharedCLIFlags.filter], run: run)

  private static let listing = ListCommandFormatter(
    headers: [
      ("ID", "ID"), ("Self", ""), ("Hostname", "HOSTNAME"), ("Status", "STATUS"), ("Availability", "AVAILABILITY"),
      ("ManagerStatus", "MANAGER STATUS"), ("EngineVersion", "ENGINE VERSION"), ("TLSStatus", "TLS STATUS"),
    ],
    table: "{{.ID}} {{if .Self}}*{{else}} {{ end }}\t{{.Hostname}}\t{{.Status}}\t{{.Availability}}\t"
      + "{{.ManagerStatus}}\t{{.EngineVersion}}",
    raw: "node_id: {{.ID}}\nhostname: {{.Hostname}}\nstatus: {{.Status}}\navailability: {{.Availability}}\n"
      + "manager_status: {{.ManagerStatus}}\n")

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let engine = call.session.daemonClient()
    let nodes = try engine.get("/nodes", query: call.flags.filters().query).array ?? []
    let isQuiet = call.flags.boolValue("quiet")
    let swarm = nodes.isEmpty || isQuiet ? JSON.null : try engine.get("/info")["Swarm"]
    let rows = nodes.sorted(naturallyBy: { $0["Description"]["Hostname"].string ?? "" }).map {
      makeTableRow(node: $0, swarm: swarm)
    }
    call.session.write(
      try listing.formatRows(rows, format: call.listOutputFormat(configKey: "nodesFormat"), quiet: isQuiet))
  }

  private static func makeTableRow(node: JSON, swarm: JSON) -> TableRow {
    let id = node["ID"].string ?? ""
    let manager = node["ManagerStatus"]
    let reachability = manager["Leader"].bool == true ? "Leader" : capitalizedWord(manager["Reachability"].string ?? "")
    let mine = node["Description"]["TLSInfo"]
    let cluster = swarm["Cluster"]["TLSInfo"]
    let isUnknown = (mine.fields ?? []).isEmpty || (cluster.fields ?? []).isEmpty
    let tlsStatus = mine == cluster ? "Ready" : "Needs Rotation"
    return TableRow(
      "node.nodeContext",
      [
        ("ID", .string(id)), ("Self", .bool(id == swarm["NodeID"].string)),
        ("Hostname", .string(node["Description"]["Hostname"].string ?? "")),
        ("Status", .string(capitalizedWord(node["Status"]["State"].string ?? ""))),
        ("Availability", .string(capitalizedWord(node["Spec"]["Availability"].string ?? ""))),
        ("ManagerStatus", .string(manager.isNull ? "" : reachability)),
        ("EngineVersion", .string(node["Description"]["Engine"]["EngineVersion"].string ?? "")),
        ("TLSStatus", .string(isUnknown ? "Unknown" : tlsStatus)),
      ])
  }
}
