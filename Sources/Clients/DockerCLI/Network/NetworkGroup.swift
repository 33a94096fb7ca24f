extension DockerCommandTree {
  static let network = CLICommand.group(
    name: "network", summary: "Manage networks",
    subcommands: [
      NetworkConnectCommands.connect, NetworkCreateCommand.command, NetworkConnectCommands.disconnect,
      NetworkInspectCommand.command,
      NetworkListCommand.command, NetworkPruneCommand.command, NetworkRemoveCommand.command,
    ])
}
