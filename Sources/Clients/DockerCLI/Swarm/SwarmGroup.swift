extension DockerCommandTree {
  static let swarm = CLICommand.group(
    name: "swarm", summary: "Manage Swarm",
    subcommands: [
      SwarmCACommand.command, SwarmInitCommand.command, SwarmJoinCommand.command, SwarmJoinTokenCommand.command,
      SwarmLeaveCommand.command,
      SwarmUnlockCommand.command, SwarmUnlockKeyCommand.command, SwarmUpdateCommand.command,
    ])
}
