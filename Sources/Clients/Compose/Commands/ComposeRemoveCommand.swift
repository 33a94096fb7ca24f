import DockerCLI
import EngineTypes
import SimBase

/// `docker compose rm`: removes stopped containers.
///
/// Source: docker/compose `pkg/compose/remove.go`.
enum ComposeRemoveCommand {
  static let command = ComposeCommand(
    use: "rm [OPTIONS] [SERVICE...]", short: "Removes stopped service containers",
    options: [
      CLIOption("force", "f", .bool, "Don't ask to confirm removal"),
      CLIOption("stop", "s", .bool, "Stop the containers, if required, before removing"),
      CLIOption("volumes", "v", .bool, "Remove any anonymous volumes attached to containers"),
    ], run: run)

  private static func run(_ call: ComposeInvocation) throws(CLIError) {
    let project = try call.loadOrReconstructProject(services: call.arguments)
    if call.flags.boolValue("stop") {
      try call.withProgress("Stopping") { (progress) throws(CLIError) in
        try ComposeStopCommand.stopServices(of: project, named: call.arguments, invocation: call, progress: progress)
      }
    }
    var stopped: [ComposeContainer] = []
    for replica in try call.engine.listComposeContainers(
      ComposeContainerQuery(project: project.name, services: call.arguments))
    where project.services.contains(replica.service) {
      // The container list may be stale, so each container is inspected.
      guard let state = try? call.engine.get("/containers/\(replica.id)/json")["State"] else { continue }
      if state["Running"].bool != true { stopped.append(replica) }
    }
    if stopped.isEmpty { return call.session.printError("No stopped containers") }
    let message = "Going to remove \(stopped.map(\.name).joined(separator: ", "))"
    if call.flags.boolValue("force") {
      call.session.print(message)
    } else if !call.askForConfirmation(message) {
      return
    }
    var query = URLQueryParameters()
    if call.flags.boolValue("force") { query["force"] = "1" }
    if call.flags.boolValue("volumes") { query["v"] = "1" }
    try call.withProgress("Removing") { (progress) throws(CLIError) in
      try ContainerStopperAndRemover(engine: call.engine, progress: progress).remove(stopped, query: query)
    }
  }
}
