import Archives
import DockerCLI
import EngineTypes
import SimBase

/// The source or destination of `docker-machine scp`: a local path or a path in a machine.
enum SCPLocation {
  case here(any CLIHost, path: String)
  case there(MachineHomeDirectory, path: String)

  /// The path, as error messages show it.
  var path: String {
    switch self {
    case .here(_, let path), .there(_, let path): path
    }
  }

  /// The name that a copy of this file or directory gets: the last component of the path. The name `.` means that only
  /// the directory's contents are copied.
  var name: String {
    let last = path.split(separator: "/").last ?? "."
    return last == ".." ? "." : String(last)
  }

  /// Returns whether the path is a directory, or nil if it does not exist.
  private func isFolderIfExists() throws(CLIError) -> Bool? {
    switch self {
    case .here(let host, let path):
      let path = cleanPath(host.absolutePath(path))
      return host.fileExists(path) ? host.isFolder(path) : nil
    case .there(let home, let path):
      let archive = "\(try home.inventory.containerAPIPath(of: home.machine))/archive"
      guard let answer = try home.inventory.engine.head(archive, query: ["path": path]) else { return nil }
      let facts = Base64.decode(answer.header("X-Docker-Container-Path-Stat") ?? "") ?? []
      // The highest bit of Go's `os.FileMode` marks a directory.
      return ((try? JSON.parse(facts))?["mode"].int ?? 0) & 1 << 31 != 0
    }
  }

  /// Returns a tar archive of the file or directory at the path, with the root item first.
  func makeArchive() throws(CLIError) -> TarArchive {
    if try isFolderIfExists() == nil { throw CLIError("\(path): No such file or directory") }
    switch self {
    case .here(let host, let path):
      var archive = TarArchive()
      try archive.addLocalPath(cleanPath(host.absolutePath(path)), as: "source", from: host)
      return archive
    case .there(let home, let path):
      let bytes = try home.inventory.engine.download(
        "\(try home.inventory.containerAPIPath(of: home.machine))/archive", query: ["path": cleanPath(path)])
      guard let archive = TarArchive(bytes) else { throw CLIError("\(path): lost connection") }
      return archive
    }
  }

  /// Returns the parent directory and the name that a file or directory will have after it is copied to this location.
  func destinationForCopy(ofItemNamed name: String, isFolder isCopyFolder: Bool) throws(CLIError) -> (
    folder: String, name: String
  ) {
    var whole = path
    if case .here(let host, _) = self { whole = host.absolutePath(path) }
    let bare = cleanPath(whole)
    let there = try isFolderIfExists()
    if there == true { return (bare, name) }
    if there == false, isCopyFolder { throw CLIError("\(path): Not a directory") }
    if there == nil, !isCopyFolder, path.hasSuffix("/") { throw CLIError("\(path): Is a directory") }
    return (parentFolder(bare), bare.split(separator: "/").last.map(String.init) ?? name)
  }

  /// Extracts an archive into a directory at this location.
  func extractArchive(_ archive: TarArchive, in folder: String) throws(CLIError) {
    switch self {
    case .here(let host, let path):
      if !host.isFolder(folder) { throw CLIError("\(path): No such file or directory") }
      for item in archive.items {
        try ContainerCopyCommand.extractArchiveItem(
          item, at: (folder == "/" ? "" : folder) + "/" + item.path, host: host)
      }
    case .there(let home, let path):
      do throws(CLIError) {
        try home.inventory.engine.put(
          "\(try home.inventory.containerAPIPath(of: home.machine))/archive",
          query: ["path": folder, "noOverwriteDirNonDir": "true"],
          bytes: archive.bytes)
      } catch {
        if error.isNotFound { throw CLIError("\(path): No such file or directory") }
        throw error
      }
    }
  }
}
