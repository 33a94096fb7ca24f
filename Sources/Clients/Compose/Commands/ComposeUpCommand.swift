import DockerCLI
import EngineTypes
import SimBase

/// `docker compose up`: creates and starts the services of the Compose file.
///
/// **Differs from Docker:** no interactive menu and no `--watch`; a second ^C does nothing more than the first.
/// Source: docker/compose `cmd/compose/up.go`, `pkg/compose/up.go`.
enum ComposeUpCommand {
  static let command = ComposeCommand(
    use: "up [OPTIONS] [SERVICE...]", short: "Create and start containers",
    options: ComposeCreateFlags.options + [
      CLIOption(
        "abort-on-container-exit", nil, .bool,
        "Stops all containers if any container was stopped. Incompatible with -d"),
      CLIOption(
        "abort-on-container-failure", nil, .bool,
        "Stops all containers if any container exited with failure. Incompatible with -d"),
      CLIOption(
        "always-recreate-deps", nil, .bool, "Recreate dependent containers. Incompatible with --no-recreate."),
      CLIOption(
        "attach", nil, .texts,
        "Restrict attaching to the specified services. Incompatible with --attach-dependencies."),
      CLIOption("attach-dependencies", nil, .bool, "Automatically attach to log output of dependent services"),
      CLIOption("detach", "d", .bool, "Detached mode: Run containers in the background"),
      CLIOption(
        "exit-code-from", nil,
        "Return the exit code of the selected service container. Implies --abort-on-container-exit"),
      CLIOption(
        "menu", nil, .bool,
        "Enable interactive shortcuts when running attached. Incompatible with --detach. Can also be enable/disable by"
          + " setting COMPOSE_MENU environment var."
      ),
      CLIOption("no-attach", nil, .texts, "Do not attach (stream logs) to the specified services"),
      CLIOption("no-color", nil, .bool, "Produce monochrome output"),
      CLIOption("no-deps", nil, .bool, "Don't start linked services"),
      CLIOption("no-log-prefix", nil, .bool, "Don't print prefix in logs"),
      CLIOption("no-start", nil, .bool, "Don't start the services after creating them"),
      CLIOption("quiet-build", nil, .bool, "Suppress the build output"),
      CLIOption(
        "renew-anon-volumes", "V", .bool,
        "Recreate anonymous volumes instead of retrieving data from the previous containers"),
      CLIOption(
        "timeout", "t", .int,
        "Use this timeout in seconds for container shutdown when attached or when containers are already running"),
      CLIOption("timestamps", nil, .bool, "Show timestamps"),
      CLIOption("wait", nil, .bool, "Wait for services to be running|healthy. Implies detached mode."),
      CLIOption("wait-timeout", nil, .int, "Maximum duration in seconds to wait for the project to be running|healthy"),
      CLIOption(
        "watch", "w", .bool, "Watch source code and rebuild/refresh containers when files are updated."),
    ], legacy: LegacyComposeUpCommand.run, run: run)

  static func run(_ call: ComposeInvocation) throws(CLIError) {
    try validateFlags(call.flags)
    var project = try call.loadProject(services: call.arguments)
    if project.services.isEmpty { throw CLIError("no service selected") }
    try ComposeCreateFlags.applyFlags(of: call, to: &project)
    if call.flags.boolValue("no-deps") { project = try project.selectingServices(call.arguments, including: .none) }
    let code = call.flags.stringValue("exit-code-from")
    if !code.isEmpty { _ = try project.service(code) }
    if call.flags.boolValue("no-start") {
      return try ComposeCreateCommand.createContainers(of: project, invocation: call, progressTitle: "Creating")
    }
    if call.flags.boolValue("detach") || call.flags.boolValue("wait") {
      return try startDetached(project, invocation: call)
    }
    try startAttached(project, invocation: call)
  }

  private static func validateFlags(_ flags: ParsedFlags) throws(CLIError) {
    let abortsOnExit = flags.boolValue("abort-on-container-exit") || flags.isSet("exit-code-from")
    let abortsOnFailure = flags.boolValue("abort-on-container-failure")
    if flags.boolValue("watch") { throw CLIError("the built-in docker compose has no --watch") }
    if flags.boolValue("abort-on-container-exit"), abortsOnFailure {
      throw CLIError("--abort-on-container-failure cannot be combined with --abort-on-container-exit")
    }
    let isBound =
      flags.boolValue("attach-dependencies") || abortsOnExit || abortsOnFailure || !flags.allValues("attach").isEmpty
    if flags.boolValue("wait"), isBound {
      throw CLIError("--wait cannot be combined with --abort-on-container-exit, --attach or --attach-dependencies")
    }
    if flags.boolValue("detach"), isBound {
      throw CLIError(
        "--detach cannot be combined with --abort-on-container-exit, --abort-on-container-failure, --attach,"
          + " --attach-dependencies or --watch")
    }
    if !flags.allValues("attach").isEmpty, flags.boolValue("attach-dependencies") {
      throw CLIError("cannot combine --attach and --attach-dependencies")
    }
    for (a, b) in [
      ("no-recreate", "renew-anon-volumes"), ("always-recreate-deps", "no-recreate"),
    ] where flags.boolValue(a) && flags.boolValue(b) { throw CLIError("--\(a) and --\(b) are incompatible") }
  }

  private static func startDetached(_ project: ComposeProject, invocation: ComposeInvocation) throws(CLIError) {
    try invocation.withProgress { (progress) throws(CLIError) in
      let convergence = ComposeProjectReconciler(
        invocation, project, ComposeCreateFlags.makeCreateOptions(from: invocation), progress)
      try convergence.createMissingResources()
      var starting = ComposeServiceStarter(call: invocation, project: convergence.project, progress: progress)
      starting.waitsForAll = invocation.flags.boolValue("wait")
      if invocation.flags.intValue("wait-timeout") > 0 {
        starting.timeout = .seconds(invocation.flags.intValue("wait-timeout"))
      }
      try starting.startAllServices()
    }
  }

  // MARK: Attached

  private static func startAttached(_ project: ComposeProject, invocation: ComposeInvocation) throws(CLIError) {
    try ComposeCreateCommand.createContainers(of: project, invocation: invocation, progressTitle: "Running")
    let followed = try servicesWithShownOutput(in: project, invocation: invocation)
    let follower = ComposeLogFollower(
      invocation, project: project.name, services: invocation.arguments.isEmpty ? [] : followed)
    follower.separatesErrors = true
    defer { follower.close() }
    try attachToContainers(ofServices: followed, in: project, follower: follower, invocation: invocation)
    var firstExit: Int32?
    var chosenExit: Int32?
    let chosen = invocation.flags.stringValue("exit-code-from")
    let onlyFailures = invocation.flags.boolValue("abort-on-container-failure")
    let aborts = invocation.flags.boolValue("abort-on-container-exit") || onlyFailures || !chosen.isEmpty
    follower.onExit = { service, code in
      if service == chosen, chosenExit == nil { chosenExit = code }
      if firstExit == nil, !(onlyFailures && code == 0) { firstExit = code }
    }
    try follower.subscribeToEvents()
    let quiet = ComposeProgressDisplay(session: invocation.session, mode: .quiet, title: "")
    var starting = ComposeServiceStarter(call: invocation, project: project, progress: quiet)
    starting.onPoll = { () throws(CLIError) in while try follower.printAvailableOutputReturningDidRead() {} }
    do throws(CLIError) { try starting.startAllServices() } catch { if error.status != 130 { throw error } }
    var isStopping = false
    while !follower.isFinished {
      if try follower.printAvailableOutputReturningDidRead() { continue }
      let isInterrupted = invocation.session.host.isInterrupted
      if !isStopping, isInterrupted || aborts && firstExit != nil {
        isStopping = true
        if isInterrupted {
          invocation.session.print("Gracefully Stopping... press Ctrl+C again to force")
        } else {
          invocation.session.printError("Aborting on container exit...")
        }
        let progress = ComposeProgressDisplay(session: invocation.session, mode: .plain, title: "")
        try ComposeStopCommand.stopServices(
          of: project, named: invocation.arguments, invocation: invocation, progress: progress)
      } else {
        invocation.engine.sleep(.milliseconds(50))
      }
    }
    let code = chosen.isEmpty ? firstExit : chosenExit
    if aborts, let code, code != 0 { throw CLIError("", status: code) }
  }

  /// Returns the services whose output is shown. By default, those started only as dependencies are left out.
  private static func servicesWithShownOutput(in project: ComposeProject, invocation: ComposeInvocation)
    throws(CLIError)
    -> [String]
  {
    let flags = invocation.flags
    var names = flags.allValues("attach")
    if let unknown = names.first(where: { !project.services.contains($0) }) {
      throw CLIError("cannot attach to services not included in up: \(unknown)")
    }
    if names.isEmpty {
      let reach: ComposeProject.RelatedServiceSelection = flags.boolValue("attach-dependencies") ? .dependencies : .none
      names = try project.serviceNames(startingFrom: invocation.arguments, includingRelated: reach)
        .filter { project.services[$0]?["attach"].bool != false }
    }
    return names.filter { !flags.allValues("no-attach").contains($0) }
  }

  private static func attachToContainers(
    ofServices services: [String], in project: ComposeProject, follower: ComposeLogFollower,
    invocation: ComposeInvocation
  ) throws(CLIError) {
    let replicas = try invocation.engine.listComposeContainers(ComposeContainerQuery(project: project.name))
      .filter { services.contains($0.service) }.sorted { $0.name < $1.name }
    if replicas.isEmpty { return }
    follower.printAttachingMessage(replicas)
    for replica in replicas { try follower.attachToContainer(replica) }
  }
}
