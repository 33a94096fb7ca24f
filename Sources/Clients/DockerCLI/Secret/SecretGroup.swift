extension CommandTree {
  static let secret = Command.group(
    "secret", "Manage Swarm secrets", needs: .manager,
    [
      SecretCreate.command, SecretOrConfigCommands.secrets.inspect, SecretOrConfigCommands.secrets.list,
      SecretOrConfigCommands.secrets.remove,
    ])
}
