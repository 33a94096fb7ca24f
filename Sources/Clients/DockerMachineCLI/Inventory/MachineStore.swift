import Archives
import DockerCLI
import EngineTypes
import SimBase

/// The folder in which docker-machine keeps what it knows, for scripts and for `docker` to find.
///
/// Of the lab's nodes it holds copies only: certificates and descriptions that are written anew when they are asked for.
/// Source: docker/machine v0.16.2 `libmachine/persist/filestore.go`.
struct MachineStore {
  let host: any CLIHost
  /// `~/.docker/machine`, unless told otherwise.
  let root: String

  var certificates: String { root + "/certs" }
  func folder(of name: String) -> String { root + "/machines/" + name }

  /// Whether there is an authority's certificate yet.
  var hasAuthority: Bool { host.fileExists(certificates + "/ca.pem") }

  /// Writes a machine's description.
  func save(_ machine: Machine) throws(Failure) {
    let text = indentedJSON(Array(MachineDocument(machine: machine, store: self).json.text.utf8))
    try write(Array(text.utf8), to: folder(of: machine.name), "config.json")
  }

  /// Writes a client's certificates into a folder.
  func save(_ keys: ClientKeys, in folder: String) throws(Failure) {
    for (name, bytes) in keys.files { try write(bytes, to: folder, name) }
  }

  /// Nothing here is anybody else's business: folders are 0700, files 0600.
  private func write(_ bytes: [UInt8], to folder: String, _ name: String) throws(Failure) {
    let path = folder + "/" + name
    if (try? host.readFile(path)) == bytes { return }
    do throws(FileTrouble) {
      if !host.fileExists(folder) {
        try host.makeFolder(folder)
        try host.setMode(folder, 0o700)
      }
      try host.replaceFile(path, bytes)
      try host.setMode(path, 0o600)
    } catch {
      throw Failure("open \(path): \(error.reason)")
    }
  }

  /// Forgets a machine.
  func remove(_ name: String) throws(Failure) {
    do throws(FileTrouble) { try host.remove(folder(of: name)) } catch {
      throw Failure("remove \(folder(of: name)): \(error.reason)")
    }
  }

  /// The engines elsewhere that were written down with the driver `none`.
  var strangers: [Machine] { host.list(root + "/machines").compactMap(stranger) }

  /// The engine elsewhere of this name.
  func stranger(_ name: String) -> Machine? {
    guard let bytes = try? host.readFile(folder(of: name) + "/config.json"), let document = try? JSON.parse(bytes),
      document["DriverName"] == "none"
    else { return nil }
    let driver = document["Driver"]
    return Machine(
      name: name, driver: "none", state: .running, address: driver["IPAddress"].string ?? "",
      url: driver["URL"].string ?? "")
  }
}

/// What a client shows to an engine's door, and what it knows the engine by.
struct ClientKeys {
  /// `ca.pem`, `cert.pem` and `key.pem` with their bytes.
  var files: [(name: String, bytes: [UInt8])] = []

  /// The certificates in an archive of a machine's folder for clients; nil where one is missing.
  init?(_ archive: [UInt8]) {
    guard let archive = TarArchive(archive) else { return nil }
    for name in ["ca.pem", "cert.pem", "key.pem"] {
      guard let item = archive.items.first(where: { $0.path.hasSuffix("/" + name) }),
        case .file(let bytes) = item.kind
      else { return nil }
      files.append((name, bytes))
    }
  }
}
