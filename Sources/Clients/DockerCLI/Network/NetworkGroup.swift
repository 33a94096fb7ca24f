extension DockerCommandTree {
  static let network = CLICommand.group(
    name: "network", summary: "Manage networks",
    subcommands: [
      NetworkConnectDisconnectCommands.connect, NetworkCreateCommand.command,
      NetworkConnectDisconnectCommands.disconnect,
      NetworkInspectCommand.command,
      NetworkListCommand.command, NetworkPruneCommand.command, NetworkRemoveCommand.command,
    ])
}
