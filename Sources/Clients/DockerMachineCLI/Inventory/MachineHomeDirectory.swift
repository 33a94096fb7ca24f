import Archives
import DockerCLI
import EngineTypes
import SimBase

/// A machine's home directory, as in boot2docker: the working directory of `ssh` and the base of `scp` paths.
struct MachineHomeDirectory {
  static let path = "/home/docker"

  let machine: DockerMachine
  let inventory: DockerMachineManager

  /// Creates the home directory if it is missing; the `docker:dind` image does not have it.
  func createIfMissing() throws(CLIError) {
    let archive = "\(try inventory.containerAPIPath(of: machine))/archive"
    if try inventory.engine.head(archive, query: ["path": Self.path]) != nil { return }
    var folders = TarArchive()
    folders.add(.init(path: "home", kind: .directory, mode: 0o755))
    folders.add(.init(path: "home/docker", kind: .directory, mode: 0o755))
    try inventory.engine.put(archive, query: ["path": "/"], bytes: folders.bytes)
  }

  /// The environment variables of a login shell in the machine.
  var environment: [String] {
    ["HOME=\(Self.path)", "USER=docker", "PS1=docker@\(machine.name):\\w$ "]
  }

  /// Resolves an `scp` path: `~` and relative paths start at the home directory.
  static func resolvePath(_ path: String) -> String {
    if path.hasPrefix("/") { return path }
    if path.isEmpty || path == "~" { return Self.path }
    return Self.path + "/" + (path.hasPrefix("~/") ? String(path.dropFirst(2)) : path)
  }
}
