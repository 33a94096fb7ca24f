/// `docker service rm`: removes services and their tasks.
enum ServiceRemoveCommand {
  static let command = CLICommand(
    use: "rm SERVICE [SERVICE...]", short: "Remove one or more services",
    aliases: ["docker service rm", "docker service remove"], otherNames: ["remove"], arity: .atLeast(1),
    run: { (call: CommandInvocation) throws(CLIError) in
      try call.forEachArgument { (name: String) throws(CLIError) in
        try call.session.daemonClient().delete("/services/\(pathEscaped(name))")
        call.session.print(name)
      }
    })
}
