import Capture
import DockerCLI
import EngineTypes
import SimBase

/// Translates IDs to names, since the objects of a copy have other IDs than those of the real swarm.
struct ObjectNames: Sendable {
  /// The real IDs and the names, by the resource in the API's paths.
  private let objects: [String: [(id: String, name: String)]]
  /// The command's arguments. Any other ID in a request is the copy's own, and a lab of the copy's seed can have the same.
  private let arguments: [String]

  init(of swarm: CapturedSwarm, typedIn arguments: [String]) {
    self.arguments = arguments
    let lists = [
      "services": swarm.services, "networks": swarm.networks, "secrets": swarm.secrets, "configs": swarm.configs,
    ]
    objects = lists.mapValues { list in list.map { ($0.field("ID").string ?? "", Self.name(of: $0)) } }
  }

  private static func name(of object: JSON) -> String {
    object["Description"]["Hostname"].string ?? object["Spec"]["Name"].string ?? object["Name"].string ?? ""
  }

  /// Returns a request's path with the name of the object that a real ID, or the start of one, stands for.
  func replacingRealID(inTarget target: String) -> String {
    guard let match = target.firstMatch(of: /^(?:\/v[\d.]+)?\/(\w+)\/([a-z0-9]+)(?=[\/?]|$)/), match.2 != "create",
      arguments.contains(where: { $0.includes(String(match.2)) }),
      let candidates = objects[String(match.1)], !candidates.contains(where: { $0.name == match.2 })
    else { return target }
    let matching = candidates.filter { $0.id.hasPrefix(match.2) }
    guard matching.count == 1 else { return target }
    return "\(target[..<match.2.startIndex])\(matching[0].name)\(target[match.2.endIndex...])"
  }

  /// Returns an error of the copy's manager with names in place of its IDs.
  static func replacingIDs(in message: String, of engine: any EngineClient) -> String {
    let idPattern = /\b[a-z0-9]{25}\b/
    guard message.contains(idPattern) else { return message }
    var names: [String: String] = [:]
    for resource in ["services", "networks", "nodes", "secrets", "configs", "tasks"] {
      let list = try? JSON.parse(engine.send(EngineRequest("GET", "/" + resource)).body)
      for object in list?.array ?? [] {
        let slot = object["Slot"].int.map(String.init) ?? names[object["NodeID"].string ?? ""] ?? ""
        let taskName = names[object["ServiceID"].string ?? ""].map { "\($0).\(slot)" }
        names[object.field("ID").string ?? ""] = resource == "tasks" ? taskName : name(of: object)
      }
    }
    let withoutRepeats = message.replacing(/' \([a-z0-9]{25}\)/, with: "'")
    return withoutRepeats.replacing(idPattern) { names[String($0.0)] ?? String($0.0) }
  }
}
