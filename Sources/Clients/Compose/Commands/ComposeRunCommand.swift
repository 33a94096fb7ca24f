import Crypto
import DockerCLI
import EngineTypes
import SimBase

/// `docker compose run`: runs a command in a one-off container of a service.
///
/// Source: docker/compose `cmd/compose/run.go`, `pkg/compose/run.go`.
enum ComposeRunCommand {
  static let command = ComposeCommand(
    use: "run [OPTIONS] SERVICE [COMMAND] [ARGS...]", short: "Run a one-off command on a service",
    minimumArgumentCount: 1,
    options: [
      CLIOption("build", nil, .bool, "Build image before starting container"),
      CLIOption("cap-add", nil, .list, "Add Linux capabilities"),
      CLIOption("cap-drop", nil, .list, "Drop Linux capabilities"),
      CLIOption("detach", "d", .bool, "Run container in background and print container ID"),
      CLIOption("entrypoint", nil, "Override the entrypoint of the image"),
      CLIOption("env", "e", .texts, "Set environment variables"),
      CLIOption("env-from-file", nil, .texts, "Set environment variables from file"),
      CLIOption("interactive", "i", .bool, default: "true", "Keep STDIN open even if not attached")
        .withDefaultValueNote("(default true)"),
      CLIOption("label", "l", .texts, "Add or override a label"),
      CLIOption("name", nil, "Assign a name to the container"),
      CLIOption("no-TTY", "T", .bool, "Disable pseudo-TTY allocation (default: auto-detected)")
        .withDefaultValueNote("(default true)"),
      CLIOption("no-deps", nil, .bool, "Don't start linked services"),
      CLIOption("publish", "p", .texts, "Publish a container's port(s) to the host"),
      CLIOption("pull", nil, default: "policy", "Pull image before running (\"always\"|\"missing\"|\"never\")"),
      CLIOption("quiet", "q", .bool, "Don't print anything to STDOUT"),
      CLIOption("quiet-build", nil, .bool, "Suppress progress output from the build process"),
      CLIOption("quiet-pull", nil, .bool, "Pull without printing progress information"),
      CLIOption("remove-orphans", nil, .bool, "Remove containers for services not defined in the Compose file"),
      CLIOption("rm", nil, .bool, "Automatically remove the container when it exits"),
      CLIOption("service-ports", "P", .bool, "Run command with all service's ports enabled and mapped to the host"),
      CLIOption(
        "use-aliases", nil, .bool,
        "Use the service's network useAliases in the network(s) the container connects to"),
      CLIOption("user", "u", "Run as specified username or uid"),
      CLIOption("volume", "v", .texts, "Bind mount a volume"),
      CLIOption("workdir", "w", "Working directory inside the container"),
      CLIOption("tty", "t", .bool, default: "true", hidden: true, "Allocate a pseudo-TTY"),
    ], endsFlagsAtArgument: true, run: run)

  private static func run(_ call: ComposeInvocation) throws(CLIError) {
    let flags = call.flags
    let name = call.arguments[0]
    var project = try call.loadProject(services: [name])
    if flags.boolValue("no-deps") { project = try project.selectingServices([name], including: .none) }
    _ = try project.service(name)
    let others = project.disablingServices([name])
    if !others.services.isEmpty { try startDependencies(in: others.withoutUnusedResources, invocation: call) }
    let id = try createContainerReturningID(
      for: try applyingOverrides(to: try project.service(name), from: call), in: project, invocation: call)
    let engine = call.engine
    if flags.boolValue("detach") {
      try engine.post("/containers/\(id)/start")
      return call.session.print(id)
    }
    let attachment = ContainerStreamAttacher(
      id: id, hasInput: flags.boolValue("interactive"), hasOutput: true, hasErrors: true,
      isTerminal: shouldAllocateTTY(call)
    )
    let condition = flags.boolValue("rm") ? "removed" : "next-exit"
    let status = try attachment.attachAndRunReturningExitStatus(waitCondition: condition, in: call.session) {
      () throws(CLIError) in
      try engine.post("/containers/\(id)/start")
    }
    if status != 0 {
      // The real plugin prints an empty error message here.
      call.session.printError("")
      throw CLIError("", status: status)
    }
  }

  private static func shouldAllocateTTY(_ invocation: ComposeInvocation) -> Bool {
    if invocation.flags.isSet("no-TTY") { return !invocation.flags.boolValue("no-TTY") }
    return invocation.session.host.isTerminal(.output) && invocation.session.host.isTerminal(.input)
  }

  /// Creates and starts the services that the one-off container depends on.
  private static func startDependencies(in project: ComposeProject, invocation: ComposeInvocation) throws(CLIError) {
    try invocation.withProgress { (progress) throws(CLIError) in
      var options = ComposeCreateOptions()
      options.removesOrphans = invocation.flags.boolValue("remove-orphans")
      options.ignoresOrphans = invocation.isEnvironmentFlagSet("COMPOSE_IGNORE_ORPHANS")
      options.isQuiet = invocation.flags.boolValue("quiet-pull")
      try ComposeProjectReconciler(invocation, project, options, progress).createMissingResources()
      try ComposeServiceStarter(call: invocation, project: project, progress: progress).startAllServices()
    }
  }

  /// Returns the service with the overrides from the `run` flags applied.
  private static func applyingOverrides(to original: ComposeService, from invocation: ComposeInvocation)
    throws(CLIError)
    -> ComposeService
  {
    let flags = invocation.flags
    var service = original
    func jsonArray(_ texts: [String]) -> JSON { .array(texts.map { .string($0) }) }
    service.setField("tty", to: .bool(shouldAllocateTTY(invocation)))
    service.setField("stdin_open", to: .bool(flags.boolValue("interactive")))
    if !flags.boolValue("service-ports") {
      var ports: [JSON] = []
      for text in flags.allValues("publish") { ports += try ComposeShortSyntaxExpander.parsePorts(text) }
      service.setField("ports", to: ports.isEmpty ? nil : .array(ports))
    }
    var volumes = service["volumes"].array ?? []
    for text in flags.allValues("volume") {
      let mount = try ComposeShortSyntaxExpander.parseMount(.string(text))
      volumes.append(
        try ComposePathResolver(
          folder: invocation.session.host.workingDirectory,
          home: invocation.session.host.environmentVariable("HOME") ?? ""
        )
        .resolvingPaths(["services": ["x": ["volumes": [mount]]]])["services"]["x"]["volumes"][0])
    }
    if !volumes.isEmpty { service.setField("volumes", to: .array(volumes)) }
    let command = Array(invocation.arguments.dropFirst())
    if !command.isEmpty { service.setField("command", to: jsonArray(command)) }
    if flags.isSet("entrypoint") {
      do throws(FlagError) {
        service.setField(
          "entrypoint", to: jsonArray(try splitShellWords(flags.stringValue("entrypoint"), hasComments: false)))
      } catch {
        throw error.failure
      }
      if command.isEmpty { service.setField("command", to: .array([])) }
    }
    for (flag, key) in [("user", "user"), ("workdir", "working_dir")] where flags.isSet(flag) {
      service.setField(key, to: .string(flags.stringValue(flag)))
    }
    let variables = try EnvFileAndFlagReader.collectVariables(
      files: flags.allValues("env-from-file"), flags: flags.allValues("env"), in: invocation.session.host)
    var environment = service["environment"].fields == nil ? JSON.object([]) : service["environment"]
    for text in variables { if let (key, value) = text.splitOnce("=") { environment[field: key] = .string(value) } }
    service.setField("environment", to: environment)
    for (flag, key, other) in [("cap-add", "cap_add", "cap_drop"), ("cap-drop", "cap_drop", "cap_add")] {
      let given = flags.allValues(flag)
      if given.isEmpty { continue }
      service.setField(key, to: jsonArray(service[key].stringElements + given))
      service.setField(other, to: jsonArray(service[other].stringElements.filter { !given.contains($0) }))
    }
    var labels = service["labels"].stringMap
    for (key, value) in flags.keyValueMap("label") { labels[key] = value }
    if !labels.isEmpty { service.setField("labels", to: .object(labels.map { .init($0.key, .string($0.value)) })) }
    service.setField("restart", to: nil)
    if var deploy = service.json[field: "deploy"] {
      deploy[field: "restart_policy"] = nil
      service.setField("deploy", to: deploy)
    }
    return service
  }

  /// Creates the one-off container and returns its ID.
  private static func createContainerReturningID(
    for service: ComposeService, in project: ComposeProject, invocation: ComposeInvocation
  )
    throws(CLIError) -> String
  {
    let flags = invocation.flags
    var alone = try project.selectingServices([service.name], including: .none).withoutUnusedResources
    alone.services[service.name] = service
    if flags.boolValue("build") { alone.services[service.name]?.setField("pull_policy", to: "build") }
    if flags.isSet("pull") {
      alone.services[service.name]?.setField("pull_policy", to: .string(flags.stringValue("pull")))
    }
    let images = try invocation.withProgress { (progress) throws(CLIError) in
      var supply = ComposeImageProvisioner(call: invocation, project: alone)
      supply.isQuiet = flags.boolValue("quiet-pull")
      let images = try supply.ensureImagesReturningIDs(progress: progress)
      let resources = NetworkAndVolumeProvisioner(call: invocation, project: alone, progress: progress)
      _ = (try resources.ensureNetworksReturningIDs(), try resources.ensureVolumesReturningNames())
      return images
    }
    if !flags.boolValue("no-deps") {
      let quiet = ComposeProgressDisplay(session: invocation.session, mode: .quiet, title: "")
      let replicas = try invocation.engine.listComposeContainers(
        ComposeContainerQuery(project: project.name, oneOffs: .with))
      try ServiceDependencyWaiter(call: invocation, project: project, progress: quiet)
        .waitForDependencies(service.dependencies, ofService: service.name, amongContainers: replicas)
    }
    // The slug must be unique. A hash of the time and the arguments replaces Compose's random value.
    let slug = SHA256.hexDigest(
      "\(project.name) \(service.name) \(invocation.session.now.rfc3339Nano) \(invocation.arguments)")
    let given = flags.stringValue("name")
    let separator = project.separator
    let name =
      given.isEmpty
      ? [project.name, service.name, "run", String(slug.prefix(12))].joined(separator: separator) : given
    var request = ComposeCreateRequestBuilder(project: project, service: service, number: nil, name: name)
    request.imageID = images[project.imageName(of: service)] ?? ""
    request.labels = [(ComposeLabel.oneOff, "True"), (ComposeLabel.slug, slug)]
    request.hasAliases = flags.boolValue("use-aliases")
    request.takesInput = flags.boolValue("interactive") && !flags.boolValue("detach")
    request.removesItself = flags.boolValue("rm")
    let replica = try invocation.engine.createComposeContainer(request, named: name) { invocation.notices.warn($0) }
    try InlineSecretAndConfigCopier(call: invocation, project: project, service: service).copySecretsAndConfigs(
      intoContainer: replica.id)
    return replica.id
  }
}
