import ClusterControl
import EngineTransport
import EngineTypes

/// A snapshot of an engine's objects, including those of its swarm if it is a manager.
struct EngineObjectInventory {
  /// The object types, named as in API paths, and listed in an order in which they can be removed.
  enum ObjectType: String, CaseIterable {
    case services, containers, secrets, configs, networks, volumes, images, nodes

    var noun: String { String(rawValue.dropLast()) }
  }

  struct DockerObject {
    let id: String
    let names: [String]
    let json: JSON
  }

  private var entries: [ObjectType: [DockerObject]] = [:]

  init(of engine: RemoteEngine) throws(EngineUnreachableError) {
    for kind in engine.wasManager ? ObjectType.allCases : [.containers, .networks, .volumes, .images] {
      let listing = kind == .containers || kind == .images ? "/json?all=1" : ""
      let answer = try engine.sendJSONRequest(method: "GET", path: "/\(kind)\(listing)")
      entries[kind] = (answer.array ?? answer["Volumes"].array ?? []).map { json in
        let names = [json["Name"], json["Spec"]["Name"], json["Description"]["Hostname"]].compactMap(\.string)
        return DockerObject(
          id: json.field("ID").string ?? json["Name"].string ?? "",
          names: names + json["RepoTags"].strings + json["Names"].strings.map { String($0.dropFirst()) }, json: json)
      }
    }
  }

  subscript(kind: ObjectType) -> [DockerObject] { entries[kind] ?? [] }

  /// Finds an object by name or ID prefix, as the engine would.
  func findObject(ofType kind: ObjectType, nameOrID reference: String) -> DockerObject? {
    let name = kind == .images ? reference.replacing(/^((index\.)?docker\.io\/)?(library\/)?/, with: "") : reference
    return self[kind].first { $0.names.contains(name) || kind == .images && $0.names.contains(name + ":latest") }
      ?? self[kind].first {
        kind != .volumes && !name.isEmpty && ($0.id.hasPrefix(name) || $0.id.hasPrefix("sha256:" + name))
      }
  }
}
