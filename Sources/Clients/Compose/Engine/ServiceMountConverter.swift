import DockerCLI
import EngineTypes
import SimBase

/// Converts a service's volumes, secrets and configs into `Binds` (`source:target:rw`) where that syntax suffices,
/// and otherwise into `Mounts`.
///
/// Source: docker/compose `pkg/compose/create.go` (`buildContainerVolumes`).
struct ServiceMountConverter {
  let project: ComposeProject
  let service: ComposeService
  /// Anonymous volumes of the container that is being replaced.
  var inherited: [JSON] = []

  func bindsAndMounts() throws(CLIError) -> (binds: [String], mounts: [JSON]) {
    var binds: [String] = []
    var mounts = inherited
    let taken = inherited.compactMap { $0["Target"].string }
    for volume in service["volumes"].array ?? [] where !taken.contains(volume["target"].string ?? "") {
      if let text = formatBindString(volume) { binds.append(text) } else { mounts.append(makeMountSpec(volume)) }
    }
    mounts += try secretOrConfigBindMounts(
      section: "secrets", definitions: project.secrets, defaultFolder: "/run/secrets/")
    mounts += try secretOrConfigBindMounts(section: "configs", definitions: project.configs, defaultFolder: "/")
    return (binds, mounts)
  }

  private func resolveMountSource(_ volume: JSON) -> String {
    let source = volume["source"].string ?? ""
    return volume["type"].string == "volume" ? project.volumes[source]?["name"].string ?? source : source
  }

  /// Returns the mount as `source:target:options`, or nil if that syntax cannot express it.
  private func formatBindString(_ volume: JSON) -> String? {
    let target = volume["target"].string ?? ""
    var options = [volume["read_only"].bool == true ? "ro" : "rw"]
    switch volume["type"].string {
    case "bind":
      let bind = volume["bind"]
      let isPlain =
        bind.isNull || bind["create_host_path"].bool == true && bind["propagation"].isNull && bind["recursive"].isNull
      if !isPlain { return nil }
      if let mark = bind["selinux"].string { options.append(mark) }
    case "volume":
      let extra = volume["volume"]
      let isPlain = extra["labels"].isNull && extra["subpath"].isNull && extra["nocopy"].bool != true
      if !isPlain || volume["source"].string == nil { return nil }
    default: return nil
    }
    return "\(resolveMountSource(volume)):\(target):\(options.joined(separator: ","))"
  }

  private func makeMountSpec(_ volume: JSON) -> JSON {
    var mount: JSON = ["Type": volume["type"]]
    if !resolveMountSource(volume).isEmpty { mount[field: "Source"] = .string(resolveMountSource(volume)) }
    mount[field: "Target"] = volume["target"]
    if volume["read_only"].bool == true { mount[field: "ReadOnly"] = true }
    func copyMountOptions(composeKey key: String, apiKey title: String, fieldNames names: [(String, String)]) {
      guard let given = volume[field: key] else { return }
      var result = JSON.object([])
      for (own, theirs) in names { if let value = given[field: own] { result[field: theirs] = value } }
      mount[field: title] = result
    }
    copyMountOptions(
      composeKey: "bind", apiKey: "BindOptions",
      fieldNames: [("propagation", "Propagation"), ("create_host_path", "CreateMountpoint")])
    copyMountOptions(
      composeKey: "volume", apiKey: "VolumeOptions",
      fieldNames: [("nocopy", "NoCopy"), ("labels", "Labels"), ("subpath", "Subpath")])
    copyMountOptions(composeKey: "image", apiKey: "ImageOptions", fieldNames: [("subpath", "Subpath")])
    if let tmpfs = volume[field: "tmpfs"] {
      mount[field: "TmpfsOptions"] = [
        "SizeBytes": .int(tmpfs["size"].string.flatMap { Int64($0) } ?? 0), "Mode": .int(tmpfs["mode"].int ?? 0),
      ]
    }
    return mount
  }

  /// Returns bind mounts for the secrets or configs that come from a file. Secrets and configs from other sources are
  /// not mounted, but copied into the container before it starts.
  private func secretOrConfigBindMounts(
    section key: String, definitions known: SortedMap<String, JSON>, defaultFolder folder: String
  )
    throws(CLIError) -> [JSON]
  {
    var result: [JSON] = []
    for reference in service[key].array ?? [] {
      let source = reference["source"].string ?? ""
      let object = known[source] ?? .null
      let kind = key.dropLast()
      if object["external"].bool == true {
        throw CLIError("unsupported external \(kind) \(object["name"].string ?? source)")
      }
      for field in ["driver", "template_driver"] where object[field].string != nil {
        throw CLIError("Docker Compose does not support \(key).*.\(field)")
      }
      guard let file = object["file"].string else { continue }
      let target = reference["target"].string ?? source
      var mount: JSON = [
        "Type": "bind", "Source": .string(file), "Target": .string(target.hasPrefix("/") ? target : folder + target),
        "ReadOnly": true,
      ]
      if key == "secrets" { mount[field: "BindOptions"] = .object([]) }
      result.append(mount)
    }
    return result
  }
}
