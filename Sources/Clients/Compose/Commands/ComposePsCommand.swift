import DockerCLI
import EngineTypes
import GoTemplate
import SimBase

/// `docker compose ps`: the containers of a project.
///
/// Source: docker/compose `cmd/compose/ps.go`, `pkg/compose/ps.go`, `cmd/formatter/container.go`.
enum ComposePsCommand {
  static let command = ComposeCommand(
    use: "ps [OPTIONS] [SERVICE...]", short: "List containers",
    options: [
      CLIOption("all", "a", .bool, "Show all stopped containers (including those created by the run command)"),
      CLIOption("filter", nil, "Filter services by a property (supported filters: status)"),
      CLIOption("format", nil, default: "table", SharedCLIFlags.tableFormat.usage),
      CLIOption("no-trunc", nil, .bool, "Don't truncate output"),
      CLIOption("orphans", nil, .bool, default: "true", "Include orphaned services (not declared by project)")
        .withDefaultValueNote("(default true)"),
      CLIOption("quiet", "q", .bool, "Only display IDs"), CLIOption("services", nil, .bool, "Display services"),
      CLIOption(
        "status", nil, .texts,
        "Filter services by status. Values: [paused | restarting | removing | running | dead | created | exited]"),
    ], legacy: LegacyComposePsCommand.run, run: run)

  private static let listing = ListCommandFormatter(
    headers: [
      ("ID", "CONTAINER ID"), ("Name", "NAME"), ("Project", "PROJECT"), ("Service", "SERVICE"), ("Image", "IMAGE"),
      ("Command", "COMMAND"), ("CreatedAt", "CREATED AT"), ("RunningFor", "CREATED"), ("Ports", "PORTS"),
      ("State", "STATE"), ("Status", "STATUS"), ("Size", "SIZE"), ("Labels", "LABELS"),
    ],
    table: "{{.Name}}\t{{.Image}}\t{{.Command}}\t{{.Service}}\t{{.RunningFor}}\t{{.Status}}\t{{.Ports}}")

  private static func run(_ call: ComposeInvocation) throws(CLIError) {
    let flags = call.flags
    var statuses = flags.allValues("status")
    let filter = flags.stringValue("filter")
    if !filter.isEmpty {
      guard let (key, value) = filter.splitOnce("=") else {
        throw CLIError("arguments to --filter should be in form KEY=VAL")
      }
      if key != "status" { throw CLIError("unknown filter \(key)") }
      statuses.append(value)
    }
    let (project, name) = try call.loadProjectOrJustItsName(services: call.arguments)
    var services = call.arguments
    if let project {
      for service in services { _ = try project.service(service) }
      if services.isEmpty, !flags.boolValue("orphans") { services = project.services.keys }
    }
    let hasAll = flags.boolValue("all") || !statuses.isEmpty
    var replicas = try call.engine.listComposeContainers(
      ComposeContainerQuery(
        project: name.lowercased(), oneOffs: hasAll ? .with : .without, includesStopped: hasAll, services: services))
    if !statuses.isEmpty { replicas = replicas.filter { statuses.contains($0.state) } }
    replicas.sort { $0.name < $1.name }
    if flags.boolValue("quiet") {
      for replica in replicas { call.session.print(replica.id) }
      return
    }
    if flags.boolValue("services") {
      var names: [String] = []
      for replica in replicas where !names.contains(replica.service) { names.append(replica.service) }
      return call.session.print(names.joined(separator: "\n"))
    }
    var rows: [TableRow] = []
    for replica in replicas { rows.append(try makeTableRow(for: replica, invocation: call)) }
    let format = flags.stringValue("format")
    call.session.write(try listing.formatRows(rows, format: format, quiet: false))
  }

  private static func makeTableRow(for replica: ComposeContainer, invocation: ComposeInvocation) throws(CLIError)
    -> TableRow
  {
    let isShort = !invocation.flags.boolValue("no-trunc")
    let state = try invocation.engine.get("/containers/\(replica.id)/json")["State"]
    let hasEnded = ["exited", "dead"].contains(state["Status"].string)
    let health = state["Status"].string == "running" ? state["Health"]["Status"].string ?? "" : ""
    // The row of `docker ps` has most of the fields.
    let row = ContainerListCommand.makeTableRow(replica.json, isTruncated: isShort, now: invocation.session.now)
    let fields = row.fields.filter { $0.name != "Platform" && $0.name != "Image" }.map { ($0.name, $0.value) }
    let ports = (replica.json["Ports"].array ?? []).sorted {
      ($0["PrivatePort"].int ?? 0) < ($1["PrivatePort"].int ?? 0)
    }
    let publishers = ports.map { port in
      JSON.object([
        .init("URL", .string(port["IP"].string ?? "")), .init("TargetPort", .int(port["PrivatePort"].int ?? 0)),
        .init("PublishedPort", .int(port["PublicPort"].int ?? 0)), .init("Protocol", port["Type"]),
      ])
    }
    let own: [(String, GoValue)] = [
      ("Name", .string(replica.name)), ("Image", .string(replica.json["Image"].string ?? "")),
      ("Service", .string(replica.service)), ("Project", .string(replica.labelValue(ComposeLabel.project))),
      ("ExitCode", .int(hasEnded ? state["ExitCode"].int ?? 0 : 0)), ("Health", .string(health)),
      ("Publishers", GoValue(untyped: .array(publishers))),
    ]
    return TableRow("formatter.ContainerContext", fields + own, labels: row.labels)
  }
}

extension CLIOption {
  /// Returns a copy of the option whose help text ends with `note` instead of the usual `(default …)` suffix.
  func withDefaultValueNote(_ note: String) -> CLIOption {
    var option = self
    option.usage += " " + note
    option.shownDefault = ""
    return option
  }
}
