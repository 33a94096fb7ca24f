import Archives
import DockerCLI
import EngineTypes
import SimBase

/// The files of a machine's container, reached by the Engine API's archives. Paths are absolute.
///
/// An archive replaces what it names, so links are followed here, and a file is sent with the owner that it has.
package final class ContainerSCPFiles: SCPFiles {
  private let engine: SimplifiedDaemonClient
  private let archivePath: String
  /// What was downloaded or written, by path.
  private var items: [String: TarArchive.Item] = [:]
  /// The names in the folders among `items`.
  private var children: [String: [String]] = [:]
  /// The writes that `flush` sends, by the existing folder that they go into.
  private var uploads: SortedMap<String, TarArchive> = SortedMap()

  private static let linkLimit: Int = 40

  package init(engine: SimplifiedDaemonClient, containerPath: String) {
    self.engine = engine
    archivePath = containerPath + "/archive"
  }

  package func status(of path: String) throws(HostFileError) -> (isFolder: Bool, mode: UInt16)? {
    try lookUp(resolve(path)).map { ($0.isDirectory, $0.mode) }
  }

  package func names(in folder: String) throws(HostFileError) -> [String] {
    let folder = try resolve(folder)
    try download(folder)
    return children[folder] ?? []
  }

  package func read(_ path: String) throws(HostFileError) -> [UInt8] {
    let path = try resolve(path)
    try download(path)
    guard case .file(let bytes)? = items[path]?.kind else { throw HostFileError(reason: "not a regular file") }
    return bytes
  }

  package func write(_ bytes: [UInt8], to path: String, mode: UInt16) throws(HostFileError) {
    let path = try resolve(path)
    if try lookUp(path) != nil { try download(path) }
    var item = TarArchive.Item(path: path, kind: .file(bytes), mode: mode)
    item.user = items[path]?.user ?? 0
    item.group = items[path]?.group ?? 0
    upload(item)
  }

  package func makeFolder(_ path: String, mode: UInt16) throws(HostFileError) {
    let path = try resolve(path)
    upload(TarArchive.Item(path: path, kind: .directory, mode: mode))
    children[path] = []
  }

  package func flush() throws(HostFileError) {
    defer { uploads = SortedMap() }
    for (folder, archive) in uploads {
      do { try engine.put(archivePath, query: ["path": folder], bytes: archive.bytes) } catch {
        throw HostFileError(reason: error.message)
      }
    }
  }

  private func upload(_ item: TarArchive.Item) {
    items[item.path] = item
    var folder = parentFolder(item.path)
    while folder != "/", children[folder] != nil { folder = parentFolder(folder) }
    var relative = item
    relative.path = String(item.path.dropFirst(folder.count).trimmingPrefix("/"))
    uploads[folder, default: TarArchive()].add(relative)
  }

  /// Follows the links at the end of a path. The engine follows those before it, and names a link's target in full.
  private func resolve(_ path: String) throws(HostFileError) -> String {
    var path = cleanPath(path)
    for _ in 0..<Self.linkLimit {
      guard case .link(let target)? = try lookUp(path)?.kind else { return path }
      path = cleanPath(target.hasPrefix("/") ? target : parentFolder(path) + "/" + target)
    }
    throw HostFileError(reason: "Too many levels of symbolic links")
  }

  /// Returns the kind and mode of what is at a path, without downloading it.
  private func lookUp(_ path: String) throws(HostFileError) -> TarArchive.Item? {
    if let item = items[path] { return item }
    if children[parentFolder(path)]?.isEmpty == true { return nil }
    let answer: EngineResponse?
    do { answer = try engine.head(archivePath, query: ["path": path]) } catch {
      throw HostFileError(reason: error.message)
    }
    guard let header = answer?.header("X-Docker-Container-Path-Stat"),
      let status = try? JSON.parse(Base64.decode(header) ?? [])
    else { return nil }
    // Go's `os.FileMode` has bit 31 for a directory.
    let mode = status["mode"].int ?? 0
    var item = TarArchive.Item(
      path: path, kind: mode & 1 << 31 == 0 ? .file([]) : .directory, mode: UInt16(mode & 0o777))
    if let target = status["linkTarget"].string, !target.isEmpty { item.kind = .link(target) }
    return item
  }

  private func download(_ path: String) throws(HostFileError) {
    if items[path] != nil { return }
    let bytes: [UInt8]
    do { bytes = try engine.download(archivePath, query: ["path": path]) } catch {
      throw HostFileError(reason: error.message)
    }
    guard let archive = TarArchive(bytes), let root = archive.items.first else {
      throw HostFileError(reason: "lost connection")
    }
    for item in archive.items {
      let itemPath = cleanPath(path + "/" + item.path.dropFirst(root.path.count))
      if itemPath != path {
        children[parentFolder(itemPath)]?.append(String(itemPath.split(separator: "/").last ?? ""))
      }
      if item.isDirectory { children[itemPath] = [] }
      switch item.kind {
      case .file, .directory: items[itemPath] = item
      case .link, .hardLink: break  // The engine is asked where it leads.
      }
    }
  }
}
