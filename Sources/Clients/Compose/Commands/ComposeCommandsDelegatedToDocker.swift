import DockerCLI
import EngineTypes
import SimBase

/// Compose commands that resolve a service to its containers and then run the matching `docker` command.
///
/// Source: docker/compose `cmd/compose/attach.go`, `commit.go`, `export.go`, `stats.go`, `volumes.go`.
enum ComposeCommandsDelegatedToDocker {
  private static let indexOption = CLIOption(
    "index", nil, .int, "index of the container if service has multiple replicas.")

  static let attach = makeServiceCommand(
    delegatingTo: ContainerAttachCommand.command, usage: "attach [OPTIONS] SERVICE",
    summary: "Attach local standard input, output, and error streams to a service's running container")

  static let commit = makeServiceCommand(
    delegatingTo: ContainerCommitCommand.command, usage: "commit [OPTIONS] SERVICE [REPOSITORY[:TAG]]",
    summary: "Create a new image from a service container's changes")

  static let export = makeServiceCommand(
    delegatingTo: ContainerExportCommand.command, usage: "export [OPTIONS] SERVICE",
    summary: "Export a service container's filesystem as a tar archive")

  private static func makeServiceCommand(delegatingTo command: CLICommand, usage use: String, summary short: String)
    -> ComposeCommand
  {
    ComposeCommand(use: use, short: short, minimumArgumentCount: 1, options: command.options + [indexOption]) {
      (call: ComposeInvocation) throws(CLIError) in
      let replica = try call.engine.findRunningContainer(
        of: call.arguments[0], in: try call.projectName().lowercased(), number: Int(call.flags.intValue("index")))
      let arguments = call.forwardedFlags(for: command) + [replica.id] + call.arguments.dropFirst()
      try call.session.runCommand(command, path: "docker \(command.name)", arguments: arguments)
    }
  }

  static let stats = ComposeCommand(
    use: "stats [OPTIONS] [SERVICE]", short: "Display a live stream of container(s) resource usage statistics",
    options: ContainerStatsCommand.command.options,
    run: { (call: ComposeInvocation) throws(CLIError) in
      let replicas = try call.engine.listComposeContainers(
        ComposeContainerQuery(
          project: try call.projectName().lowercased(), oneOffs: .with, includesStopped: call.flags.boolValue("all"),
          services: Array(call.arguments.prefix(1)), requiresConfigHash: false))
      if replicas.isEmpty { return }
      let arguments = call.forwardedFlags(for: ContainerStatsCommand.command) + replicas.map { truncatedID($0.id) }
      try call.session.runCommand(ContainerStatsCommand.command, path: "docker stats", arguments: arguments)
    })

  static let volumes = ComposeCommand(
    use: "volumes [OPTIONS] [SERVICE...]", short: "List volumes",
    options: [
      CLIOption("format", nil, default: "table", SharedCLIFlags.tableFormat.usage),
      CLIOption("quiet", "q", .bool, "Only display volume names"),
    ],
    run: { (call: ComposeInvocation) throws(CLIError) in
      let (project, name) = try call.loadProjectOrJustItsName(services: call.arguments)
      if let project { for service in call.arguments { _ = try project.service(service) } }
      var arguments = ["--filter", "label=\(ComposeLabel.project)=\(name)"]
      if call.flags.isSet("format") { arguments += ["--format", call.flags.stringValue("format")] }
      if call.flags.boolValue("quiet") { arguments.append("--quiet") }
      try call.session.runCommand(VolumeListCommand.command, path: "docker volume ls", arguments: arguments)
    })
}

extension ComposeInvocation {
  /// Returns the flags to pass on to the `docker` command `command`, as command-line arguments. These are the flags
  /// that the user gave and that `command` also accepts.
  fileprivate func forwardedFlags(for command: CLICommand) -> [String] {
    command.options.filter { flags.isSet($0.name) }.flatMap { option in
      option.isRepeatable
        ? flags.allValues(option.name).map { "--\(option.name)=\($0)" }
        : ["--\(option.name)=\(flags.stringValue(option.name))"]
    }
  }
}
