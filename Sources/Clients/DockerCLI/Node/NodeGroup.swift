import EngineTypes

extension DockerCommandTree {
  static let node = CLICommand.group(
    name: "node", summary: "Manage Swarm nodes", requiredRole: .manager,
    subcommands: [
      NodePromoteDemoteCommands.demote, NodeInspectCommand.command, NodeListCommand.command,
      NodePromoteDemoteCommands.promote,
      NodePsCommand.command, NodeRemoveCommand.command,
      NodeUpdateCommand.command,
    ])
}

/// Returns the ID of the connected node if `name` is the literal `self`. Other names are returned unchanged.
func resolveNodeReference(_ name: String, engine: DaemonClient) throws(CLIError) -> String {
  guard name == "self" else { return name }
  let swarm = try engine.get("/info")["Swarm"]
  if let id = swarm["NodeID"].string, !id.isEmpty { return id }
  // Listing nodes makes the engine return the real error, such as that it is not a manager.
  _ = try engine.get("/nodes")
  throw CLIError("node ID not found in /info")
}
