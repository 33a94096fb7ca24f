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
    options: CreateFlags.options + [
      Option(
        "abort-on-container-exit", nil, .bool,
        "Stops all containers if any container was stopped. Incompatible with -d"),
      Option(
        "abort-on-container-failure", nil, .bool,
        "Stops all containers if any container exited with failure. Incompatible with -d"),
      Option(
        "always-recreate-deps", nil, .bool, "Recreate dependent containers. Incompatible with --no-recreate."),
      Option(
        "attach", nil, .texts,
        "Restrict attaching to the specified services. Incompatible with --attach-dependencies."),
      Option("attach-dependencies", nil, .bool, "Automatically attach to log output of dependent services"),
      Option("detach", "d", .bool, "Detached mode: Run containers in the background"),
      Option(
        "exit-code-from", nil,
        "Return the exit code of the selected service container. Implies --abort-on-container-exit"),
      Option(
        "menu", nil, .bool,
        "Enable interactive shortcuts when running attached. Incompatible with --detach. Can also be enable/disable by"
          + " setting COMPOSE_MENU environment var."),
      Option("no-attach", nil, .texts, "Do not attach (stream logs) to the specified services"),
      Option("no-color", nil, .bool, "Produce monochrome output"),
      Option("no-deps", nil, .bool, "Don't start linked services"),
      Option("no-log-prefix", nil, .bool, "Don't print prefix in logs"),
      Option("no-start", nil, .bool, "Don't start the services after creating them"),
      Option("quiet-build", nil, .bool, "Suppress the build output"),
      Option(
        "renew-anon-volumes", "V", .bool,
        "Recreate anonymous volumes instead of retrieving data from the previous containers"),
      Option(
        "timeout", "t", .int,
        "Use this timeout in seconds for container shutdown when attached or when containers are already running"),
      Option("timestamps", nil, .bool, "Show timestamps"),
      Option("wait", nil, .bool, "Wait for services to be running|healthy. Implies detached mode."),
      Option("wait-timeout", nil, .int, "Maximum duration in seconds to wait for the project to be running|healthy"),
      Option(
        "watch", "w", .bool, "Watch source code and rebuild/refresh containers when files are updated."),
    ], legacy: LegacyComposeUpCommand.run, run: run)

  static func run(_ call: ComposeInvocation) throws(CLIError) {
    try validateFlags(call.flags)
    var project = try call.loadProject(call.arguments)
    if project.services.isEmpty { throw CLIError("no service selected") }
    try CreateFlags.applyFlags(call, to: &project)
    if call.flags.isOn("no-deps") { project = try project.selectingServices(call.arguments, reaching: .none) }
    let code = call.flags.stringValue("exit-code-from")
    if !code.isEmpty { _ = try project.service(code) }
    if call.flags.isOn("no-start") { return try ComposeCreateCommand.createContainers(project, call, "Creating") }
    if call.flags.isOn("detach") || call.flags.isOn("wait") { return try startDetached(project, call) }
    try startAttached(project, call)
  }

  private static func validateFlags(_ flags: ParsedFlags) throws(CLIError) {
    let abortsOnExit = flags.isOn("abort-on-container-exit") || flags.isSet("exit-code-from")
    let abortsOnFailure = flags.isOn("abort-on-container-failure")
    if flags.isOn("watch") { throw CLIError("the built-in docker compose has no --watch") }
    if flags.isOn("abort-on-container-exit"), abortsOnFailure {
      throw CLIError("--abort-on-container-failure cannot be combined with --abort-on-container-exit")
    }
    let isBound =
      flags.isOn("attach-dependencies") || abortsOnExit || abortsOnFailure || !flags.allValues("attach").isEmpty
    if flags.isOn("wait"), isBound {
      throw CLIError("--wait cannot be combined with --abort-on-container-exit, --attach or --attach-dependencies")
    }
    if flags.isOn("detach"), isBound {
      throw CLIError(
        "--detach cannot be combined with --abort-on-container-exit, --abort-on-container-failure, --attach,"
          + " --attach-dependencies or --watch")
    }
    if !flags.allValues("attach").isEmpty, flags.isOn("attach-dependencies") {
      throw CLIError("cannot combine --attach and --attach-dependencies")
    }
    for (a, b) in [
      ("no-recreate", "renew-anon-volumes"), ("always-recreate-deps", "no-recreate"),
    ] where flags.isOn(a) && flags.isOn(b) { throw CLIError("--\(a) and --\(b) are incompatible") }
  }

  private static func startDetached(_ project: ComposeProject, _ call: ComposeInvocation) throws(CLIError) {
    try call.withProgress { (progress) throws(CLIError) in
      let convergence = ProjectReconciler(call, project, CreateFlags.createOptions(call), progress)
      try convergence.createMissingResources()
      var starting = ServiceStarter(call: call, project: convergence.project, progress: progress)
      starting.waitsForAll = call.flags.isOn("wait")
      if call.flags.intValue("wait-timeout") > 0 { starting.timeout = .seconds(call.flags.intValue("wait-timeout")) }
      try starting.start()
    }
  }

  // MARK: Attached

  private static func startAttached(_ project: ComposeProject, _ call: ComposeInvocation) throws(CLIError) {
    try ComposeCreateCommand.createContainers(project, call, "Running")
    let followed = try followedServices(project, call)
    let follower = LogFollower(call, project: project.name, services: call.arguments.isEmpty ? [] : followed)
    follower.separatesErrors = true
    defer { follower.close() }
    try attachToContainers(followed, project, follower, call)
    var firstExit: Int32?
    var chosenExit: Int32?
    let chosen = call.flags.stringValue("exit-code-from")
    let onlyFailures = call.flags.isOn("abort-on-container-failure")
    let aborts = call.flags.isOn("abort-on-container-exit") || onlyFailures || !chosen.isEmpty
    follower.onExit = { service, code in
      if service == chosen, chosenExit == nil { chosenExit = code }
      if firstExit == nil, !(onlyFailures && code == 0) { firstExit = code }
    }
    try follower.subscribeToEvents()
    let quiet = ComposeProgressDisplay(session: call.session, mode: .quiet, title: "")
    var starting = ServiceStarter(call: call, project: project, progress: quiet)
    starting.onPoll = { () throws(CLIError) in while try follower.poll() {} }
    do throws(CLIError) { try starting.start() } catch { if error.status != 130 { throw error } }
    var isStopping = false
    while !follower.isOver {
      if try follower.poll() { continue }
      let isInterrupted = call.session.host.isInterrupted
      if !isStopping, isInterrupted || aborts && firstExit != nil {
        isStopping = true
        if isInterrupted {
          call.session.print("Gracefully Stopping... press Ctrl+C again to force")
        } else {
          call.session.warn("Aborting on container exit...")
        }
        let progress = ComposeProgressDisplay(session: call.session, mode: .plain, title: "")
        try ComposeStopCommand.stopServices(project, call.arguments, call, progress)
      } else {
        call.engine.sleep(.milliseconds(50))
      }
    }
    let code = chosen.isEmpty ? firstExit : chosenExit
    if aborts, let code, code != 0 { throw CLIError("", status: code) }
  }

  /// Returns the services whose output is shown. By default, those started only as dependencies are left out.
  private static func followedServices(_ project: ComposeProject, _ call: ComposeInvocation) throws(CLIError)
    -> [String]
  {
    let flags = call.flags
    var names = flags.allValues("attach")
    if let unknown = names.first(where: { !project.services.contains($0) }) {
      throw CLIError("cannot attach to services not included in up: \(unknown)")
    }
    if names.isEmpty {
      let reach: ComposeProject.SelectionScope = flags.isOn("attach-dependencies") ? .dependencies : .none
      names = try project.serviceNames(from: call.arguments, reaching: reach)
        .filter { project.services[$0]?["attach"].bool != false }
    }
    return names.filter { !flags.allValues("no-attach").contains($0) }
  }

  private static func attachToContainers(
    _ services: [String], _ project: ComposeProject, _ follower: LogFollower, _ call: ComposeInvocation
  ) throws(CLIError) {
    let replicas = try call.engine.listComposeContainers(ComposeContainerQuery(project: project.name))
      .filter { services.contains($0.service) }.sorted { $0.name < $1.name }
    if replicas.isEmpty { return }
    follower.printAttachingMessage(replicas)
    for replica in replicas { try follower.attach(replica) }
  }
}
