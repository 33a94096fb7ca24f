import EngineTypes
import SimBase

/// Resolves the entries of one stack file: loads services' `env_file`s, names external objects, and makes paths
/// absolute.
///
/// Source: docker/cli `cli/compose/loader/loader.go` (`LoadService`, `LoadNetworks`, `LoadVolumes`, `loadFileObjectConfig`).
struct StackFileReferenceResolver {
  /// The directory against which relative paths are resolved.
  let folder: String
  /// The minor number of the file's format version, such as 8 for `3.8`.
  let minor: Int
  let decoder: StackFileDecoder
  let session: CLISession

  /// Returns a service in long syntax, with its environment and bind mount paths resolved.
  func resolveServiceEnvironmentAndMounts(_ written: JSON) throws(CLIError) -> JSON {
    var service = try decoder.decodeEntry(written, as: StackFileSchema.service)
    service[field: "environment"] = try resolveEnvironment(of: service)
    if let mounts = service[field: "volumes"] {
      service[field: "volumes"] = try mounts.mapElements(resolvingBindMountSource)
    }
    return service
  }

  /// Returns a network, volume, secret or config in long syntax, with its name and file path resolved.
  func resolveResourceNameAndPath(_ entry: JSON.Field, in section: MergedStackFile.Section) throws(CLIError) -> JSON {
    var object = try decoder.decodeEntry(entry.value, as: section.record, at: "[\(entry.key)]")
    let kind = section.kind
    if kind == "network" || kind == "volume", object["external"].isNull {
      // Docker drops the `x-` extensions of networks and volumes that are not external.
      for field in section.record.extensionFields(of: object) { object[field: field.key] = nil }
    } else if !object["external"].isNull {
      object[field: "name"] = .string(try resolveName(ofExternal: object, kind: kind, key: entry.key))
      object[field: "external"] = true
    } else if object["driver"].isNull {
      object[field: "file"] = .string(absolutePath(object["file"].string ?? ""))
    } else if !object["file"].isNull {
      throw CLIError("\(kind) \(entry.key): \(kind).driver and \(kind).file conflict; only use \(kind).driver")
    }
    return object
  }

  private func resolveName(ofExternal object: JSON, kind: String, key: String) throws(CLIError) -> String {
    for own in ["driver", "driver_opts", "labels"] where kind == "volume" && !object[own].isZero {
      throw CLIError("conflicting parameters \"external\" and \(own.goQuoted) specified for volume \(key.goQuoted)")
    }
    guard let old = object["external"]["name"].string, !old.isEmpty else { return object["name"].string ?? key }
    if !object["name"].isNull {
      throw CLIError("\(kind) \(key): \(kind).external.name and \(kind).name conflict; only use \(kind).name")
    }
    // `external.name` is deprecated only from the format version that introduced `name`.
    if minor >= (kind == "volume" ? 4 : 5) {
      session.logWarning("\(kind) \(key): \(kind).external.name is deprecated in favor of \(kind).name")
    }
    return old
  }

  /// Merges a service's `env_file` and then its `environment`. A variable with no value or an empty value takes its
  /// value from the CLI's own environment, if it is set there.
  private func resolveEnvironment(of service: JSON) throws(CLIError) -> JSON {
    var variables = SortedMap<String, JSON>()
    for path in service["env_file"].stringElements {
      for (name, value) in parseKeyValuePairs(
        try EnvFileAndFlagReader.readEnvFile(absolutePath(path), in: session.host))
      {
        variables[name] = .string(value)
      }
    }
    for field in service["environment"].fields ?? [] { variables[field.key] = field.value }
    return .object(
      variables.map { name, value in
        .init(name, value.isZero ? session.host.environmentVariable(name).map(JSON.string) ?? value : value)
      })
  }

  private func resolvingBindMountSource(_ written: JSON) throws(CLIError) -> JSON {
    guard written["type"].string == "bind" else { return written }
    guard var source = written["source"].string else {
      throw CLIError("invalid mount config for type \"bind\": field Source must not be empty")
    }
    if source.hasPrefix("~") {
      let home = session.host.environmentVariable("HOME")
      if home == nil { session.logWarning("cannot expand '~', because the environment lacks HOME") }
      source = (home ?? "~") + source.dropFirst()
    }
    var mount = written
    mount[field: "source"] = .string(VolumeShortSyntaxParser.isWindowsPath(source) ? source : absolutePath(source))
    return mount
  }

  private func absolutePath(_ path: String) -> String { path.hasPrefix("/") ? path : cleanPath(folder + "/" + path) }
}
