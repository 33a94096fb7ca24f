import EngineTypes
import SimBase

/// `docker service ls`: lists the swarm's services.
///
/// Source: docker/cli `cli/command/service/list.go`, `formatter.go`.
enum ServiceListCommand {
  static let command = CLICommand(
    use: "ls [OPTIONS]", short: "List services", aliases: ["docker service ls", "docker service list"],
    otherNames: ["list"],
    options: [SharedCLIFlags.quietIDs, SharedCLIFlags.tableFormat, SharedCLIFlags.filter], run: run)

  static let listing = ListCommandFormatter(
    headers: [
      ("ID", "ID"), ("Name", "NAME"), ("Mode", "MODE"), ("Replicas", "REPLICAS"), ("Image", "IMAGE"),
      ("Ports", "PORTS"),
    ],
    table: "{{.ID}}\t{{.Name}}\t{{.Mode}}\t{{.Replicas}}\t{{.Image}}\t{{.Ports}}",
    raw: "id: {{.ID}}\nname: {{.Name}}\nmode: {{.Mode}}\nreplicas: {{.Replicas}}\nimage: {{.Image}}\n"
      + "ports: {{.Ports}}\n")

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let isQuiet = call.flags.boolValue("quiet")
    var query = call.flags.filters().query
    if !isQuiet { query["status"] = "true" }
    let services = try call.session.daemonClient().get("/services", query: query).array ?? []
    let rows = services.sorted(naturallyBy: { $0["Spec"]["Name"].string ?? "" }).map(makeTableRow)
    call.session.write(
      try listing.formatRows(rows, format: call.listOutputFormat(configKey: "servicesFormat"), quiet: isQuiet))
  }

  /// Returns the table row for a service, as shown by `docker service ls` and `docker stack services`.
  static func makeTableRow(_ service: JSON) -> TableRow {
    let image = service["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"].string ?? ""
    return TableRow(
      "service.serviceContext",
      [
        ("ID", .string(truncatedID(service["ID"].string ?? ""))),
        ("Name", .string(service["Spec"]["Name"].string ?? "")),
        ("Mode", .string(formatMode(service))), ("Replicas", .string(formatReplicaCounts(service))),
        ("Image", .string(formatImageForListing(image))),
        ("Ports", .string(formatPorts(service["Endpoint"]["Ports"].array ?? []))),
      ])
  }

  private static func formatMode(_ service: JSON) -> String {
    let mode = service["Spec"]["Mode"]
    if !mode["Global"].isNull { return "global" }
    if !mode["Replicated"].isNull { return "replicated" }
    if !mode["ReplicatedJob"].isNull { return "replicated job" }
    return mode["GlobalJob"].isNull ? "" : "global job"
  }

  private static func formatReplicaCounts(_ service: JSON) -> String {
    let status = service["ServiceStatus"]
    let running = status["RunningTasks"].int ?? 0
    let desired = status["DesiredTasks"].int ?? 0
    let completed = status["CompletedTasks"].int ?? 0
    let mode = service["Spec"]["Mode"]
    if !mode["ReplicatedJob"].isNull {
      let total = mode["ReplicatedJob"]["TotalCompletions"].int ?? 0
      return "\(running)/\(desired) (\(completed)/\(total) completed)"
    }
    if !mode["GlobalJob"].isNull { return "\(running)/\(desired) (\(completed)/\(desired + completed) completed)" }
    let limit = service["Spec"]["TaskTemplate"]["Placement"]["MaxReplicas"].int ?? 0
    let note = !mode["Replicated"].isNull && limit > 0 ? " (max \(limit) per node)" : ""
    return "\(running)/\(desired)\(note)"
  }

  private struct PortRange {
    var published: ClosedRange<Int64>
    var target: ClosedRange<Int64>
    var transport: String

    var text: String {
      func formatRange(_ range: ClosedRange<Int64>) -> String {
        range.count == 1 ? String(range.lowerBound) : "\(range.lowerBound)-\(range.upperBound)"
      }
      return "*:\(formatRange(published))->\(formatRange(target))/\(transport)"
    }
  }

  /// Formats the ingress ports, merging consecutive ones: `*:9000-9001->90-91/udp`.
  private static func formatPorts(_ ports: [JSON]) -> String {
    let sorted = ports.filter { $0["PublishMode"].string == "ingress" }.sorted { a, b in
      let x = a["Protocol"].string ?? ""
      let y = b["Protocol"].string ?? ""
      return x == y ? (a["PublishedPort"].int ?? 0) < (b["PublishedPort"].int ?? 0) : x < y
    }
    var ranges: [PortRange] = []
    for port in sorted {
      let published = port["PublishedPort"].int ?? 0
      let target = port["TargetPort"].int ?? 0
      let transport = port["Protocol"].string ?? ""
      // Two published ports with the same target can start a range, but an existing target range must advance by one.
      if let last = ranges.last, last.transport == transport, (0...1).contains(published - last.published.upperBound),
        (last.target.count > 1 ? 1...1 : 0...1).contains(target - last.target.upperBound)
      {
        ranges[ranges.count - 1].published = last.published.lowerBound...published
        ranges[ranges.count - 1].target = last.target.lowerBound...target
      } else {
        ranges.append(PortRange(published: published...published, target: target...target, transport: transport))
      }
    }
    return ranges.map(\.text).joined(separator: ", ")
  }
}

/// Formats an image for listings: a tagged image without its digest, any other image unchanged.
func formatImageForListing(_ image: String) -> String {
  guard let reference = try? ImageReference(image), let tag = reference.tag else { return image }
  return reference.familiarName + ":" + tag
}
