import EngineTypes
import SimBase

/// `docker node update`: changes a node's role, availability and labels.
///
/// Source: docker/cli `cli/command/node/update.go`.
enum NodeUpdateCommand {
  static let command = CLICommand(
    use: "update [OPTIONS] NODE", short: "Update a node", arity: .exactly(1),
    options: [
      CLIOption("role", nil, "Role of the node (\"worker\", \"manager\")"),
      CLIOption("availability", nil, "Availability of the node (\"active\", \"pause\", \"drain\")"),
      CLIOption("label-add", nil, .list, "Add or update a node label (\"key=value\")"),
      CLIOption("label-rm", nil, .list, "Remove a node label if exists"),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let flags = call.flags
    let engine = call.session.daemonClient()
    let name = call.arguments[0]
    var node = GoValue(try engine.get("/nodes/\(pathEscaped(name))"), as: "swarm.Node")
    if flags.isSet("role") { node["Spec"]["Role"] = .string(flags.stringValue("role")) }
    if flags.isSet("availability") { node["Spec"]["Availability"] = .string(flags.stringValue("availability")) }
    var labels = node["Spec"]["Labels"].textMap
    for (key, value) in flags.keyValueMap("label-add") { labels[key] = value }
    for key in flags.allValues("label-rm") {
      if labels.removeValue(key) == nil { throw CLIError("key \(key) doesn't exist in node's labels") }
    }
    if flags.isAnySet("label-add", "label-rm") { node["Spec"]["Labels"] = .goStringMap(labels) }
    try sendNodeUpdate(node, to: engine)
    call.session.print(name)
  }

  /// Sends the node's modified spec to the engine. The request includes the version number that the node had when it
  /// was read.
  static func sendNodeUpdate(_ node: GoValue, to engine: DaemonClient) throws(CLIError) {
    let version = String(node["Version"]["Index"].integer ?? 0)
    try engine.post("/nodes/\(node["ID"].string ?? "")/update", query: ["version": version], body: node["Spec"].json)
  }
}
