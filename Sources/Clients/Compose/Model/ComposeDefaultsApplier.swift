import DockerCLI
import EngineTypes
import SimBase

/// Fills in Compose's default values, and checks the rules that the schema cannot express.
///
/// Source: compose-spec/compose-go `transform/defaults.go`, `validation/validation.go`.
enum ComposeDefaultsApplier {
  /// Returns the document with defaults for build contexts, ports and secret targets.
  static func applyingDefaults(_ document: JSON) -> JSON {
    var document = document
    guard let services = document[field: "services"]?.fields else { return document }
    document[field: "services"] = .object(services.map { .init($0.key, applyingServiceDefaults($0.value)) })
    return document
  }

  private static func applyingServiceDefaults(_ json: JSON) -> JSON {
    var json = json
    func setIfMissing(in value: inout JSON, key: String, defaultValue initial: JSON) {
      if value[field: key] == nil { value[field: key] = initial }
    }
    if var build = json[field: "build"] {
      setIfMissing(in: &build, key: "context", defaultValue: ".")
      json[field: "build"] = build
    }
    if let ports = json[field: "ports"]?.array {
      json[field: "ports"] = .array(
        ports.map { port in
          var port = port
          setIfMissing(in: &port, key: "protocol", defaultValue: "tcp")
          setIfMissing(in: &port, key: "mode", defaultValue: "ingress")
          return port
        })
    }
    if let secrets = json[field: "secrets"]?.array {
      json[field: "secrets"] = .array(
        secrets.map { secret in
          var secret = secret
          setIfMissing(
            in: &secret, key: "target", defaultValue: .string("/run/secrets/\(secret["source"].string ?? "")"))
          return secret
        })
    }
    return json
  }

  /// Rejects conflicting attributes of volumes, configs and secrets, and invalid host addresses in ports.
  static func validateAttributes(_ document: JSON) throws(CLIError) {
    for field in document["volumes"].fields ?? [] where field.value["external"].bool == true {
      for other in field.value.fields ?? []
      where !["name", "external"].contains(other.key) && !other.key.hasPrefix("x-") {
        throw CLIError(
          "volumes.\(field.key): conflicting parameters \"external\" and \(other.key.goQuoted) specified")
      }
    }
    for (section, keys) in [("configs", ["file", "environment", "content"]), ("secrets", ["file", "environment"])] {
      for field in document[section].fields ?? [] {
        let count = keys.count { field.value[field: $0] != nil }
        let list = keys.joined(separator: "|")
        if count > 1 { throw CLIError("\(section).\(field.key): \(list) attributes are mutually exclusive") }
        if count == 0, field.value[field: "driver"] == nil, field.value[field: "external"] == nil {
          throw CLIError("\(section).\(field.key): one of \(list) must be set")
        }
      }
    }
    for service in document["services"].fields ?? [] {
      for port in service.value["ports"].array ?? [] {
        if let address = port["host_ip"].string, DualStackIPAddress(address) == nil {
          throw CLIError("services.\(service.key).ports.[]: invalid ip address: \(address)")
        }
      }
    }
  }
}

/// Converts the relative paths in a Compose document to absolute paths.
///
/// Source: compose-spec/compose-go `paths/resolve.go`.
struct ComposePathResolver {
  let folder: String
  let home: String

  func resolvingPaths(_ document: JSON) throws(CLIError) -> JSON {
    try document.mapValues { (section, entries) throws(CLIError) in
      switch section {
      case "services": return try entries.mapValues { (_, value) throws(CLIError) in try resolvingServicePaths(value) }
      case "configs", "secrets":
        return try entries.mapValues { (_, value) throws(CLIError) in resolvingPath(in: value, atKey: "file") }
      case "volumes": return try entries.mapValues { (_, value) throws(CLIError) in resolvingVolumePaths(value) }
      default: return entries
      }
    }
  }

  /// Returns a volume definition with an absolute `driver_opts.device` path. Only volumes that bind a host directory
  /// through the `local` driver are changed.
  private func resolvingVolumePaths(_ json: JSON) -> JSON {
    let options = json["driver_opts"]
    guard json["driver"].string == "local", options["o"].string == "bind", options["device"].string != nil else {
      return json
    }
    var json = json
    var opened = options
    opened[field: "device"] = .string(absolutePath(options["device"].string ?? ""))
    json[field: "driver_opts"] = opened
    return json
  }

  private func resolvingServicePaths(_ json: JSON) throws(CLIError) -> JSON {
    try json.mapValues { (key, value) throws(CLIError) in
      switch key {
      case "build": return resolvingPath(in: value, atKey: "context")
      case "develop":
        return try value.mapValues { (_, watches) throws(CLIError) in
          try watches.mapElements { (watch) throws(CLIError) in resolvingPath(in: watch, atKey: "path") }
        }
      case "env_file":
        return try value.mapElements { (file) throws(CLIError) in resolvingPath(in: file, atKey: "path") }
      case "label_file": return .array(ComposeValueConverter.toStringList(value).map { .string(absolutePath($0)) })
      case "volumes":
        return try value.mapElements { (mount) throws(CLIError) in
          if mount["type"].string != "bind" { return mount }
          if mount[field: "source"] == nil {
            throw CLIError("invalid mount config for type \"bind\": field Source must not be empty")
          }
          return resolvingPath(in: mount, atKey: "source")
        }
      default: return value
      }
    }
  }

  private func resolvingPath(in json: JSON, atKey key: String) -> JSON {
    guard let path = json[key].string, !path.isEmpty else { return json }
    var json = json
    json[field: key] = .string(absolutePath(path))
    return json
  }

  private func absolutePath(_ path: String) -> String {
    if path.hasPrefix("/") || path.hasPrefix("\\\\") || path.includes("://") || path.hasPrefix("git@") { return path }
    let letters = Array(path.prefix(3))
    if letters.count == 3, letters[0].isLetter, letters[1] == ":", "/\\".contains(letters[2]) { return path }
    if path == "~" || path.hasPrefix("~/") { return home + path.dropFirst() }
    return cleanPath(folder + "/" + path)
  }
}
