import DockerCLI
import EngineTypes
import SimBase

/// `docker compose stop`: stops the containers of services without removing them.
enum ComposeStopCommand {
  static let timeout = CLIOption("timeout", "t", .int, "Specify a shutdown timeout in seconds")

  static let command = ComposeCommand(
    use: "stop [OPTIONS] [SERVICE...]", short: "Stop services", options: [timeout],
    run: { (call: ComposeInvocation) throws(CLIError) in
      let project = try call.loadOrReconstructProject(services: call.arguments)
      try call.withProgress("Stopping") { (progress) throws(CLIError) in
        try stopServices(of: project, named: call.arguments, invocation: call, progress: progress)
      }
    })

  /// Stops the services in reverse dependency order.
  static func stopServices(
    of project: ComposeProject, named services: [String], invocation: ComposeInvocation,
    progress: ComposeProgressDisplay
  ) throws(CLIError) {
    let replicas = try invocation.engine.listComposeContainers(ComposeContainerQuery(project: project.name))
    let timeout = ["up", "stop"].contains(invocation.command) ? invocation.timeout : nil
    let containers = ContainerStopperAndRemover(engine: invocation.engine, progress: progress, timeout: timeout)
    for wave in project.dependencyLevels.reversed() {
      let names = services.isEmpty ? wave : wave.filter(services.contains)
      try containers.stop(replicas.filter { names.contains($0.service) })
    }
  }
}

/// `docker compose start`: starts the existing containers of services.
enum ComposeStartCommand {
  static let command = ComposeCommand(
    use: "start [SERVICE...]", short: "Start services",
    run: { (call: ComposeInvocation) throws(CLIError) in
      let (file, name) = try call.loadProjectOrJustItsName(services: call.arguments)
      var project = file
      if project == nil {
        let replicas = try call.engine.listComposeContainers(ComposeContainerQuery(project: name))
        if replicas.isEmpty { throw CLIError("no container found for project \(name.goQuoted): not found") }
        let found = try ComposeProject(name: name, from: replicas, with: call.engine)
        if let unknown = call.arguments.first(where: { !found.services.contains($0) }) {
          throw CLIError("no such service: \(unknown.goQuoted): not found")
        }
        project = try found.selectingServices(call.arguments)
      }
      guard let project else { return }
      try call.withProgress { (progress) throws(CLIError) in
        try ComposeServiceStarter(call: call, project: project, progress: progress).startAllServices()
      }
    })
}

/// `docker compose restart`: restarts the containers of services.
enum ComposeRestartCommand {
  static let command = ComposeCommand(
    use: "restart [OPTIONS] [SERVICE...]", short: "Restart service containers",
    options: [CLIOption("no-deps", nil, .bool, "Don't restart dependent services"), ComposeStopCommand.timeout],
    run: run)

  private static func run(_ call: ComposeInvocation) throws(CLIError) {
    var project = try call.loadOrReconstructProject(services: []).enablingServices(call.arguments)
    // Only dependencies with `restart: true` are followed.
    for name in project.services.keys {
      let bound = (project.services[name]?.dependencies ?? SortedMap()).filter { $0.value.restarts }
      project.services[name]?.dependencies = SortedMap(bound.map { ($0.key, $0.value) })
    }
    if call.flags.boolValue("no-deps") { project = try project.selectingServices(call.arguments, including: .none) }
    if !call.arguments.isEmpty { project = try project.selectingServices(call.arguments, including: .dependents) }
    let replicas = try call.engine.listComposeContainers(ComposeContainerQuery(project: project.name))
    try call.withProgress("Restarting") { (progress) throws(CLIError) in
      let containers = ContainerStopperAndRemover(engine: call.engine, progress: progress)
      for wave in project.dependencyLevels {
        for name in wave {
          try ServiceDependencyWaiter(call: call, project: project, progress: progress)
            .waitForDependencies(
              project.services[name]?.dependencies ?? SortedMap(), ofService: name, amongContainers: replicas)
        }
        let own = replicas.filter { wave.contains($0.service) }
        progress.reportInitialStatus(ofContainers: own.map(\.name), status: "Restarting")
        let query: URLQueryParameters = call.timeout.map { ["t": $0] } ?? [:]
        try containers.sendRequestForEachContainer(
          own, method: "POST", pathSuffix: "/restart", query: query, doneStatus: "Started",
          failedStatus: "Error while Restarting")
      }
    }
  }
}

/// `docker compose kill`: sends a signal to the containers of services.
enum ComposeKillCommand {
  static let command = ComposeCommand(
    use: "kill [OPTIONS] [SERVICE...]", short: "Force stop service containers",
    options: [
      CLIOption("remove-orphans", nil, .bool, "Remove containers for services not defined in the Compose file"),
      CLIOption("signal", "s", default: "SIGKILL", "SIGNAL to send to the container"),
    ],
    run: { (call: ComposeInvocation) throws(CLIError) in
      let project = try call.loadOrReconstructProject(services: call.arguments)
      let query = ComposeContainerQuery(
        project: project.name, oneOffs: .with, includesStopped: false, services: call.arguments)
      var replicas = try call.engine.listComposeContainers(query)
      if !call.flags.boolValue("remove-orphans") {
        replicas = replicas.filter { project.services.contains($0.service) }
      }
      if replicas.isEmpty { return call.session.host.write(Array("no container to kill".utf8), to: .error) }
      try call.withProgress("Killing") { (progress) throws(CLIError) in
        progress.reportInitialStatus(ofContainers: replicas.map(\.name), status: "Killing")
        try ContainerStopperAndRemover(engine: call.engine, progress: progress).sendRequestForEachContainer(
          replicas, method: "POST", pathSuffix: "/kill", query: ["signal": call.flags.stringValue("signal")],
          doneStatus: "Killed",
          failedStatus: "Error while Killing")
      }
    })
}

/// `docker compose pause` and `unpause`.
enum ComposePauseCommand {
  static let pause = makeCommand(
    name: "pause", summary: "Pause services", progressTitle: "Pausing", doneStatus: "Paused")
  static let unpause = makeCommand(
    name: "unpause", summary: "Unpause services", progressTitle: "Running", doneStatus: "Unpaused")

  private static func makeCommand(
    name: String, summary short: String, progressTitle title: String, doneStatus done: String
  ) -> ComposeCommand {
    ComposeCommand(use: "\(name) [SERVICE...]", short: short) { (call: ComposeInvocation) throws(CLIError) in
      let (project, projectName) = try call.loadProjectOrJustItsName(services: call.arguments)
      var replicas = try call.engine.listComposeContainers(
        ComposeContainerQuery(project: projectName, includesStopped: false, services: call.arguments))
      if let project { replicas = replicas.filter { project.services.contains($0.service) } }
      try call.withProgress(title) { (progress) throws(CLIError) in
        for replica in replicas {
          try call.engine.post("/containers/\(replica.id)/\(name)")
          progress.reportContainer(named: replica.name, status: done, state: .done)
        }
      }
    }
  }
}

extension ComposeInvocation {
  /// Loads the project from its files or, given only `-p`, reconstructs it from labels on the engine.
  func loadOrReconstructProject(services: [String]) throws(CLIError) -> ComposeProject {
    let (project, name) = try loadProjectOrJustItsName(services: services)
    if let project { return project }
    let replicas = try engine.listComposeContainers(ComposeContainerQuery(project: name.lowercased()))
    return try ComposeProject(name: name.lowercased(), from: replicas, with: engine)
  }
}
