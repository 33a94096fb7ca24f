extension DockerCommandTree {
  static let service = CLICommand.group(
    name: "service", summary: "Manage Swarm services", requiredRole: .manager,
    subcommands: [
      ServiceListCommand.command, ServicePsCommand.command, ServiceRemoveCommand.command, ServiceScaleCommand.command,
      ServiceRollbackCommand.command,
      ServiceInspectCommand.command, ServiceLogsCommand.command, ServiceCreateCommand.command,
      ServiceUpdateCommand.command,
    ])
}
