extension DockerCommandTree {
  static let secret = CLICommand.group(
    "secret", "Manage Swarm secrets", needs: .manager,
    [
      SecretCreateCommand.command, SecretOrConfigCommands.secrets.inspect, SecretOrConfigCommands.secrets.list,
      SecretOrConfigCommands.secrets.remove,
    ])
}
