import DockerCLI
import EngineTypes
import SimBase

/// Merges a later Compose file over an earlier one: scalars are replaced, mappings merged and lists appended.
///
/// Source: compose-spec/compose-go `override/merge.go`, `override/uncity.go`.
enum ComposeMergeRules {
  /// Merges two values and returns the result. `base` comes from the earlier Compose files, and `override` from a later
  /// one.
  static func merged(base old: JSON, override new: JSON, at path: ComposeKeyPath = ComposeKeyPath()) throws(CLIError)
    -> JSON
  {
    if let special = try mergeIfFieldHasSpecialRule(base: old, override: new, at: path) { return special }
    if new.isNull { return old }
    switch old {
    case .object:
      guard new.fields != nil else { throw CLIError("cannot override \(path)") }
      return try mergedMappings(base: old, override: new, at: path)
    case .array(let elements):
      guard let others = new.array else { throw CLIError("cannot override \(path)") }
      return .array(elements + others)
    default: return new
    }
  }

  private static let sequences = [
    "networks.*.labels", "volumes.*.labels", "services.*.annotations", "services.*.build.args",
    "services.*.build.additional_contexts", "services.*.build.labels", "services.*.deploy.labels", "services.*.dns",
    "services.*.dns_opt", "services.*.dns_search", "services.*.env_file", "services.*.label_file",
    "services.*.environment", "services.*.labels", "services.*.sysctls", "services.*.tmpfs",
  ]
  private static let replaced = [
    "services.*.command", "services.*.entrypoint", "services.*.healthcheck.test", "services.*.ulimits.*",
  ]
  private static let hosts = ["services.*.extra_hosts", "services.*.build.extra_hosts"]

  /// Merges a field that has its own merge rule. Returns nil for all other fields.
  private static func mergeIfFieldHasSpecialRule(base old: JSON, override new: JSON, at path: ComposeKeyPath)
    throws(CLIError)
    -> JSON?
  {
    if path.parts.count < 3 { return nil }
    if replaced.contains(where: path.matches) { return new }
    if sequences.contains(where: path.matches) {
      return .array(sortedKeyValueStrings(old) + sortedKeyValueStrings(new))
    }
    if hosts.contains(where: path.matches) {
      let known = sortedKeyValueStrings(old)
      return .array(known + sortedKeyValueStrings(new).filter { !known.contains($0) })
    }
    if path.matches("networks.*.ipam.config") { return mergeAddressPools(base: old, override: new) }
    if path.matches("services.*.build") {
      return try mergedMappings(base: expandBuildShorthand(old), override: expandBuildShorthand(new), at: path)
    }
    if path.matches("services.*.depends_on") || path.matches("services.*.networks") {
      return try mergedMappings(
        base: expandNameListToMapping(old, at: path), override: expandNameListToMapping(new, at: path), at: path)
    }
    if path.matches("services.*.logging") {
      // Logging options are merged only if the drivers do not differ.
      let driver = old[field: "driver"]
      let other = new[field: "driver"]
      return driver == other || driver == nil || other == nil
        ? try mergedMappings(base: old, override: new, at: path) : new
    }
    return nil
  }

  private static func mergedMappings(base old: JSON, override new: JSON, at path: ComposeKeyPath) throws(CLIError)
    -> JSON
  {
    var result = old.fields == nil ? JSON.object([]) : old
    for field in new.fields ?? [] {
      let known = result[field: field.key]
      result[field: field.key] =
        try known.map { (value) throws(CLIError) in
          try merged(base: value, override: field.value, at: path.appending(field.key))
        }
        ?? field.value
    }
    return result
  }

  private static func expandBuildShorthand(_ json: JSON) -> JSON {
    json.string.map { ["context": .string($0)] } ?? json
  }

  /// Expands a list of names in `depends_on` or `networks` into the equivalent mapping.
  private static func expandNameListToMapping(_ json: JSON, at path: ComposeKeyPath) -> JSON {
    guard let names = json.array else { return json }
    let isDependency = path.parts.last == "depends_on"
    let value: JSON = isDependency ? ["condition": "service_started", "required": true] : .null
    return .object(names.map { .init(ComposeValueConverter.scalarToString($0), value) })
  }

  /// Converts a mapping into a sorted list of `KEY=value` strings. A list is returned unchanged.
  private static func sortedKeyValueStrings(_ json: JSON) -> [JSON] {
    if json.string != nil { return [json] }
    guard let fields = json.fields else { return json.array ?? [] }
    let pairs = fields.flatMap { field -> [String] in
      if field.value.isNull { return [field.key] }
      return ComposeValueConverter.toStringList(field.value).map { "\(field.key)=\($0)" }
    }
    return pairs.sorted().map { .string($0) }
  }

  /// Merges IPAM address pools, matching them by subnet.
  private static func mergeAddressPools(base old: JSON, override new: JSON) -> JSON {
    var result = old.array ?? []
    for pool in new.array ?? [] {
      if let index = result.firstIndex(where: { $0["subnet"] == pool["subnet"] }) {
        for field in pool.fields ?? [] { result[index][field: field.key] = field.value }
      } else {
        result.append(pool)
      }
    }
    return .array(result)
  }
}

/// Removes duplicates from merged lists: a later element replaces an earlier one with the same key.
enum ComposeListDeduplicator {
  private static let pairs = [
    "networks.*.labels", "services.*.annotations", "services.*.build.args", "services.*.build.additional_contexts",
    "services.*.build.tags", "services.*.build.labels", "services.*.cap_add", "services.*.cap_drop",
    "services.*.deploy.labels", "services.*.dns", "services.*.dns_opt", "services.*.dns_search",
    "services.*.environment", "services.*.labels", "services.*.links", "services.*.networks.*.aliases",
    "services.*.profiles", "services.*.sysctls", "services.*.tmpfs", "services.*.expose",
  ]

  /// Returns the document with duplicate list elements removed.
  static func deduplicated(_ value: JSON, at path: ComposeKeyPath = ComposeKeyPath()) throws(CLIError) -> JSON {
    if value.fields != nil {
      return try value.mapValues { (key, held) throws(CLIError) in try deduplicated(held, at: path.appending(key)) }
    }
    guard let elements = value.array, path.parts.count > 2, let name = deduplicationKeyFunction(forListAt: path) else {
      return value
    }
    var result: [JSON] = []
    var places: [String: Int] = [:]
    let isPlain = pairs.contains(where: path.matches) && path.parts.last != "expose"
    for (index, element) in elements.enumerated() {
      if isPlain, element.string == nil { throw CLIError("\(path).[\(index)]: unexpected type \(element.goTypeName)") }
      guard let key = name(element) else {
        result.append(element)
        continue
      }
      if let index = places[key] {
        result[index] = element
      } else {
        places[key] = result.count
        result.append(element)
      }
    }
    return .array(result)
  }

  private static func deduplicationKeyFunction(forListAt path: ComposeKeyPath) -> ((JSON) -> String?)? {
    if pairs.contains(where: path.matches) { return { scalarText($0).splitOnce("=")?.before ?? scalarText($0) } }
    if path.matches("services.*.volumes") {
      return { $0["target"].string ?? shortSyntaxMountTarget($0, defaultIndex: 0) }
    }
    if path.matches("services.*.devices") {
      return { $0["target"].string ?? shortSyntaxMountTarget($0, defaultIndex: 0) }
    }
    if path.matches("services.*.configs") { return { secretOrConfigTargetPath($0, defaultFolder: "") } }
    if path.matches("services.*.secrets") { return { secretOrConfigTargetPath($0, defaultFolder: "/run/secrets") } }
    if path.matches("services.*.env_file") { return { $0["path"].string ?? scalarText($0) } }
    if path.matches("services.*.ports") {
      return { port in
        if port.fields == nil { return scalarText(port) }
        let address = port["host_ip"].string ?? "0.0.0.0"
        let transport = port["protocol"].string ?? "tcp"
        return
          "\(address):\(ComposeValueConverter.scalarToString(port["published"])):\(ComposeValueConverter.scalarToString(port["target"]))/\(transport)"
      }
    }
    return nil
  }

  private static func scalarText(_ json: JSON) -> String { ComposeValueConverter.scalarToString(json) }

  private static func shortSyntaxMountTarget(_ json: JSON, defaultIndex: Int) -> String {
    let parts = scalarText(json).split(separator: ":").map(String.init)
    return parts.count > 1 ? parts[1] : parts.first ?? ""
  }

  private static func secretOrConfigTargetPath(_ json: JSON, defaultFolder folder: String) -> String {
    json["target"].string ?? "\(folder)/\(json["source"].string ?? scalarText(json))"
  }
}
