extension DockerCommandTree {
  static let volume = CLICommand.group(
    "volume", "Manage volumes",
    [
      VolumeCreateCommand.command, VolumeInspectCommand.command, VolumeListCommand.command, VolumePruneCommand.command,
      VolumeRemoveCommand.command,
      VolumeUpdateCommand.command,
    ])
}
