import EngineTypes
import SimBase

/// Converts the mounts of a stack's service into their Engine API form.
extension StackServiceConverter {
  /// For each mount type, the options that are incompatible with it, in the order in which Docker checks them.
  private static let incompatibleOptions = [
    "volume": ["tmpfs", "bind"], "bind": ["volume", "tmpfs"], "tmpfs": ["bind", "volume"],
    "npipe": ["volume", "tmpfs"],
    "image": ["volume", "bind", "tmpfs"], "cluster": ["tmpfs", "bind", "volume"],
  ]

  func convertMount(_ json: JSON) throws(CLIError) -> GoValue {
    let type = json["type"].string ?? "volume"
    try validateMount(json, as: type)
    var mount = GoValue.zero(ofStruct: "mount.Mount")
    for key in ["type", "source", "target", "consistency"] {
      mount[capitalizedWord(key)] = .string(json[key].string ?? "")
    }
    mount["ReadOnly"] = .bool(json["read_only"].bool ?? false)
    if !json["bind"].isNull { mount["BindOptions"]["Propagation"] = .string(json["bind"]["propagation"].string ?? "") }
    if !json["tmpfs"].isNull { mount["TmpfsOptions"]["SizeBytes"] = .int(json["tmpfs"]["size"].int ?? 0) }
    if type == "cluster" { mount["ClusterOptions"] = .zero(ofStruct: "mount.ClusterOptions") }
    guard let source = json["source"].string, type == "volume" || type == "cluster" && !source.hasPrefix("group:")
    else {
      return mount
    }
    guard let declared = file.volumes[source] else { throw CLIError("undefined volume \(source.goQuoted)") }
    mount["Source"] = .string(namespace.fullName(ofDefinition: declared, key: source))
    if type == "volume" { mount["VolumeOptions"] = convertVolumeOptions(json["volume"], volumeDefinition: declared) }
    return mount
  }

  private func validateMount(_ json: JSON, as type: String) throws(CLIError) {
    guard let foreign = Self.incompatibleOptions[type] else {
      throw CLIError("volume type must be volume, bind, tmpfs, npipe, or cluster")
    }
    if type != "volume", json["source"].isNull != (type == "tmpfs") {
      throw CLIError("invalid \(type) source, source \(type == "tmpfs" ? "must" : "cannot") be empty")
    }
    for key in foreign where !json[key].isNull { throw CLIError("\(key) options are incompatible with type \(type)") }
  }

  private func convertVolumeOptions(_ json: JSON, volumeDefinition declared: JSON) -> GoValue {
    var options = GoValue.zero(ofStruct: "mount.VolumeOptions")
    options["NoCopy"] = .bool(json["nocopy"].bool ?? false)
    options["Subpath"] = .string(json["subpath"].string ?? "")
    if declared["external"].bool == true { return options }
    options["Labels"] = .goStringMap(namespace.addingStackLabel(toLabels: declared["labels"]))
    if !declared["driver"].isNull || !declared["driver_opts"].isNull {
      options["DriverConfig"]["Name"] = .string(declared["driver"].string ?? "")
      options["DriverConfig"]["Options"] = .goStringMap(declared["driver_opts"].stringMap)
    }
    return options
  }
}
