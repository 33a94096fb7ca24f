import Crypto
import DockerCLI
import EngineTypes
import SimBase

/// `docker compose run`: runs a command in a one-off container of a service.
///
/// Source: docker/compose `cmd/compose/run.go`, `pkg/compose/run.go`.
enum ComposeRunCommand {
  static let command = ComposeCommand(
    use: "run [OPTIONS] SERVICE [COMMAND] [ARGS...]", short: "Run a one-off command on a service", minimum: 1,
    options: [
      Option("build", nil, .bool, "Build image before starting container"),
      Option("cap-add", nil, .list, "Add Linux capabilities"),
      Option("cap-drop", nil, .list, "Drop Linux capabilities"),
      Option("detach", "d", .bool, "Run container in background and print container ID"),
      Option("entrypoint", nil, "Override the entrypoint of the image"),
      Option("env", "e", .texts, "Set environment variables"),
      Option("env-from-file", nil, .texts, "Set environment variables from file"),
      Option("interactive", "i", .bool, default: "true", "Keep STDIN open even if not attached")
        .withDefaultNote("(default true)"),
      Option("label", "l", .texts, "Add or override a label"), Option("name", nil, "Assign a name to the container"),
      Option("no-TTY", "T", .bool, "Disable pseudo-TTY allocation (default: auto-detected)")
        .withDefaultNote("(default true)"),
      Option("no-deps", nil, .bool, "Don't start linked services"),
      Option("publish", "p", .texts, "Publish a container's port(s) to the host"),
      Option("pull", nil, default: "policy", "Pull image before running (\"always\"|\"missing\"|\"never\")"),
      Option("quiet", "q", .bool, "Don't print anything to STDOUT"),
      Option("quiet-build", nil, .bool, "Suppress progress output from the build process"),
      Option("quiet-pull", nil, .bool, "Pull without printing progress information"),
      Option("remove-orphans", nil, .bool, "Remove containers for services not defined in the Compose file"),
      Option("rm", nil, .bool, "Automatically remove the container when it exits"),
      Option("service-ports", "P", .bool, "Run command with all service's ports enabled and mapped to the host"),
      Option(
        "use-aliases", nil, .bool,
        "Use the service's network useAliases in the network(s) the container connects to"),
      Option("user", "u", "Run as specified username or uid"), Option("volume", "v", .texts, "Bind mount a volume"),
      Option("workdir", "w", "Working directory inside the container"),
      Option("tty", "t", .bool, default: "true", hidden: true, "Allocate a pseudo-TTY"),
    ], endsFlagsAtArgument: true, run: run)

  private static func run(_ call: ComposeInvocation) throws(CLIError) {
    let flags = call.flags
    let name = call.arguments[0]
    var project = try call.loadProject([name])
    if flags.isOn("no-deps") { project = try project.selectingServices([name], reaching: .none) }
    _ = try project.service(name)
    let others = project.disablingServices([name])
    if !others.services.isEmpty { try startDependencies(others.withoutUnused, call) }
    let id = try createContainer(try applyingOverrides(try project.service(name), call), in: project, call)
    let engine = call.engine
    if flags.isOn("detach") {
      try engine.post("/containers/\(id)/start")
      return call.session.print(id)
    }
    let attachment = ContainerAttachment(
      id: id, hasInput: flags.isOn("interactive"), hasOutput: true, hasErrors: true, isTerminal: shouldAllocateTTY(call)
    )
    let condition = flags.isOn("rm") ? "removed" : "next-exit"
    let status = try attachment.attachStartAndWait(waitingFor: condition, in: call.session) { () throws(CLIError) in
      try engine.post("/containers/\(id)/start")
    }
    if status != 0 {
      // The real plugin prints an empty error message here.
      call.session.warn("")
      throw CLIError("", status: status)
    }
  }

  private static func shouldAllocateTTY(_ call: ComposeInvocation) -> Bool {
    if call.flags.isSet("no-TTY") { return !call.flags.isOn("no-TTY") }
    return call.session.host.isTerminal(.output) && call.session.host.isTerminal(.input)
  }

  /// Creates and starts the services that the one-off container depends on.
  private static func startDependencies(_ project: ComposeProject, _ call: ComposeInvocation) throws(CLIError) {
    try call.withProgress { (progress) throws(CLIError) in
      var options = ComposeCreateOptions()
      options.removesOrphans = call.flags.isOn("remove-orphans")
      options.ignoresOrphans = call.isEnvironmentFlagSet("COMPOSE_IGNORE_ORPHANS")
      options.isQuiet = call.flags.isOn("quiet-pull")
      try ProjectReconciler(call, project, options, progress).createMissingResources()
      try ServiceStarter(call: call, project: project, progress: progress).start()
    }
  }

  /// Returns the service with the overrides from the `run` flags applied.
  private static func applyingOverrides(_ original: ComposeProjectService, _ call: ComposeInvocation) throws(CLIError)
    -> ComposeProjectService
  {
    let flags = call.flags
    var service = original
    func jsonArray(_ texts: [String]) -> JSON { .array(texts.map { .string($0) }) }
    service.setField("tty", .bool(shouldAllocateTTY(call)))
    service.setField("stdin_open", .bool(flags.isOn("interactive")))
    if !flags.isOn("service-ports") {
      var ports: [JSON] = []
      for text in flags.allValues("publish") { ports += try ShortSyntaxExpander.parsePorts(text) }
      service.setField("ports", ports.isEmpty ? nil : .array(ports))
    }
    var volumes = service["volumes"].array ?? []
    for text in flags.allValues("volume") {
      let mount = try ShortSyntaxExpander.parseMount(.string(text))
      volumes.append(
        try ComposePathResolver(
          folder: call.session.host.workingDirectory, home: call.session.host.environmentVariable("HOME") ?? ""
        )
        .resolvingPaths(["services": ["x": ["volumes": [mount]]]])["services"]["x"]["volumes"][0])
    }
    if !volumes.isEmpty { service.setField("volumes", .array(volumes)) }
    let command = Array(call.arguments.dropFirst())
    if !command.isEmpty { service.setField("command", jsonArray(command)) }
    if flags.isSet("entrypoint") {
      do throws(FlagError) {
        service.setField(
          "entrypoint", jsonArray(try splitShellWords(flags.stringValue("entrypoint"), hasComments: false)))
      } catch {
        throw error.failure
      }
      if command.isEmpty { service.setField("command", .array([])) }
    }
    for (flag, key) in [("user", "user"), ("workdir", "working_dir")] where flags.isSet(flag) {
      service.setField(key, .string(flags.stringValue(flag)))
    }
    let variables = try EnvVariableReader.collectVariables(
      files: flags.allValues("env-from-file"), flags: flags.allValues("env"), in: call.session.host)
    var environment = service["environment"].fields == nil ? JSON.object([]) : service["environment"]
    for text in variables { if let (key, value) = text.splitOnce("=") { environment[field: key] = .string(value) } }
    service.setField("environment", environment)
    for (flag, key, other) in [("cap-add", "cap_add", "cap_drop"), ("cap-drop", "cap_drop", "cap_add")] {
      let given = flags.allValues(flag)
      if given.isEmpty { continue }
      service.setField(key, jsonArray(service[key].texts + given))
      service.setField(other, jsonArray(service[other].texts.filter { !given.contains($0) }))
    }
    var labels = service["labels"].textTable
    for (key, value) in flags.keyValueMap("label") { labels[key] = value }
    if !labels.isEmpty { service.setField("labels", .object(labels.map { .init($0.key, .string($0.value)) })) }
    service.setField("restart", nil)
    if var deploy = service.json[field: "deploy"] {
      deploy[field: "restart_policy"] = nil
      service.setField("deploy", deploy)
    }
    return service
  }

  /// Creates the one-off container and returns its ID.
  private static func createContainer(
    _ service: ComposeProjectService, in project: ComposeProject, _ call: ComposeInvocation
  )
    throws(CLIError) -> String
  {
    let flags = call.flags
    var alone = try project.selectingServices([service.name], reaching: .none).withoutUnused
    alone.services[service.name] = service
    if flags.isOn("build") { alone.services[service.name]?.setField("pull_policy", "build") }
    if flags.isSet("pull") { alone.services[service.name]?.setField("pull_policy", .string(flags.stringValue("pull"))) }
    let images = try call.withProgress { (progress) throws(CLIError) in
      var supply = ProjectImageProvider(call: call, project: alone)
      supply.isQuiet = flags.isOn("quiet-pull")
      let images = try supply.ensureImages(progress)
      let resources = ProjectResourceProvisioner(call: call, project: alone, progress: progress)
      _ = (try resources.ensureNetworks(), try resources.ensureVolumes())
      return images
    }
    if !flags.isOn("no-deps") {
      let quiet = ComposeProgressDisplay(session: call.session, mode: .quiet, title: "")
      let replicas = try call.engine.listComposeContainers(ComposeContainerQuery(project: project.name, oneOffs: .with))
      try DependencyWaiter(call: call, project: project, progress: quiet)
        .wait(for: service.dependencies, by: service.name, among: replicas)
    }
    // The slug must be unique. A hash of the time and the arguments replaces Compose's random value.
    let slug = SHA256.hexDigest("\(project.name) \(service.name) \(call.session.now.rfc3339Nano) \(call.arguments)")
    let given = flags.stringValue("name")
    let separator = project.separator
    let name =
      given.isEmpty
      ? [project.name, service.name, "run", String(slug.prefix(12))].joined(separator: separator) : given
    var request = ComposeContainerCreateRequest(project: project, service: service, number: nil, name: name)
    request.imageID = images[project.imageName(of: service)] ?? ""
    request.labels = [(ComposeLabel.oneOff, "True"), (ComposeLabel.slug, slug)]
    request.hasAliases = flags.isOn("use-aliases")
    request.takesInput = flags.isOn("interactive") && !flags.isOn("detach")
    request.removesItself = flags.isOn("rm")
    let replica = try call.engine.createComposeContainer(request, named: name) { call.notices.warn($0) }
    try InlineSecretWriter(call: call, project: project, service: service).write(into: replica.id)
    return replica.id
  }
}
