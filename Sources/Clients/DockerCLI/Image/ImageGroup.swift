extension DockerCommandTree {
  static let image = CLICommand.group(
    name: "image", summary: "Manage images",
    subcommands: [
      ImageBuildCommand.command, ImageArchiveCommands.import, ImageArchiveCommands.load, ImageArchiveCommands.save,
      ImageHistoryCommand.command,
      ImageInspectCommand.command, ImageListCommand.command, ImagePruneCommand.command, ImagePullCommand.command,
      ImagePushCommand.command, ImageRemoveCommand.command, ImageTagCommand.command,
    ])
}
