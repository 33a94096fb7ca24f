import DockerCLI
import EngineTypes
import SimBase

/// One service of a stack file, with its networks, mounts and files resolved against the rest of that file.
struct StackService: Sendable {
  struct Mount: Sendable {
    /// `volume`, `bind` or `tmpfs`.
    let type: String
    /// The volume's full name, or the path on the node. Empty for an anonymous volume.
    let source: String
    let target: String
    let isWritable: Bool
    /// The volume's entry under the stack file's `volumes`; null for other mounts.
    let volume: JSON
  }

  /// The name in the swarm, such as `s_web`.
  let name: String
  /// The key in the stack file, such as `web`.
  let shortName: String
  let stackName: String
  /// The folder of the stack's first file.
  let folder: String
  /// The service's entry in the stack file, in long syntax.
  let definition: JSON
  let networks: [String]
  /// The networks that the service's own stack creates.
  let privateNetworks: [String]
  let mounts: [Mount]
  /// For each config and secret, its path in the container and the user's file. An external one has no file.
  let injectedFiles: [(target: String, source: String?)]
  /// The lowercase names under which other services on its networks find it.
  let hostNames: [String]
}

extension StackService {
  init(named name: String, in stack: MergedStackDefinition, folder: String) {
    let definition = stack.services[name] ?? .null
    self.name = name
    self.definition = definition
    self.folder = folder
    stackName = stack.name
    shortName = String(name.dropFirst(stack.name.count + 1))
    hostNames = Self.hostNames(of: definition, names: [shortName, name])
    let keys = (definition["networks"].fields ?? []).map(\.key)
    networks = (keys.isEmpty ? ["default"] : keys).map { stack.fullName(ofKey: $0, inSection: "networks") }
    privateNetworks = networks.filter { stack.networks[$0]?["external"].bool != true }
    mounts = (definition["volumes"].array ?? []).map { Mount($0, in: stack) }
    let sections = [("configs", stack.configs, "/"), ("secrets", stack.secrets, "/run/secrets/")]
    injectedFiles = sections.flatMap { section, objects, defaultFolder in
      (definition[section].array ?? []).map { reference in
        let key = reference["source"].string ?? ""
        let target = reference["target"].string ?? key
        let object = objects[stack.fullName(ofKey: key, inSection: section)]
        return (target.hasPrefix("/") ? target : defaultFolder + target, object?["file"].string)
      }
    }
  }

  var image: String { definition["image"].string ?? "" }
  var isGlobal: Bool { definition["deploy"]["mode"] == "global" }
  /// The number of replicas of a replicated service.
  var replicas: Int { Int(definition["deploy"]["replicas"].int ?? 1) }
  /// Whether the service is neither a job nor scaled to zero.
  var keepsRunning: Bool { definition["deploy"]["mode"].string?.hasSuffix("job") != true && replicas != 0 }
  var ports: [JSON] { definition["ports"].array ?? [] }
  var hasHostModePort: Bool { ports.contains { $0["mode"] == "host" } }
  var mountsDockerSocket: Bool { mounts.contains { $0.source.hasSuffix("/docker.sock") } }
  var dependsOn: [String] { Self.stringsFromScalarOrList(definition["depends_on"]).map { "\(stackName)_\($0)" } }
  /// The entrypoint followed by the command.
  var arguments: [String] {
    Self.stringsFromScalarOrList(definition["entrypoint"]) + Self.stringsFromScalarOrList(definition["command"])
  }
  var variables: [(key: String, value: String)] { Self.keyValuePairs(definition["environment"]) }
  /// The labels of the service, as opposed to those of its containers.
  var labels: [(key: String, value: String)] { Self.keyValuePairs(definition["deploy"]["labels"]) }
  var containerLabels: [(key: String, value: String)] { Self.keyValuePairs(definition["labels"]) }

  static func hostNames(of definition: JSON, names own: [String]) -> [String] {
    let aliases = (definition["networks"].fields ?? []).flatMap { Self.stringsFromScalarOrList($0.value["aliases"]) }
    let names =
      own.flatMap { [$0, "tasks." + $0] } + aliases + Self.stringsFromScalarOrList(definition["hostname"])
    return names.map { $0.lowercased() }
  }

  /// How long a new task may fail its health check before it is replaced; nil if the stack file defines no check.
  var healthCheckTolerance: Duration? {
    let check = definition["healthcheck"]
    if check.isNull || check["disable"].bool == true { return nil }
    func healthCheckDuration(forKey key: String) -> Duration? { check[key].string.flatMap { Duration(go: $0) } }
    return (healthCheckDuration(forKey: "start_period") ?? .zero)
      + (healthCheckDuration(forKey: "interval") ?? .seconds(30))
      * min(1_000, check["retries"].int ?? 3)
  }

  func sharesNetwork(with other: StackService) -> Bool {
    networks.contains { $0 != "host" && other.networks.contains($0) }
  }

  /// Returns the first argument, or variable as `NAME=value`, that matches one of the patterns.
  func firstSetting(matching patterns: [String]) -> String? {
    let settings = arguments + variables.map { "\($0.key)=\($0.value)" }
    return patterns.first { pattern in settings.contains { $0.matches(wildcard: pattern) } }
  }

  private static func stringsFromScalarOrList(_ value: JSON) -> [String] {
    (value.array ?? [value]).compactMap(\.string)
  }

  private static func keyValuePairs(_ object: JSON) -> [(key: String, value: String)] {
    (object.fields ?? []).map { ($0.key, $0.value.string ?? "") }
  }
}

extension StackService.Mount {
  fileprivate init(_ entry: JSON, in stack: MergedStackDefinition) {
    let written = entry["source"].string ?? ""
    type = entry["type"].string ?? "volume"
    let isNamedVolume = type == "volume" && !written.isEmpty
    source = isNamedVolume ? stack.fullName(ofKey: written, inSection: "volumes") : written
    target = cleanPath(entry["target"].string ?? "/")
    isWritable = entry["read_only"].bool != true
    volume = isNamedVolume ? stack.volumes[source] ?? .null : .null
  }
}

extension String {
  /// Returns whether the whole string matches a pattern in which `*` stands for any text, including slashes.
  func matches(wildcard pattern: String) -> Bool {
    let (text, pattern) = (Array(utf8), Array(pattern.utf8))
    var (textIndex, patternIndex) = (0, 0)
    // Where matching resumes if the last star must take one more byte.
    var retry: (textIndex: Int, patternIndex: Int)?
    while textIndex < text.count {
      if patternIndex < pattern.count, pattern[patternIndex] == UInt8(ascii: "*") {
        patternIndex += 1
        retry = (textIndex + 1, patternIndex)
      } else if patternIndex < pattern.count, pattern[patternIndex] == text[textIndex] {
        textIndex += 1
        patternIndex += 1
      } else if let next = retry {
        (textIndex, patternIndex) = next
        retry?.textIndex += 1
      } else {
        return false
      }
    }
    return pattern[patternIndex...].allSatisfy { $0 == UInt8(ascii: "*") }
  }

  /// Returns whether this absolute path is the folder or lies below it.
  func isWithin(folder: String) -> Bool { self == folder || hasPrefix(folder == "/" ? folder : folder + "/") }
}
