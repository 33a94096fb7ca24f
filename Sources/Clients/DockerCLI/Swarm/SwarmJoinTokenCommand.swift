import EngineTypes
import SimBase

/// `docker swarm join-token`: shows or rotates the token that nodes use to join.
///
/// Source: docker/cli `cli/command/swarm/join_token.go`.
enum SwarmJoinTokenCommand {
  static let command = CLICommand(
    use: "join-token [OPTIONS] (worker|manager)", short: "Manage join tokens", arity: .exactly(1),
    options: [
      CLIOption("rotate", nil, .bool, "Rotate join token"), CLIOption("quiet", "q", .bool, "Only display token"),
    ], need: .manager, run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    guard let role = JoinInstructionsPrinter.JoiningNodeRole(rawValue: call.arguments[0]) else {
      throw CLIError("unknown role \(call.arguments[0])")
    }
    let engine = call.session.daemonClient()
    let isQuiet = call.flags.boolValue("quiet")
    if call.flags.boolValue("rotate") {
      let cluster = GoValue(try engine.get("/swarm"), as: "swarm.Swarm")
      try engine.post(
        "/swarm/update",
        query: [
          "version": String(cluster["Version"]["Index"].integer ?? 0),
          "rotateWorkerToken": String(role == .worker), "rotateManagerToken": String(role == .manager),
          "rotateManagerUnlockKey": "false",
        ], body: cluster["Spec"].json)
      if !isQuiet { call.session.print("Successfully rotated \(role.rawValue) join token.\n") }
    }
    let cluster = try engine.get("/swarm")
    if isQuiet { return call.session.print(cluster["JoinTokens"][role == .worker ? "Worker" : "Manager"].string ?? "") }
    let node = try engine.get("/info")["Swarm"]["NodeID"].string ?? ""
    try JoinInstructionsPrinter.printJoinCommands(managerNodeID: node, roles: [role], in: call.session)
  }
}

/// Prints the `docker swarm join` instructions.
enum JoinInstructionsPrinter {
  enum JoiningNodeRole: String { case worker, manager }

  /// Prints the join command for each role. The commands show the address of the manager with the given node ID.
  static func printJoinCommands(managerNodeID node: String, roles: [JoiningNodeRole], in session: CLISession)
    throws(CLIError)
  {
    let engine = session.daemonClient()
    let address = try engine.get("/nodes/\(node)")["ManagerStatus"]["Addr"].string
    let cluster = try engine.get("/swarm")
    guard let address else { return }
    for role in roles {
      let token = cluster["JoinTokens"][role == .worker ? "Worker" : "Manager"].string ?? ""
      session.print("To add a \(role.rawValue) to this swarm, run the following command:\n")
      session.print("    docker swarm join --token \(token) \(address)\n")
    }
  }
}
