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
  static let globalOptions: [CLIOption] = [
    CLIOption("all-resources", nil, .bool, "Include all resources, even those not used by services"),
    CLIOption(
      "ansi", nil, default: "auto", "Control when to print ANSI control characters (\"never\"|\"always\"|\"auto\")"),
    CLIOption("compatibility", nil, .bool, "Run compose in backward compatibility mode"),
    CLIOption("dry-run", nil, .bool, "Execute command in dry run mode"),
    CLIOption("env-file", nil, .texts, "Specify an alternate environment file"),
    CLIOption("file", "f", .texts, "Compose configuration files"),
    CLIOption("parallel", nil, .int, default: "-1", "Control max parallelism, -1 for unlimited"),
    CLIOption("profile", nil, .texts, "Specify a profile to enable"),
    CLIOption("progress", nil, "Set type of progress output (auto, tty, plain, json, quiet)"),
    CLIOption(
      "project-directory", nil,
      "Specify an alternate working directory\n(default: the path of the, first specified, Compose file)"),
    CLIOption("project-name", "p", "Project name"),
    CLIOption("workdir", nil, hidden: true, "Specify an alternate working directory"),
    CLIOption("version", "v", .bool, hidden: true, "Show the Docker Compose version information"),
    CLIOption("verbose", nil, .bool, hidden: true, "Show more output"),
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
