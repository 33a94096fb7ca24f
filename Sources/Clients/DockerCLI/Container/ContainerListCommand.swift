import EngineTypes
import SimBase

/// `docker ps`: lists the node's containers.
///
/// Source: docker/cli `cli/command/container/list.go`, `cli/command/formatter/container.go`.
package enum ContainerListCommand {
  package static let command = CLICommand(
    use: "ls [OPTIONS]", short: "List containers",
    aliases: ["docker container ls", "docker container list", "docker container ps", "docker ps"],
    otherNames: ["ps", "list"],
    options: [
      CLIOption("quiet", "q", .bool, "Only display container IDs"),
      CLIOption("size", "s", .bool, "Display total file sizes"),
      CLIOption("all", "a", .bool, "Show all containers (default shows just running)"),
      CLIOption("no-trunc", nil, .bool, "Don't truncate output"),
      CLIOption("latest", "l", .bool, "Show the latest created container (includes all states)"),
      CLIOption("last", "n", .int, default: "-1", "Show n last created containers (includes all states)"),
      SharedCLIFlags.tableFormat, SharedCLIFlags.filter,
    ], run: run)

  package static let listing = ListCommandFormatter(
    headers: [
      ("ID", "CONTAINER ID"), ("Names", "NAMES"), ("Image", "IMAGE"), ("Command", "COMMAND"),
      ("CreatedAt", "CREATED AT"), ("RunningFor", "CREATED"), ("Ports", "PORTS"), ("State", "STATE"),
      ("Status", "STATUS"), ("Size", "SIZE"), ("Labels", "LABELS"), ("Mounts", "MOUNTS"),
      ("LocalVolumes", "LOCAL VOLUMES"), ("Networks", "NETWORKS"), ("Platform", "PLATFORM"),
    ],
    table:
      "{{.ID}}\t{{.Image}}\t{{.Command}}\t{{.RunningFor}}\t{{.Status}}\t{{.Ports}}\t{{.Names}}",
    raw: "container_id: {{.ID}}\nimage: {{.Image}}\ncommand: {{.Command}}\ncreated_at: {{.CreatedAt}}\n"
      + "state: {{- pad .State 1 0}}\nstatus: {{- pad .Status 1 0}}\nnames: {{.Names}}\n"
      + "labels: {{- pad .Labels 1 0}}\nports: {{- pad .Ports 1 0}}\n", rawQuiet: "container_id: {{.ID}}")

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let flags = call.flags
    let isQuiet = flags.boolValue("quiet")
    var format = flags.stringValue("format")
    if format.isEmpty {
      format = call.session.settings["psFormat"].string ?? ""
    } else if isQuiet {
      call.session.printError("WARNING: Ignoring custom format, because both --format and --quiet are set.")
    }
    var query = flags.filters().query
    let count = flags.boolValue("latest") && flags.intValue("last") == -1 ? 1 : flags.intValue("last")
    if flags.boolValue("all") { query["all"] = "1" }
    if count > 0 { query["limit"] = String(count) }
    let asksForSize = try templateUsesSize(format, in: call.session) && !isQuiet && !flags.isSet("size")
    if flags.boolValue("size") || asksForSize { query["size"] = "1" }
    if isQuiet, format != "raw" { format = "" }
    let containers = try call.session.daemonClient().get("/containers/json", query: query).array ?? []
    let isTruncated = !flags.boolValue("no-trunc")
    let rows = containers.map { makeTableRow($0, isTruncated: isTruncated, in: call.session) }
    var listing = listing
    if call.session.release.cliHasHealthStatus { listing.headers.append(("HealthStatus", "HEALTH STATUS")) }
    if flags.boolValue("size") {
      listing.table += "\t{{.Size}}"
      listing.raw?.append("size: {{.Size}}\n")
    }
    call.session.write(try listing.formatRows(rows, format: format, quiet: isQuiet))
  }

  /// Returns whether a `--format` template uses the container's size, which the engine computes only on request. It
  /// finds out by running the template on an empty row, and throws if the template is invalid.
  private static func templateUsesSize(_ format: String, in session: CLISession) throws(CLIError) -> Bool {
    if format.isEmpty { return false }
    let template: Template
    do throws(TemplateError) {
      template = try Template(format)
    } catch {
      throw CLIError("failed to parse template: \(error.message)")
    }
    do throws(TemplateError) {
      _ = try template.execute(
        on: .object(makeTableRow(.object([]), isTruncated: true, in: session)))
    } catch {
      throw CLIError("failed to execute template: \(error.message)")
    }
    // A row printed as JSON includes the size.
    return format.includes(".Size") || format.includes("json .}}")
  }

  /// Returns the table row for a container, with the fields of the session's release.
  private static func makeTableRow(_ container: JSON, isTruncated: Bool, in session: CLISession) -> TableRow {
    var row = makeTableRow(container, isTruncated: isTruncated, now: session.now)
    guard session.release.cliHasHealthStatus else { return row }
    // Before API 1.52, the health is only in the status text.
    let status: String = container["Status"].string ?? ""
    let health: String? =
      container["Health"]["Status"].string ?? ["unhealthy", "healthy", "starting"].first { status.hasSuffix($0 + ")") }
    row.fields.append(TableRow.Field(name: "HealthStatus", value: .string(health ?? "")))
    return row
  }

  /// Returns the table row for a container, as shown by `docker ps` and `docker system df -v`.
  package static func makeTableRow(_ container: JSON, isTruncated: Bool, now: Timestamp) -> TableRow {
    let id = container["Id"].string ?? ""
    let labels = parseLabelMap(container["Labels"])
    let created = Timestamp(unixNanoseconds: (container["Created"].int ?? 0) * 1_000_000_000)
    var names = (container["Names"].array ?? []).compactMap(\.string).map { String($0.drop { $0 == "/" }) }
    // A name with a slash in it is another container's link.
    if isTruncated, names.count > 1 { names = names.filter { !$0.contains("/") } }
    let command = container["Command"].string ?? ""
    let mounts = (container["Mounts"].array ?? []).map { mount in
      let name = mount["Name"].string ?? ""
      return name.isEmpty ? mount["Source"].string ?? "" : name
    }
    let volumes = (container["Mounts"].array ?? []).count { $0["Driver"].string == "local" }
    let networks = (container["NetworkSettings"]["Networks"].fields ?? []).map(\.key)
    let own = container["SizeRw"].int ?? 0
    let whole = container["SizeRootFs"].int ?? 0
    let size = formatDecimalSize(Double(own), digits: 3)
    return TableRow(
      "formatter.ContainerContext",
      [
        ("ID", .string(isTruncated ? truncatedID(id) : id)), ("Names", .string(names.joined(separator: ","))),
        ("Image", .string(formatImageName(of: container, isTruncated: isTruncated))),
        ("Command", .string((isTruncated ? truncateWithEllipsis(command, toColumns: 20) : command).goQuoted)),
        ("CreatedAt", .string(formatGoTime(created))),
        ("RunningFor", .string(formatAgeSince(created, now: now) + " ago")),
        ("Ports", .string(ContainerPortFormatter.formatPorts(container["Ports"].array ?? []))),
        ("State", .string(container["State"].string ?? "")), ("Status", .string(container["Status"].string ?? "")),
        ("Size", .string(whole > 0 ? "\(size) (virtual \(formatDecimalSize(Double(whole), digits: 3)))" : size)),
        ("Labels", .string(formatLabels(container["Labels"]))),
        (
          "Mounts",
          .string(mounts.map { isTruncated ? truncateWithEllipsis($0, toColumns: 15) : $0 }.joined(separator: ","))
        ),
        ("LocalVolumes", .string(String(volumes))), ("Networks", .string(networks.joined(separator: ","))),
        ("Platform", .pointer(.any, nil)),
      ], labels: labels)
  }

  /// Joins the labels, sorted as whole `key=value` strings, so that `a.b=1` precedes `a=2`.
  private static func formatLabels(_ labels: JSON) -> String {
    (labels.fields ?? []).map { "\($0.key)=\($0.value.string ?? "")" }.sorted().joined(separator: ",")
  }

  private static func formatImageName(of container: JSON, isTruncated: Bool) -> String {
    let image = container["Image"].string ?? ""
    if image.isEmpty { return "<no image>" }
    guard isTruncated else { return image }
    // An image without a name is listed by its ID.
    if truncatedID(container["ImageID"].string ?? "") == truncatedID(image) { return truncatedID(image) }
    guard let reference = try? ImageReference(image) else { return image }
    return reference.tag.map { reference.familiarName + ":" + $0 } ?? reference.familiarName
  }
}

/// Formats a container's ports for listings, merging consecutive ports: `0.0.0.0:80-81->80-81/tcp`.
///
/// Source: docker/cli `cli/command/formatter/container.go` (`DisplayablePorts`).
package enum ContainerPortFormatter {
  private struct PortRange {
    var address: String
    var transport: String
    var ports: ClosedRange<Int64>
  }

  package static func formatPorts(_ ports: [JSON]) -> String {
    let sorted = ports.sorted { a, b in
      func sortKey(_ port: JSON) -> (Int64, String, Int64, String) {
        (port["PrivatePort"].int ?? 0, port["IP"].string ?? "", port["PublicPort"].int ?? 0, port["Type"].string ?? "")
      }
      return sortKey(a) < sortKey(b)
    }
    var runs: [PortRange] = []
    var singles: [String] = []
    for port in sorted {
      let target = port["PrivatePort"].int ?? 0
      let published = port["PublicPort"].int ?? 0
      let address = port["IP"].string ?? ""
      let transport = port["Type"].string ?? ""
      if !address.isEmpty, published != target {
        singles.append("\(bracketingIPv6(address)):\(published)->\(target)/\(transport)")
        continue
      }
      if let index = runs.lastIndex(where: { $0.address == address && $0.transport == transport }),
        runs[index].ports.upperBound + 1 == target
      {
        runs[index].ports = runs[index].ports.lowerBound...target
      } else if !runs.contains(where: {
        $0.address == address && $0.transport == transport && $0.ports.contains(target)
      }) {
        runs.append(PortRange(address: address, transport: transport, ports: target...target))
      }
    }
    let merged = runs.map { run in
      let duration =
        run.ports.count == 1 ? String(run.ports.lowerBound) : "\(run.ports.lowerBound)-\(run.ports.upperBound)"
      return (run.address.isEmpty ? "" : "\(bracketingIPv6(run.address)):\(duration)->")
        + "\(duration)/\(run.transport)"
    }
    return (merged + singles).joined(separator: ", ")
  }

  private static func bracketingIPv6(_ address: String) -> String { address.contains(":") ? "[\(address)]" : address }
}
