import Archives
import DockerCLI
import EngineTypes
import SimBase

/// The home folder that people expect in a machine, because boot2docker has it: where `ssh` begins and `scp` ends.
struct MachineHome {
  static let path = "/home/docker"

  let machine: Machine
  let inventory: Inventory

  /// Makes the folder where it is missing: the image does not have it.
  func make() throws(Failure) {
    let archive = "\(try inventory.path(of: machine))/archive"
    if try inventory.engine.head(archive, ["path": Self.path]) != nil { return }
    var folders = TarArchive()
    folders.add(.init(path: "home", kind: .directory, mode: 0o755))
    folders.add(.init(path: "home/docker", kind: .directory, mode: 0o755))
    try inventory.engine.put(archive, ["path": "/"], bytes: folders.bytes)
  }

  /// What a shell at home starts with.
  var environment: [String] {
    ["HOME=\(Self.path)", "USER=docker", "PS1=docker@\(machine.name):\\w$ "]
  }

  /// A path as `scp` is given it: `~` and relative ones begin at home.
  static func absolute(_ path: String) -> String {
    if path.hasPrefix("/") { return path }
    if path.isEmpty || path == "~" { return Self.path }
    return Self.path + "/" + (path.hasPrefix("~/") ? String(path.dropFirst(2)) : path)
  }
}
