import EngineTypes
import SimBase

/// `docker inspect`: prints the details of objects of any type.
///
/// Object types are tried in order. A "not found", "not supported" or invalid-reference error skips to the next.
/// Source: docker/cli `cli/command/system/inspect.go`.
enum DockerInspectCommand {
  static let command = CLICommand(
    use: "inspect [OPTIONS] NAME|ID [NAME|ID...]", short: "Return low-level information on Docker objects",
    arity: .atLeast(1),
    options: [
      InspectOutputPrinter.formatOption, CLIOption("type", nil, "Only inspect objects of the given type"),
      CLIOption("size", "s", .bool, "Display total file sizes if the type is container"),
    ], run: run)

  /// A kind of object that `docker inspect` can look up: its API path, its Go struct for templates, and whether the
  /// lookup requires a swarm manager.
  private struct InspectableObjectType {
    var name: String
    var path: String
    var suffix = ""
    var type: String?
    var isOfSwarm = false
  }

  private static let kinds = [
    InspectableObjectType(name: "container", path: "/containers/", suffix: "/json"),
    InspectableObjectType(name: "image", path: "/images/", suffix: "/json"),
    InspectableObjectType(name: "network", path: "/networks/", type: "network.Inspect"),
    InspectableObjectType(name: "volume", path: "/volumes/", type: "volume.Volume"),
    InspectableObjectType(name: "service", path: "/services/", type: "swarm.Service", isOfSwarm: true),
    InspectableObjectType(name: "task", path: "/tasks/", type: "swarm.Task", isOfSwarm: true),
    InspectableObjectType(name: "node", path: "/nodes/", type: "swarm.Node", isOfSwarm: true),
    InspectableObjectType(name: "plugin", path: "/plugins/", suffix: "/json"),
    InspectableObjectType(name: "secret", path: "/secrets/", type: "swarm.Secret", isOfSwarm: true),
    InspectableObjectType(name: "config", path: "/configs/", type: "swarm.Config", isOfSwarm: true),
  ]

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let wanted = call.flags.stringValue("type")
    if !wanted.isEmpty, !kinds.contains(where: { $0.name == wanted }) {
      let list = kinds.map(\.name).sorted().map(\.goQuoted).joined(separator: ", ")
      throw CLIError("unknown type: \(wanted.goQuoted): must be one of \(list)")
    }
    let format = call.flags.stringValue("format")
    try InspectOutputPrinter.printObjects(call.arguments, format: format, exitStatusIfBadFormat: 64, in: call.session) {
      (name: String) throws(CLIError) in
      try findObject(named: name, ofType: wanted, invocation: call)
    }
  }

  private static func findObject(named name: String, ofType requestedType: String, invocation: CommandInvocation)
    throws(CLIError)
    -> InspectOutputPrinter.InspectedObject
  {
    let engine = invocation.session.daemonClient()
    var isManager: Bool?
    for kind in kinds where requestedType.isEmpty || kind.name == requestedType {
      if requestedType.isEmpty, kind.isOfSwarm {
        if isManager == nil { isManager = try engine.get("/info")["Swarm"]["ControlAvailable"].bool ?? false }
        if isManager != true { continue }
      }
      var query = URLQueryParameters()
      if kind.name == "service" { query["insertDefaults"] = "true" }
      if kind.name == "container", invocation.flags.boolValue("size") { query["size"] = "1" }
      do throws(CLIError) {
        let document = try engine.getRaw(kind.path + pathEscaped(name) + kind.suffix, query: query)
        if invocation.flags.boolValue("size"), kind.name != "container" {
          invocation.session.printError("WARNING: --size ignored for \(kind.name)")
        }
        guard let type = kind.type else {
          return InspectOutputPrinter.InspectedObject(ordered: document, named: kind.name)
        }
        return InspectOutputPrinter.InspectedObject(document: document, as: type)
      } catch {
        let isSkippable =
          error.isNotFound || error.message.includes("not supported")
          || error.message.includes("invalid reference format")
        if isSkippable, requestedType.isEmpty { continue }
        throw error
      }
    }
    throw CLIError("Error: No such object: \(name)")
  }
}
