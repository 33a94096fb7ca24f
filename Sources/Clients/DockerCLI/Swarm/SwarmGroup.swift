extension DockerCommandTree {
  static let swarm = CLICommand.group(
    "swarm", "Manage Swarm",
    [
      SwarmCACommand.command, SwarmInitCommand.command, SwarmJoinCommand.command, SwarmJoinTokenCommand.command,
      SwarmLeaveCommand.command,
      SwarmUnlockCommand.command, SwarmUnlockKeyCommand.command, SwarmUpdateCommand.command,
    ])
}
