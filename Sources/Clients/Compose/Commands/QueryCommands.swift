import DockerCLI
import EngineTypes
import SimBase

/// `docker compose top`: the processes of a project's containers.
///
/// Source: docker/compose `cmd/compose/top.go`.
enum ComposeTopCommand {
  static let command = ComposeCommand(
    use: "top [SERVICES...]", short: "Display the running processes",
    run: { (call: ComposeInvocation) throws(CLIError) in
      let name = try call.projectName().lowercased()
      let replicas = try call.engine.listComposeContainers(
        ComposeContainerQuery(project: name, oneOffs: .with, includesStopped: false)
      )
      .filter { call.arguments.isEmpty || call.arguments.contains($0.service) }.sorted { $0.name < $1.name }
      var titles = ["SERVICE", "#"]
      var rows: [[String: String]] = []
      for replica in replicas {
        let answer = try call.engine.get("/containers/\(replica.id)/top")
        let own = answer["Titles"].stringElements
        for title in own where !titles.contains(title) { titles.append(title) }
        for process in answer["Processes"].array ?? [] {
          var row = ["SERVICE": replica.service, "#": replica.labelValue(ComposeLabel.number)]
          for (title, cell) in zip(own, process.stringElements) { row[title] = cell }
          rows.append(row)
        }
      }
      if rows.isEmpty { return }
      // CMD is the widest column, so it goes last.
      if let index = titles.firstIndex(of: "CMD") { titles.append(titles.remove(at: index)) }
      let lines = [titles] + rows.map { row in titles.map { row[$0] ?? "-" } }
      call.session.write(
        TabWriter(minimum: 4, padding: 2).alignTabSeparatedColumns(
          lines.map { $0.joined(separator: "\t") + "\n" }.joined()))
    })
}

/// `docker compose port`: prints the host address on which a container port is published.
enum ComposePortCommand {
  static let command = ComposeCommand(
    use: "port [OPTIONS] SERVICE PRIVATE_PORT", short: "Print the public port for a port binding",
    minimumArgumentCount: 2,
    options: [
      CLIOption("index", nil, .int, "Index of the container if service has multiple replicas"),
      CLIOption("protocol", nil, default: "tcp", "tcp or udp"),
    ],
    run: { (call: ComposeInvocation) throws(CLIError) in
      let port: UInt64
      do throws(FlagError) { port = try parseGoUint(call.arguments[1], bits: 16) } catch { throw error.failure }
      let project = try call.projectName().lowercased()
      let replica = try call.engine.findRunningContainer(
        of: call.arguments[0], in: project, number: Int(call.flags.intValue("index")))
      let transport = call.flags.stringValue("protocol").lowercased()
      let ports = replica.json["Ports"].array ?? []
      if let found = ports.first(where: { $0["PrivatePort"].int == Int64(port) && $0["Type"].string == transport }) {
        return call.session.print("\(found["IP"].string ?? ""):\(found["PublicPort"].int ?? 0)")
      }
      let others = ports.map { "\($0["PublicPort"].int ?? 0)/\($0["Type"].string ?? "")" }
      throw CLIError(
        "no port \(port)/\(transport) for container \(replica.name): \(others.joined(separator: ", "))")
    })
}

/// `docker compose images`: lists the images that a project's containers use.
///
/// Source: docker/compose `cmd/compose/images.go`, `pkg/compose/images.go`.
enum ComposeImagesCommand {
  static let command = ComposeCommand(
    use: "images [OPTIONS] [SERVICE...]", short: "List images used by the created containers",
    options: [
      CLIOption("format", nil, default: "table", "Format the output. Values: [table | json]"),
      CLIOption("quiet", "q", .bool, "Only display IDs"),
    ], run: run)

  private static func run(_ call: ComposeInvocation) throws(CLIError) {
    let query = ComposeContainerQuery(
      project: try call.projectName().lowercased(), oneOffs: .with, requiresConfigHash: false)
    let replicas = try call.engine.listComposeContainers(query)
      .filter { call.arguments.isEmpty || call.arguments.contains($0.service) }.sorted { $0.name < $1.name }
    var rows: [[String]] = []
    var ids: [String] = []
    for replica in replicas {
      let name = replica.json["Image"].string ?? ""
      let image = try call.engine.get("/images/\(pathEscaped(name))/json")
      let id = image["Id"].string ?? ""
      if !ids.contains(id) { ids.append(id) }
      let reference = isFullImageID(name) ? nil : (try? ImageReference(name))?.withDefaultTag
      let tagged = image["Metadata"]["LastTagTime"].string.flatMap { Timestamp(rfc3339: $0) }
      let platform = [image["Os"], image["Architecture"], image["Variant"]].compactMap(\.string).filter { !$0.isEmpty }
      rows.append([
        replica.name, reference?.familiarName ?? "<none>", reference?.tag ?? "<none>", platform.joined(separator: "/"),
        truncatedID(id), formatDecimalSize(Double(image["Size"].int ?? 0), digits: 3),
        formatAgeSince(tagged, now: call.session.now) + " ago",
      ])
    }
    if call.flags.boolValue("quiet") {
      for id in ids { call.session.print(id.splitOnce(":")?.after ?? id) }
      return
    }
    try call.printRows(
      rows, headers: ["CONTAINER", "REPOSITORY", "TAG", "PLATFORM", "IMAGE ID", "SIZE", "CREATED"],
      jsonKeys: ["ContainerName", "Repository", "Tag", "Platform", "ID", "Size", "LastTagTime"])
  }
}

/// `docker compose version`: prints the Compose version.
enum ComposeVersionCommand {
  static let command = ComposeCommand(
    use: "version [OPTIONS]", short: "Show the Docker Compose version information",
    options: [
      CLIOption("format", "f", "Format the output. Values: [pretty | json]. (Default: pretty)"),
      CLIOption("short", nil, .bool, "Shows only Compose's version number"),
    ],
    run: { (call: ComposeInvocation) throws(CLIError) in
      let version = ComposeCommandLine.version
      if call.flags.boolValue("short") { return call.session.print(version) }
      if call.flags.stringValue("format") == "json" { return call.session.print("{\"version\":\"v\(version)\"}") }
      call.session.print("Docker Compose version v\(version)")
    })
}
