import DockerCLI
import EngineTypes
import SimBase

/// Expands the short syntax of a Compose file into long syntax.
///
/// Source: compose-spec/compose-go `transform/`, `format/volume.go`.
enum ComposeShortSyntaxExpander {
  /// Returns the document in long syntax. `warn` is called for deprecated syntax.
  static func expanded(_ document: JSON, warn: (String) -> Void) throws(CLIError) -> JSON {
    try document.mapValues { (section, entries) throws(CLIError) in
      switch section {
      case "services":
        return try entries.mapValues { (name, entry) throws(CLIError) in try expandService(entry, named: name) }
      case "networks", "volumes", "secrets", "configs":
        return try entries.mapValues { (name, entry) throws(CLIError) in
          try expandDeprecatedExternalName(entry, at: "\(section).\(name)", warn: warn)
        }
      default: return entries
      }
    }
  }

  private static func expandService(_ json: JSON, named name: String) throws(CLIError) -> JSON {
    try json.mapValues { (key, value) throws(CLIError) in
      switch key {
      case "build":
        if let context = value.string { return ["context": .string(context)] }
        return try value.mapValues { (key, held) throws(CLIError) in
          key == "secrets" ? try held.mapElements(expandFileReference) : held
        }
      case "depends_on": return expandDependsOn(value)
      case "networks":
        return value.array == nil ? value : .object(value.stringElements.map { .init($0, .null) })
      case "env_file": return .array(ComposeValueConverter.toList(value).map(expandEnvFile))
      case "ports": return .array(try expandPorts(value))
      case "volumes": return try value.mapElements(parseMount)
      case "devices": return try value.mapElements(expandDevice)
      case "secrets", "configs": return try value.mapElements(expandFileReference)
      case "gpus": return value.string == nil ? value : [["count": "all"]]
      case "extends": return value.string.map { ["service": .string($0)] } ?? value
      default: return value
      }
    }
  }

  private static func expandDependsOn(_ json: JSON) -> JSON {
    if json.array != nil {
      return .object(json.stringElements.map { .init($0, ["condition": "service_started", "required": true]) })
    }
    return .object(
      (json.fields ?? []).map { field in
        var value = field.value
        if value[field: "condition"] == nil { value[field: "condition"] = "service_started" }
        if value[field: "required"] == nil { value[field: "required"] = true }
        return .init(field.key, value)
      })
  }

  private static func expandEnvFile(_ json: JSON) -> JSON {
    if let path = json.string { return ["path": .string(path), "required": true] }
    var json = json
    if json[field: "required"] == nil { json[field: "required"] = true }
    return json
  }

  private static func expandFileReference(_ json: JSON) throws(CLIError) -> JSON {
    json.string.map { ["source": .string($0)] } ?? json
  }

  private static func expandDevice(_ json: JSON) throws(CLIError) -> JSON {
    guard let text = json.string else { return json }
    let parts = text.splitKeepingEmpty(separatedBy: ":")
    if parts.count > 3 { throw CLIError("confusing device mapping, please use long syntax: \(text)") }
    let target = parts.count > 1 && !parts[1].isEmpty ? parts[1] : parts[0]
    return [
      "source": .string(parts[0]), "target": .string(target),
      "permissions": .string(parts.count > 2 ? parts[2] : "rwm"),
    ]
  }

  /// Converts the deprecated `external: {name: x}` to `name: x` and `external: true`.
  private static func expandDeprecatedExternalName(_ json: JSON, at path: String, warn: (String) -> Void)
    throws(CLIError) -> JSON
  {
    guard json["external"].fields != nil else { return json }
    var result = json
    result[field: "external"] = true
    guard let name = json["external"]["name"].string else { return result }
    warn("\(path): external.name is deprecated. Please set name and external: true")
    if let other = json["name"].string, other != name {
      throw CLIError("\(path): name and external.name conflict; only use name")
    }
    result[field: "name"] = .string(name)
    return result
  }

  // MARK: Ports

  private static func expandPorts(_ json: JSON) throws(CLIError) -> [JSON] {
    var result: [JSON] = []
    for entry in json.array ?? [] {
      if entry.fields != nil {
        result.append(entry)
      } else {
        result += try parsePorts(ComposeValueConverter.scalarToString(entry))
      }
    }
    return result
  }

  /// Parses `[ip:][published[-range]:]target[-range][/protocol]` into ports. A published range with a single target
  /// stays one entry, and the engine picks a port from the range.
  static func parsePorts(_ text: String) throws(CLIError) -> [JSON] {
    let mapping: PortMapping
    do throws(FlagError) { mapping = try PortMapping(text) } catch {
      // Compose capitalises these messages differently from the docker CLI.
      let reason = error.reason
      throw CLIError(
        reason.replacing("invalid IP", with: "invalid ip").prefix(1).uppercased()
          + reason.replacing("IP", with: "ip").dropFirst())
    }
    func makePortEntry(target: Int, published: String?) -> JSON {
      var fields: [JSON.Field] = [.init("mode", "ingress")]
      if !mapping.address.isEmpty { fields.append(.init("host_ip", .string(mapping.address))) }
      fields.append(.init("target", .int(Int64(target))))
      if let published { fields.append(.init("published", .string(published))) }
      return .object(fields + [.init("protocol", .string(mapping.transport))])
    }
    guard let published = mapping.published else {
      return mapping.targets.map { makePortEntry(target: $0, published: nil) }
    }
    if mapping.targets.count == 1, published.count > 1 {
      return [
        makePortEntry(target: mapping.targets.lowerBound, published: "\(published.lowerBound)-\(published.upperBound)")
      ]
    }
    return zip(mapping.targets, published).map { makePortEntry(target: $0, published: String($1)) }
  }

  // MARK: Volumes

  /// Parses `[source:]target[:options]`. A source that looks like a path gives a bind mount.
  static func parseMount(_ json: JSON) throws(CLIError) -> JSON {
    guard let text = json.string else { return json }
    if text.isEmpty { throw CLIError("invalid empty volume spec") }
    if text.count <= 2 { return ["type": "volume", "target": .string(text)] }
    var parts = [""]
    for character in text {
      // A single letter before a colon is a Windows drive.
      let isDrive = parts[parts.count - 1].count == 1 && parts[parts.count - 1].first?.isLetter == true
      if character == ":", !isDrive { parts.append("") } else { parts[parts.count - 1].append(character) }
    }
    if parts.contains("") { throw CLIError("invalid spec: \(text): empty section between colons") }
    if parts.count > 3 { throw CLIError("invalid spec: \(text): too many colons") }
    let source = parts.count > 1 ? parts[0] : ""
    let options = parts.count > 2 ? parts[2].split(separator: ",").map(String.init) : []
    let isDrive = source.count > 1 && source.dropFirst().first == ":" && source.first?.isLetter == true
    let isPath = isDrive || source.hasPrefix("\\\\") || source.first.map { "./~".contains($0) } == true
    var result: JSON = ["type": isPath ? "bind" : "volume"]
    if !source.isEmpty { result[field: "source"] = .string(source) }
    result[field: "target"] = .string(cleanPath(parts.count > 1 ? parts[1] : parts[0]))
    if options.contains("ro") { result[field: "read_only"] = true }
    var bind: JSON = .object([])
    for option in options {
      if ["z", "Z"].contains(option) { bind[field: "selinux"] = .string(option) }
      if ["rprivate", "private", "rshared", "shared", "rslave", "slave"].contains(option) {
        bind[field: "propagation"] = .string(option)
      }
    }
    if isPath { bind[field: "create_host_path"] = true }
    if isPath || bind != .object([]) { result[field: "bind"] = bind }
    if !isPath { result[field: "volume"] = options.contains("nocopy") ? ["nocopy": true] : .object([]) }
    return result
  }
}
