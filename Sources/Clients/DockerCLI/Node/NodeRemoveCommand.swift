import EngineTypes

/// `docker node rm`: removes nodes from the swarm.
enum NodeRemoveCommand {
  static let command = CLICommand(
    use: "rm [OPTIONS] NODE [NODE...]", short: "Remove one or more nodes from the swarm",
    aliases: ["docker node rm", "docker node remove"], otherNames: ["remove"], arity: .atLeast(1),
    options: [CLIOption("force", "f", .bool, "Force remove a node from the swarm")],
    run: { (call: CommandInvocation) throws(CLIError) in
      try call.forEachArgument { (name: String) throws(CLIError) in
        try call.session.daemonClient().delete(
          "/nodes/\(pathEscaped(name))", query: call.flags.boolValue("force") ? ["force": "1"] : [:])
        call.session.print(name)
      }
    })
}

extension CommandInvocation {
  /// Calls `body` for each argument, then throws the collected errors, if any.
  func forEachArgument(_ body: (String) throws(CLIError) -> Void) throws(CLIError) {
    var failures = CLIErrorCollector()
    for name in arguments {
      do throws(CLIError) { try body(name) } catch { failures.record(error) }
    }
    try failures.throwIfAny()
  }
}
