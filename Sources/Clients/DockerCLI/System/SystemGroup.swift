extension DockerCommandTree {
  static let system = CLICommand.group(
    name: "system", summary: "Manage Docker",
    subcommands: [
      SystemDiskUsageCommand.command, SystemEventsCommand.command, SystemInfoCommand.command,
      SystemPruneCommand.command,
    ])
}
