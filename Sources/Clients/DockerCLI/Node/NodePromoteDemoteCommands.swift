import EngineTypes

/// `docker node promote` and `demote`: change the role of nodes.
///
/// Source: docker/cli `cli/command/node/promote.go`, `demote.go`.
enum NodePromoteDemoteCommands {
  static let promote = CLICommand(
    use: "promote NODE [NODE...]", short: "Promote one or more nodes to manager in the swarm", arity: .atLeast(1),
    run: { (call: CommandInvocation) throws(CLIError) in
      try setRole("manager", invocation: call) { "Node \($0) promoted to a manager in the swarm." }
    })

  static let demote = CLICommand(
    use: "demote NODE [NODE...]", short: "Demote one or more nodes from manager in the swarm", arity: .atLeast(1),
    run: { (call: CommandInvocation) throws(CLIError) in
      try setRole("worker", invocation: call) { "Manager \($0) demoted in the swarm." }
    })

  private static func setRole(_ role: String, invocation: CommandInvocation, successMessage: (String) -> String)
    throws(CLIError)
  {
    let engine = invocation.session.daemonClient()
    for name in invocation.arguments {
      var node = GoValue(try engine.get("/nodes/\(pathEscaped(name))"), as: "swarm.Node")
      if node["Spec"]["Role"].string == role {
        invocation.session.print("Node \(node["ID"].string ?? "") is already a \(role).")
        continue
      }
      node["Spec"]["Role"] = .string(role)
      try NodeUpdateCommand.sendNodeUpdate(node, to: engine)
      invocation.session.print(successMessage(name))
    }
  }
}
