import DockerCLI
import SimBase

/// The commands of `docker compose`.
enum ComposeTree {
  static let commands: [ComposeCommand] = [
    DelegatedCommands.attach, Build.command, DelegatedCommands.commit, Config.command, Copy.command, Create.command,
    Down.command,
    Events.command, Exec.command, DelegatedCommands.export, Images.command, Kill.command, Logs.command,
    Projects.command,
    Pause.pause, Port.command, Ps.command, Pull.command, Push.command, Restart.command, Remove.command, Run.command,
    Scale.command, Start.command, DelegatedCommands.stats, Stop.command, Top.command, Pause.unpause, Up.command,
    Version.command, DelegatedCommands.volumes, Wait.command,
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
  static func help(in session: Session) -> String {
    let children = commands.map { Command(use: $0.use, short: $0.short) }
    let root = Command(
      use: "compose [OPTIONS] COMMAND", short: "Docker Compose",
      long: "Define and run multi-container applications with Docker", options: globalOptions, children: children)
    return session.help(on: root, path: "docker compose")
  }
}
