import Crypto
import DockerCLI
import EngineTypes
import SimBase

/// A Compose service: its name and its definition in long syntax.
struct ComposeService: Sendable {
  var name: String
  /// The service's fields as Compose writes them in JSON, plus its `x-` extensions.
  var json: JSON

  /// Returns a field of the service's definition, or `null` if it is unset.
  subscript(key: String) -> JSON { json[key] }

  /// The service's `image`; nil if it has only a `build` section.
  var image: String? { json["image"].string }
  var hasBuild: Bool { json[field: "build"] != nil }
  var containerName: String? { json["container_name"].string }
  var profiles: [String] { json["profiles"].stringElements }

  /// The desired number of containers.
  var scale: Int {
    get { Int(json["scale"].int ?? json["deploy"]["replicas"].int ?? 1) }
    set {
      json[field: "scale"] = .int(Int64(newValue))
      guard var deploy = json[field: "deploy"] else { return }
      deploy[field: "replicas"] = .int(Int64(newValue))
      json[field: "deploy"] = deploy
    }
  }

  /// The service's `depends_on` entries, by service name.
  var dependencies: SortedMap<String, ServiceDependency> {
    get { SortedMap((json["depends_on"].fields ?? []).map { ($0.key, ServiceDependency($0.value)) }) }
    set { json[field: "depends_on"] = newValue.isEmpty ? nil : .object(newValue.map { .init($0.key, $0.value.json) }) }
  }

  /// The keys of the service's networks, highest priority first.
  var networks: [String] {
    let all = json["networks"].fields ?? []
    return all.sorted { a, b in
      let x = a.value["priority"].int ?? 0
      let y = b.value["priority"].int ?? 0
      return x == y ? a.key < b.key : x > y
    }.map(\.key)
  }

  /// The named volumes that the service mounts.
  var volumes: [String] {
    (json["volumes"].array ?? []).compactMap { $0["type"].string == "volume" ? $0["source"].string : nil }
  }

  /// Sets a field of the service's definition. The fields stay in the order of the Compose schema, because the
  /// service's configuration hash depends on their order.
  mutating func setField(_ key: String, to value: JSON?) {
    json[field: key] = value
    let order = ComposeSpecSchema.compose["Service"].map(\.name)
    json = .object(
      (json.fields ?? []).sorted { (order.firstIndex(of: $0.key) ?? .max) < (order.firstIndex(of: $1.key) ?? .max) })
  }

  /// The configuration hash, used to detect that a container no longer matches its service.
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
    return SHA256.hexDigest(json.goText)
  }
}

/// A `depends_on` entry: the condition that another service must meet before this one starts.
struct ServiceDependency: Sendable {
  /// `service_started`, `service_healthy` or `service_completed_successfully`.
  var condition: String
  /// Whether the dependent service restarts when its dependency does.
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
