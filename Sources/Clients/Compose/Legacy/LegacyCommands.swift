import DockerCLI
import EngineTypes
import SimBase

// Commands whose output in docker-compose 1.29 differs from the plugin's. `LegacyComposeProgressDisplay` has the
// progress lines.

/// `docker-compose up`: warns if the engine is in swarm mode, then runs `up`.
enum LegacyComposeUpCommand {
  private static let swarmNote = """
    The Docker Engine you're using is running in swarm mode.

    Compose does not use swarm mode to deploy services to multiple nodes in a swarm. All containers will be scheduled on the current node.

    To deploy your application across the swarm, use `docker stack deploy`.

    """

  static func run(_ call: ComposeInvocation) throws(CLIError) {
    if try call.engine.get("/info")["Swarm"]["LocalNodeState"].string == "active" { call.notices.warn(swarmNote) }
    try ComposeUpCommand.run(call)
  }
}

/// `docker-compose push`: pushes images and prints the output of `docker push`.
enum LegacyComposePushCommand {
  static func run(_ call: ComposeInvocation) throws(CLIError) {
    for (name, service) in try call.loadProject(services: call.arguments).services where service.hasBuild {
      guard let image = service.image else { continue }
      let reference = try ImageReference(argument: image).withDefaultTag
      call.session.printError("Pushing \(name) (\(reference.familiarName):\(reference.tag ?? "latest"))...")
      let login = HTTPHeader(
        "X-Registry-Auth", RegistryCredentialLookup(session: call.session).authHeader(for: reference.name))
      let answer = try call.engine.openStream(
        method: "POST", path: "/images/\(pathEscaped(reference.familiarName))/push",
        query: ["tag": reference.tag ?? "latest"],
        headers: [login])
      var printer = ProgressPrinter(session: call.session)
      try printer.printJSONProgressStream(answer)
    }
  }
}

/// `docker-compose build`: builds images and also reports the services that it skips.
enum LegacyComposeBuildCommand {
  static func run(_ call: ComposeInvocation) throws(CLIError) {
    let project = try call.loadProject(services: call.arguments)
    for (name, service) in project.services {
      if !call.arguments.isEmpty, !call.arguments.contains(name) { continue }
      call.session.printError(service.hasBuild ? "Building \(name)" : "\(name) uses an image, skipping")
      if service.hasBuild {
        try ComposeBuildCommand.makeImageBuilder(call, project: project).buildImage(of: service, addingLabels: false)
      }
    }
  }
}

extension ComposeImageProvisioner {
  /// Pulls as docker-compose 1.29 did: prints the service's name, then the output of `docker pull`.
  func pullLikeComposeV1ReturningImageID(_ service: ComposeService) throws(CLIError) -> String? {
    let image = service.image ?? ""
    call.session.printError("Pulling \(service.name) (\(image))...")
    let reference = try ImageReference(argument: image).withDefaultTag
    try ImagePullCommand.pullImage(reference, platform: "", in: call.session, to: .output, isQuiet: isQuiet)
    return try call.engine.get("/images/\(pathEscaped(image))/json")["Id"].string
  }
}

/// `docker-compose ps`: lists all containers of a project under centred headers.
///
/// **Differs from Docker:** a table that is wider than the terminal is not wrapped.
/// Source: docker/compose 1.29.2 `compose/cli/main.py` (`ps`), `compose/container.py`, `compose/cli/formatter.py`.
enum LegacyComposePsCommand {
  static func run(_ call: ComposeInvocation) throws(CLIError) {
    let project = try call.loadProject(services: call.arguments)
    let replicas = try call.engine.listComposeContainers(
      ComposeContainerQuery(project: project.name, services: call.arguments)
    )
    .sorted { $0.name < $1.name }
    if call.flags.boolValue("quiet") {
      for replica in replicas { call.session.print(replica.id) }
      return
    }
    if call.flags.boolValue("services") {
      for name in project.services.keys { call.session.print(name) }
      return
    }
    var rows: [[String]] = []
    for replica in replicas {
      let container = try call.engine.get("/containers/\(replica.id)/json")
      rows.append([
        replica.name, formatCommand(container["Config"]), formatState(container["State"]),
        formatPorts(replica.json["Ports"]),
      ])
    }
    call.session.write(formatTable(headers: ["Name", "Command", "State", "Ports"], rows: rows))
  }

  private static func formatCommand(_ config: JSON) -> String {
    let commandText = (config["Entrypoint"].stringElements + config["Cmd"].stringElements).joined(separator: " ")
    return commandText.count > 30 ? commandText.prefix(26) + " ..." : commandText
  }

  private static func formatState(_ state: JSON) -> String {
    if state["Paused"].bool == true { return "Paused" }
    if state["Restarting"].bool == true { return "Restarting" }
    if state["Running"].bool != true { return "Exit \(state["ExitCode"].int ?? 0)" }
    guard let health = state["Health"]["Status"].string, health != "none" else { return "Up" }
    return "Up (\(health == "starting" ? "health: starting" : health))"
  }

  private static func formatPorts(_ json: JSON) -> String {
    var targets = SortedMap<String, [String]>()
    for port in json.array ?? [] {
      let target = "\(port["PrivatePort"].int ?? 0)/\(port["Type"].string ?? "")"
      let published = port["PublicPort"].int.flatMap { $0 == 0 ? nil : "\(port["IP"].string ?? ""):\($0)->" } ?? ""
      if !published.isEmpty || targets[target] == nil { targets[target, default: []].append(published + target) }
    }
    let sorted = targets.map { $0 }.sorted {
      (Int($0.key.splitOnce("/")?.before ?? "") ?? 0) < (Int($1.key.splitOnce("/")?.before ?? "") ?? 0)
    }
    return sorted.map { $0.value.joined(separator: ",") }.joined(separator: ", ")
  }

  /// Formats a table with centred headers and left-aligned cells.
  static func formatTable(headers: [String], rows: [[String]]) -> String {
    let widths = headers.indices.map { column in ([headers] + rows).map { displayWidth($0[column]) }.max() ?? 0 }
    let head = zip(headers, widths).map { title, width in
      (String(repeating: " ", count: (width - title.count) / 2) + title).padded(to: width)
    }
    let lines = rows.map { row in zip(row, widths).map { $0.padded(to: $1) }.joined(separator: "   ") }
    let dashes = String(repeating: "-", count: widths.reduce(3 * (widths.count - 1), +))
    return ([head.joined(separator: "   "), dashes] + lines).map { $0 + "\n" }.joined()
  }
}
