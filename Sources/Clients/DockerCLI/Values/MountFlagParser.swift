import EngineTypes
import SimBase

/// Parses `--mount` values, such as `type=volume,source=data,target=/data,readonly`.
///
/// Source: docker/cli `opts/mount.go`.
enum MountFlagParser {
  static let kind = CLIOption.ValueKind.custom("mount", .many) { (text, host) throws(FlagError) in
    _ = try parse(text, host: host)
  }

  /// Parses a value into a `mount.Mount`. A source that begins with `.` is made absolute.
  static func parse(_ text: String, host: any CLIHost) throws(FlagError) -> GoValue {
    var mount = GoValue.zero(ofStruct: "mount.Mount")
    mount["Type"] = "volume"
    // Any `volume-*` option also adds an empty driver config.
    if text.lowercased().includes("volume-") {
      mount["VolumeOptions"]["DriverConfig"] = .zero(ofStruct: "swarm.Driver")
    }
    var families = Set<String>()
    for field in try parseCSVFields(text) {
      let (rawKey, given) = field.splitOnce("=").map { ($0.before, Optional($0.after)) } ?? (field, nil)
      let key = rawKey.lowercased()
      guard let value = given ?? (Self.switches.contains(key) ? "true" : nil) else {
        throw FlagError("invalid field '\(field)' must be a key=value pair")
      }
      for family in ["bind", "volume", "image", "tmpfs"] where key.hasPrefix(family + "-") { families.insert(family) }
      try applyMountOption(key: key, value: value, fieldText: field, to: &mount, host: host)
    }
    let type = mount["Type"].string ?? ""
    if type.isEmpty { throw FlagError("type is required") }
    if !mount["Target"].isTrue { throw FlagError("target is required") }
    for family in ["volume", "bind", "tmpfs", "image"] where family != type && families.contains(family) {
      throw FlagError("cannot mix '\(family)-*' options with mount type '\(type)'")
    }
    try validateBindRecursive(&mount)
    return mount
  }

  /// Returns why a release refuses a value that another release takes; nil if it takes the value too.
  static func reasonToRefuse(_ text: String, in release: EngineRelease) -> String? {
    for field in (try? parseCSVFields(text)) ?? [] {
      let key: String = field.prefix { $0 != "=" }.lowercased()
      if key == "bind-nonrecursive", release.cliCreatesBindSources {
        return "bind-nonrecursive is deprecated, use bind-recursive=disabled instead"
      }
      if key == "bind-create-src", !release.cliCreatesBindSources {
        return field.contains("=")
          ? "unexpected key '\(key)' in '\(field)'" : "invalid field '\(field)' must be a key=value pair"
      }
    }
    return nil
  }

  private static let switches: Set<String> = [
    "readonly", "ro", "volume-nocopy", "bind-nonrecursive", "bind-create-src",
  ]

  private static func applyMountOption(
    key: String, value: String, fieldText field: String, to mount: inout GoValue, host: any CLIHost
  ) throws(FlagError) {
    switch key {
    case "type": mount["Type"] = .string(value.lowercased())
    case "source", "src":
      let isRelative = value.hasPrefix("." + "/") || value == "." || value.hasPrefix("..")
      mount["Source"] = .string(isRelative ? cleanPath(host.absolutePath(value)) : value)
    case "target", "dst", "destination": mount["Target"] = .string(value)
    case "readonly", "ro": mount["ReadOnly"] = .bool(try parseBool(value, key: key))
    case "consistency": mount["Consistency"] = .string(value.lowercased())
    case "bind-propagation": mount["BindOptions"]["Propagation"] = .string(value.lowercased())
    case "bind-nonrecursive": mount["BindOptions"]["NonRecursive"] = .bool(try parseBool(value, key: key))
    case "bind-create-src": mount["BindOptions"]["CreateMountpoint"] = .bool(try parseBool(value, key: key))
    case "bind-recursive":
      switch value {
      case "enabled": break
      case "disabled": mount["BindOptions"]["NonRecursive"] = .bool(true)
      case "writable": mount["BindOptions"]["ReadOnlyNonRecursive"] = .bool(true)
      case "readonly": mount["BindOptions"]["ReadOnlyForceRecursive"] = .bool(true)
      default:
        throw FlagError(
          "invalid value for \(key): \(value) (must be \"enabled\", \"disabled\", \"writable\", or \"readonly\")")
      }
    case "volume-subpath": mount["VolumeOptions"]["Subpath"] = .string(value)
    case "volume-nocopy":
      mount["VolumeOptions"]["NoCopy"] = .bool(try parseBool(value, key: key, nameInError: "volume-nocopy"))
    case "volume-label":
      var labels = mount["VolumeOptions"]["Labels"].textMap
      let (name, text) = value.splitOnce("=") ?? (value, "")
      labels[name] = text
      mount["VolumeOptions"]["Labels"] = .goStringMap(labels)
    case "volume-driver": mount["VolumeOptions"]["DriverConfig"]["Name"] = .string(value)
    case "volume-opt":
      var options = mount["VolumeOptions"]["DriverConfig"]["Options"].textMap
      let (name, text) = value.splitOnce("=") ?? (value, "")
      options[name] = text
      mount["VolumeOptions"]["DriverConfig"]["Options"] = .goStringMap(options)
    case "image-subpath": mount["ImageOptions"]["Subpath"] = .string(value)
    case "tmpfs-size":
      guard let size = try? parseByteSize(value) else { throw FlagError("invalid value for \(key): \(value)") }
      mount["TmpfsOptions"]["SizeBytes"] = .int(size)
    case "tmpfs-mode":
      guard let mode = UInt64(value, radix: 8) else { throw FlagError("invalid value for \(key): \(value)") }
      mount["TmpfsOptions"]["Mode"] = .uint(mode)
    default: throw FlagError("unexpected key '\(key)' in '\(field)'")
    }
  }

  private static func parseBool(_ text: String, key: String, nameInError name: String = "") throws(FlagError) -> Bool {
    guard let truth = try? parseGoBool(text) else {
      throw FlagError("invalid value for \(name.isEmpty ? key : name): \(text)")
    }
    return truth
  }

  private static func validateBindRecursive(_ mount: inout GoValue) throws(FlagError) {
    let bind = mount["BindOptions"]
    guard bind.isTrue else { return }
    if bind["ReadOnlyNonRecursive"].isTrue || bind["ReadOnlyForceRecursive"].isTrue, !mount["ReadOnly"].isTrue {
      let mode = bind["ReadOnlyNonRecursive"].isTrue ? "writable" : "readonly"
      throw FlagError("option 'bind-recursive=\(mode)' requires 'readonly' to be specified in conjunction")
    }
    if bind["ReadOnlyForceRecursive"].isTrue, bind["Propagation"].string != "rprivate" {
      throw FlagError(
        "option 'bind-recursive=readonly' requires 'bind-propagation=rprivate' to be specified in conjunction")
    }
  }
}
