extension DockerCommandTree {
  static let secret = CLICommand.group(
    name: "secret", summary: "Manage Swarm secrets", requiredRole: .manager,
    subcommands: [
      SecretCreateCommand.command, SecretOrConfigCommands.secrets.inspect, SecretOrConfigCommands.secrets.list,
      SecretOrConfigCommands.secrets.remove,
    ])
}
