extension DockerCommandTree {
  static let container = CLICommand.group(
    name: "container", summary: "Manage containers", subcommands: containerCommands)

  /// The subcommands of `docker container`. Most are also top-level commands, some under another name.
  private static let containerCommands: [CLICommand] = [
    ContainerAttachCommand.command, ContainerCommitCommand.command, ContainerCopyCommand.command,
    ContainerRunCommand.create,
    ContainerDiffCommand.command, ContainerExecCommand.command, ContainerExportCommand.command,
    ContainerInspectCommand.command,
    ContainerLifecycleCommands.kill, ContainerLogsCommand.command, ContainerListCommand.command,
    ContainerLifecycleCommands.pause, ContainerPortCommand.command, ContainerPruneCommand.command,
    ContainerLifecycleCommands.rename,
    ContainerLifecycleCommands.restart, ContainerRemoveCommand.command, ContainerRunCommand.run,
    ContainerStartCommand.command,
    ContainerStatsCommand.command, ContainerLifecycleCommands.stop, ContainerTopCommand.command,
    ContainerLifecycleCommands.unpause,
    ContainerUpdateCommand.command,
    ContainerLifecycleCommands.wait,
  ]
}

extension CLICommand {
  /// Returns a copy of the command under another name, such as `docker ps` for `docker container ls`.
  func renamed(_ name: String) -> CLICommand {
    var command = self
    command.use = usageLine(path: name)
    command.otherNames = []
    return command
  }
}
