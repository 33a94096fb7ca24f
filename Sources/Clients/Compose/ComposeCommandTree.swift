import DockerCLI
import SimBase

/// The commands of `docker compose`.
enum ComposeCommandTree {
  static let commands: [ComposeCommand] = [
    ComposeCommandsDelegatedToDocker.attach, ComposeBuildCommand.command, ComposeCommandsDelegatedToDocker.commit,
    ComposeConfigCommand.command,
    ComposeCopyCommand.command, ComposeCreateCommand.command,
    ComposeDownCommand.command,
    ComposeEventsCommand.command, ComposeExecCommand.command, ComposeCommandsDelegatedToDocker.export,
    ComposeImagesCommand.command,
    ComposeKillCommand.command, ComposeLogsCommand.command,
    ComposeListCommand.command,
    ComposePauseCommand.pause, ComposePortCommand.command, ComposePsCommand.command, ComposePullCommand.command,
    ComposePushCommand.command, ComposeRestartCommand.command, ComposeRemoveCommand.command, ComposeRunCommand.command,
    ComposeScaleCommand.command, ComposeStartCommand.command, ComposeCommandsDelegatedToDocker.stats,
    ComposeStopCommand.command,
    ComposeTopCommand.command, ComposePauseCommand.unpause, ComposeUpCommand.command,
    ComposeVersionCommand.command, ComposeCommandsDelegatedToDocker.volumes, ComposeWaitCommand.command,
  ]

  /// The flags that precede the subcommand.
  static let globalOptions: [Option] = [
    Option("all-resources", nil, .bool, "Include all resources, even those not used by services"),
    Option(
      "ansi", nil, default: "auto", "Control when to print ANSI control characters (\"never\"|\"always\"|\"auto\")"),
    Option("compatibility", nil, .bool, "Run compose in backward compatibility mode"),
    Option("dry-run", nil, .bool, "Execute command in dry run mode"),
    Option("env-file", nil, .texts, "Specify an alternate environment file"),
    Option("file", "f", .texts, "Compose configuration files"),
    Option("parallel", nil, .int, default: "-1", "Control max parallelism, -1 for unlimited"),
    Option("profile", nil, .texts, "Specify a profile to enable"),
    Option("progress", nil, "Set type of progress output (auto, tty, plain, json, quiet)"),
    Option(
      "project-directory", nil,
      "Specify an alternate working directory\n(default: the path of the, first specified, Compose file)"),
    Option("project-name", "p", "Project name"),
    Option("workdir", nil, hidden: true, "Specify an alternate working directory"),
    Option("version", "v", .bool, hidden: true, "Show the Docker Compose version information"),
    Option("verbose", nil, .bool, hidden: true, "Show more output"),
  ]

  /// Returns the text that `docker compose --help` prints.
  static func helpText(in session: CLISession) -> String {
    let children = commands.map { CLICommand(use: $0.use, short: $0.short) }
    let root = CLICommand(
      use: "compose [OPTIONS] COMMAND", short: "Docker Compose",
      long: "Define and run multi-container applications with Docker", options: globalOptions, children: children)
    return session.helpText(for: root, path: "docker compose")
  }
}
