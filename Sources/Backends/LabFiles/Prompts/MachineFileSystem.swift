import ClusterControl
import OSSupport
import Shell
import SimBase

/// The file system that the shells and programs of one machine use.
///
/// For a node it is a local copy, which `syncWithNode` refreshes and `pushLocalWrites` writes back. The files of the
/// simulated client machine exist only here, so a lab file cannot reach the user's real files. Of a real machine it has
/// only what `syncWithNode(reading:)` has last asked for.
package final class MachineFileSystem {
  package var tree: FileTree
  /// The error from the last failed attempt to send local writes to the node.
  var error: LabError?
  private let machine: CommandLocation
  private let backend: any ClusterBackend
  /// Whether `tree` is a cached copy of files that a node stores. If false, the files exist only in `tree`.
  private var isView: Bool = false
  private let sizeLimit: Int

  init(at machine: CommandLocation, among prompts: LabShellSessionPool, _ tree: FileTree?) {
    self.machine = machine
    backend = prompts.backend
    sizeLimit = prompts.fileSpace
    self.tree = tree ?? Self.initialFileTree(at: machine, now: backend.now)
    self.tree.freeSpace = sizeLimit - self.tree.diskUsage()
  }

  var realMachine: (any RealMachineFiles)? { machine == .laptop ? nil : backend.realMachine(of: machine.name) }

  /// Returns the initial files of a machine whose files the backend does not provide.
  package static func initialFileTree(at location: CommandLocation, now: Instant) -> FileTree {
    var files = FileTree()
    for path in ["/tmp", "/root", "/etc", "/home/you/lab"] {
      try? files.makeDirectory(path, createsParents: true, at: now)
    }
    try? files.write("/etc/hostname", contents: Array("\(location.name)\n".utf8), at: now)
    return files
  }

  /// Replaces this machine's files with a file tree that another process has saved.
  func replace(with stored: FileTree) {
    tree = stored
    tree.freeSpace = sizeLimit - stored.diskUsage()
  }

  /// Writes a file, creating its parent folders. Returns an error message on failure.
  package func writeFileReturningError(_ bytes: [UInt8], to path: String) -> String? {
    changeFilesReturningError { tree, now throws(FileError) in
      try tree.makeDirectory(FileTree.parentDirectory(of: path), createsParents: true, at: now)
      try tree.write(path, contents: bytes, at: now)
    }
  }

  /// Changes the files, unless `change` throws. Returns an error message on failure.
  package func changeFilesReturningError(_ change: (inout FileTree, Instant) throws(FileError) -> Void) -> String? {
    syncWithNode()
    // The copy of a real machine's files may be out of date, and must not make a write look needless.
    if realMachine != nil { tree = FileTree() }
    var changed = tree
    do { try change(&changed, backend.now) } catch { return error.message }
    if let realMachine { return write(changed, to: realMachine) }
    tree = changed
    pushLocalWrites()
    return error.take()?.description
  }

  /// Like `syncWithNode`, and makes sure that the copy shows this file or folder.
  package func syncWithNode(reading path: String) throws(LabError) {
    guard let realMachine else { return syncWithNode() }
    let found = try realMachine.read(path)
    tree = FileTree()
    try? tree.makeDirectory(FileTree.parentDirectory(of: path), createsParents: true, at: backend.now)
    for (path, content) in found { tree.storeEntry(FileEntry(content, mode: 0o755, modified: backend.now), at: path) }
  }

  private func write(_ changed: FileTree, to machine: any RealMachineFiles) -> String? {
    var written: [(path: String, bytes: [UInt8], mode: UInt16)] = []
    changed.forEachChangedEntry(since: tree) { path, _, entry in
      if let entry, case .file(let bytes) = entry.content { written.append((path, bytes, entry.mode)) }
    }
    if let link = changed.storedEntries(from: "/").first(where: \.entry.isLink) {
      return "\(link.path) is a link: copy such a project to a real machine with `scp` or `up --project`"
    }
    do { try machine.write(written) } catch { return error.description }
    tree = changed
    return nil
  }

  /// Sends the local writes to the node.
  func pushLocalWrites() {
    guard isView else { return }
    let changes = tree.takeRecordedWrites()
    tree.startRecordingWrites()
    if changes.isEmpty { return }
    do { try backend.applyFileChanges(changes, toNode: machine.name) } catch { self.error = error }
  }

  /// Sends the local writes to the node, and then fetches the node's current files.
  package func syncWithNode() {
    pushLocalWrites()
    guard machine != .laptop, realMachine == nil, let fresh = backend.files(of: machine.name) else { return }
    if !tree.isUnmodifiedCopy(of: fresh) { replace(with: fresh) }
    tree.startRecordingWrites()
    isView = true
  }
}
