extension DockerCommandTree {
  static let system = CLICommand.group(
    "system", "Manage Docker",
    [
      SystemDiskUsageCommand.command, SystemEventsCommand.command, SystemInfoCommand.command,
      SystemPruneCommand.command,
    ])
}
