/// `docker volume rm`: removes volumes and their data.
enum VolumeRemoveCommand {
  static let command = CLICommand(
    use: "rm [OPTIONS] VOLUME [VOLUME...]", short: "Remove one or more volumes",
    long: "Remove one or more volumes. You cannot remove a volume that is in use by a container.",
    aliases: ["docker volume rm", "docker volume remove"], otherNames: ["remove"], arity: .atLeast(1),
    options: [CLIOption("force", "f", .bool, "Force the removal of one or more volumes")],
    run: { (call: CommandInvocation) throws(CLIError) in
      try call.forEachArgument { (name: String) throws(CLIError) in
        let query: URLQueryParameters = call.flags.boolValue("force") ? ["force": "1"] : [:]
        try call.session.daemonClient().delete("/volumes/\(pathEscaped(name))", query: query)
        call.session.print(name)
      }
    })
}
