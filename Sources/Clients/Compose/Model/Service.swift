import Crypto
import DockerCLI
import EngineTypes
import SimBase

/// A service of a project: its name and what the files say, in long forms.
struct Service: Sendable {
  var name: String
  /// Every field that the service has, as compose writes it in JSON, and `x-` ones.
  var json: JSON

  /// A field; `null` where there is none.
  subscript(key: String) -> JSON { json[key] }

  /// Its image as the file names it; nil where it is only built.
  var image: String? { json["image"].string }
  var hasBuild: Bool { json[field: "build"] != nil }
  var containerName: String? { json["container_name"].string }
  var profiles: [String] { json["profiles"].texts }

  /// How many containers it has.
  var scale: Int {
    get { Int(json["scale"].int ?? json["deploy"]["replicas"].int ?? 1) }
    set {
      json[field: "scale"] = .int(Int64(newValue))
      guard var deploy = json[field: "deploy"] else { return }
      deploy[field: "replicas"] = .int(Int64(newValue))
      json[field: "deploy"] = deploy
    }
  }

  /// What it waits for, by the name of the other service.
  var dependencies: Table<String, Dependency> {
    get { Table((json["depends_on"].fields ?? []).map { ($0.key, Dependency($0.value)) }) }
    set { json[field: "depends_on"] = newValue.isEmpty ? nil : .object(newValue.map { .init($0.key, $0.value.json) }) }
  }

  /// Its networks, the first being the one that leads out.
  var networks: [String] {
    let all = json["networks"].fields ?? []
    return all.sorted { a, b in
      let (x, y) = (a.value["priority"].int ?? 0, b.value["priority"].int ?? 0)
      return x == y ? a.key < b.key : x > y
    }.map(\.key)
  }

  /// The named volumes that it mounts.
  var volumes: [String] {
    (json["volumes"].array ?? []).compactMap { $0["type"].string == "volume" ? $0["source"].string : nil }
  }

  /// Sets a field at its place among the others: the hash goes by their order.
  mutating func set(_ key: String, _ value: JSON?) {
    json[field: key] = value
    let order = ModelSchema.compose["Service"].map(\.name)
    json = .object(
      (json.fields ?? []).sorted { (order.firstIndex(of: $0.key) ?? .max) < (order.firstIndex(of: $1.key) ?? .max) })
  }

  /// What tells whether a container is still what the file describes.
  ///
  /// Source: docker/compose `pkg/compose/hash.go`.
  var hash: String {
    var json = json
    for key in ["build", "pull_policy", "scale", "depends_on", "profiles"] { json[field: key] = nil }
    if var deploy = json[field: "deploy"] {
      deploy[field: "replicas"] = nil
      json[field: "deploy"] = deploy
    }
    json = .object((json.fields ?? []).filter { !$0.key.hasPrefix("x-") })
    return SHA256.hex(json.goText)
  }
}

/// What a service waits for before it starts.
struct Dependency: Sendable {
  /// `service_started`, `service_healthy` or `service_completed_successfully`.
  var condition: String
  /// Whether it is stopped and started with the other one.
  var restarts = false
  var isRequired = true

  init(condition: String, restarts: Bool = false, isRequired: Bool = true) {
    self.condition = condition
    self.restarts = restarts
    self.isRequired = isRequired
  }

  init(_ json: JSON) {
    condition = json["condition"].string ?? "service_started"
    restarts = json["restart"].bool ?? false
    isRequired = json["required"].bool ?? true
  }

  var json: JSON {
    var fields: [JSON.Field] = [.init("condition", .string(condition))]
    if restarts { fields.append(.init("restart", true)) }
    return .object(fields + [.init("required", .bool(isRequired))])
  }
}
