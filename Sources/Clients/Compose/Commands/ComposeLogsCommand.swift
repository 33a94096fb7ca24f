import DockerCLI
import EngineTypes
import SimBase

/// `docker compose logs`: prints the logs of a project's containers.
///
/// Source: docker/compose `cmd/compose/logs.go`, `pkg/compose/logs.go`.
enum ComposeLogsCommand {
  static let command = ComposeCommand(
    use: "logs [OPTIONS] [SERVICE...]", short: "View output from containers",
    options: [
      CLIOption("follow", "f", .bool, "Follow log output"),
      CLIOption("index", nil, .int, "index of the container if service has multiple replicas"),
      CLIOption("no-color", nil, .bool, "Produce monochrome output"),
      CLIOption("no-log-prefix", nil, .bool, "Don't print prefix in logs"),
      CLIOption(
        "since", nil,
        "Show logs since timestamp (e.g. 2013-01-02T13:23:37Z) or relative (e.g. 42m for 42 minutes)"),
      CLIOption(
        "tail", "n", default: "all", "Number of lines to show from the end of the logs for each container"),
      CLIOption("timestamps", "t", .bool, "Show timestamps"),
      CLIOption(
        "until", nil,
        "Show logs before a timestamp (e.g. 2013-01-02T13:23:37Z) or relative (e.g. 42m for 42 minutes)"),
    ], run: run)

  private static func run(_ call: ComposeInvocation) throws(CLIError) {
    let flags = call.flags
    let number = Int(flags.intValue("index"))
    if number > 0, call.arguments.count != 1 { throw CLIError("--index requires one service to be selected") }
    let (project, name) = try call.loadProjectOrJustItsName(services: call.arguments)
    var services = call.arguments
    if let project, services.isEmpty {
      services = project.services.filter { $0.value["attach"].bool != false }.map { $0.key }
    }
    var query: URLQueryParameters = ["stdout": "1", "stderr": "1", "tail": flags.stringValue("tail")]
    if flags.boolValue("timestamps") { query["timestamps"] = "1" }
    if flags.boolValue("follow") { query["follow"] = "1" }
    for key in ["since", "until"] {
      if let text = flags.valueIfGiven(key) {
        query[key] = try parseTimeFlag(text, now: call.session.now, flagName: key)
      }
    }
    let replicas = try call.engine.listComposeContainers(
      ComposeContainerQuery(project: name.lowercased(), services: services, number: number))
    let follower = ComposeLogFollower(call, project: name, services: services)
    defer { follower.close() }
    if call.form == .standalone { follower.printAttachingMessage(replicas.sorted { $0.name < $1.name }) }
    for replica in replicas.sorted(by: { $0.name < $1.name }) {
      try follower.openLogStream(containerID: replica.id, named: replica.shortName, query: query)
    }
    if !flags.boolValue("follow") { return try follower.printRemainingOutput() }
    try follower.subscribeToEvents()
    try follower.followUntilExit()
    if call.session.host.isInterrupted { throw CLIError("", status: 130) }
  }
}
