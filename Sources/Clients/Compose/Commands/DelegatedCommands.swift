import DockerCLI
import EngineTypes
import SimBase

/// Compose commands that resolve a service to its containers and then run the matching `docker` command.
///
/// Source: docker/compose `cmd/compose/attach.go`, `commit.go`, `export.go`, `stats.go`, `volumes.go`.
enum DelegatedCommands {
  private static let indexOption = Option(
    "index", nil, .int, "index of the container if service has multiple replicas.")

  static let attach = forService(
    ContainerAttach.command, "attach [OPTIONS] SERVICE",
    "Attach local standard input, output, and error streams to a service's running container")

  static let commit = forService(
    ContainerCommit.command, "commit [OPTIONS] SERVICE [REPOSITORY[:TAG]]",
    "Create a new image from a service container's changes")

  static let export = forService(
    ContainerExport.command, "export [OPTIONS] SERVICE", "Export a service container's filesystem as a tar archive")

  private static func forService(_ command: Command, _ use: String, _ short: String) -> ComposeCommand {
    ComposeCommand(use: use, short: short, minimum: 1, options: command.options + [indexOption]) {
      (call: ComposeInvocation) throws(CLIError) in
      let replica = try call.engine.replica(
        of: call.arguments[0], in: try call.projectName().lowercased(), number: Int(call.flags.int("index")))
      let words = call.forwardedFlags(for: command) + [replica.id] + call.arguments.dropFirst()
      try call.session.run(command, path: "docker \(command.name)", words)
    }
  }

  static let stats = ComposeCommand(
    use: "stats [OPTIONS] [SERVICE]", short: "Display a live stream of container(s) resource usage statistics",
    options: ContainerStats.command.options,
    run: { (call: ComposeInvocation) throws(CLIError) in
      let replicas = try call.engine.replicas(
        ComposeContainerQuery(
          project: try call.projectName().lowercased(), oneOffs: .with, hasStopped: call.flags.isOn("all"),
          services: Array(call.arguments.prefix(1)), hasHash: false))
      if replicas.isEmpty { return }
      let words = call.forwardedFlags(for: ContainerStats.command) + replicas.map { truncatedID($0.id) }
      try call.session.run(ContainerStats.command, path: "docker stats", words)
    })

  static let volumes = ComposeCommand(
    use: "volumes [OPTIONS] [SERVICE...]", short: "List volumes",
    options: [
      Option("format", nil, default: "table", SharedOptions.tableFormat.usage),
      Option("quiet", "q", .bool, "Only display volume names"),
    ],
    run: { (call: ComposeInvocation) throws(CLIError) in
      let (project, name) = try call.projectOrName(call.arguments)
      if let project { for service in call.arguments { _ = try project.service(service) } }
      var words = ["--filter", "label=\(ComposeLabel.project)=\(name)"]
      if call.flags.isSet("format") { words += ["--format", call.flags.text("format")] }
      if call.flags.isOn("quiet") { words.append("--quiet") }
      try call.session.run(VolumeList.command, path: "docker volume ls", words)
    })
}

extension ComposeInvocation {
  /// Returns the flags of this call that the docker `command` also has, as command-line arguments.
  fileprivate func forwardedFlags(for command: Command) -> [String] {
    command.options.filter { flags.isSet($0.name) }.flatMap { option in
      option.isRepeatable
        ? flags.list(option.name).map { "--\(option.name)=\($0)" } : ["--\(option.name)=\(flags.text(option.name))"]
    }
  }
}
