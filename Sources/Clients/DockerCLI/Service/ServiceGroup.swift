extension DockerCommandTree {
  static let service = CLICommand.group(
    "service", "Manage Swarm services", needs: .manager,
    [
      ServiceListCommand.command, ServicePsCommand.command, ServiceRemoveCommand.command, ServiceScaleCommand.command,
      ServiceRollbackCommand.command,
      ServiceInspectCommand.command, ServiceLogsCommand.command, ServiceCreateCommand.command,
      ServiceUpdateCommand.command,
    ])
}
