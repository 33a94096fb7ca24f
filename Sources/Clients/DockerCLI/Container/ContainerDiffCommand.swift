import EngineTypes

/// `docker diff`: lists the changes to a container's file system.
enum ContainerDiffCommand {
  static let command = CLICommand(
    use: "diff CONTAINER", short: "Inspect changes to files or directories on a container's filesystem",
    aliases: ["docker container diff", "docker diff"], arity: .exactly(1),
    run: { (call: CommandInvocation) throws(CLIError) in
      let changes =
        try call.session.daemonClient().get("/containers/\(pathEscaped(call.arguments[0]))/changes").array ?? []
      for change in changes {
        let kind = ["C", "A", "D"][Int(min(2, max(0, change["Kind"].int ?? 0)))]
        call.session.print("\(kind) \(change["Path"].string ?? "")")
      }
    })
}
