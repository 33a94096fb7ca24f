import EngineTypes

/// `docker swarm leave`: makes the node leave its swarm.
enum SwarmLeaveCommand {
  static let command = CLICommand(
    use: "leave [OPTIONS]", short: "Leave the swarm",
    options: [CLIOption("force", "f", .bool, "Force this node to leave the swarm, ignoring warnings")], need: .member,
    run: { (call: CommandInvocation) throws(CLIError) in
      try call.session.daemonClient().post("/swarm/leave", query: call.flags.boolValue("force") ? ["force": "1"] : [:])
      call.session.print("Node left the swarm.")
    })
}
