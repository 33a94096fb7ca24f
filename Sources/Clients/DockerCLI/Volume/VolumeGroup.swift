extension DockerCommandTree {
  static let volume = CLICommand.group(
    name: "volume", summary: "Manage volumes",
    subcommands: [
      VolumeCreateCommand.command, VolumeInspectCommand.command, VolumeListCommand.command, VolumePruneCommand.command,
      VolumeRemoveCommand.command,
      VolumeUpdateCommand.command,
    ])
}
