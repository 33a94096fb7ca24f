extension DockerCommandTree {
  static let network = CLICommand.group(
    "network", "Manage networks",
    [
      NetworkConnectCommands.connect, NetworkCreateCommand.command, NetworkConnectCommands.disconnect,
      NetworkInspectCommand.command,
      NetworkListCommand.command, NetworkPruneCommand.command, NetworkRemoveCommand.command,
    ])
}
