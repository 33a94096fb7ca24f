import Engine
import Shell
import SimBase

/// One of the lab's file systems, as the file sidecar reaches it.
struct RealFileSystem {
  /// A real file's bytes, and what it was like when it had them.
  struct KnownFile {
    let status: RealFileStatus
    let bytes: [UInt8]
    /// Whether the bytes come from the simulation.
    let isWrittenHere: Bool
  }

  /// The file system's root in the file sidecar.
  let root: String
  /// The part of a machine's disk that is in its container.
  var machineRoot: MachineRoot?
  /// The files that a snapshot need not read again, by their paths in the sidecar.
  var knownFiles: [String: KnownFile] = [:]

  func sidecarPath(of path: String) -> String {
    if path == "/" { return root }
    guard let machineRoot, machineRoot.has(path) else { return root + path }
    return FileSidecar.path(of: machineRoot.location(of: path))
  }

  func path(ofSidecarPath path: String) -> String {
    let other: String? = machineRoot.map { FileSidecar.path(of: $0.location(of: "/")) }
    let folder: String = FileTree.path(path, isWithin: root) ? root : other ?? root
    return path == folder ? "/" : String(path.dropFirst(folder.count))
  }

  /// Returns the request for a write; nil if only a time has changed, since times are the real engine's own.
  ///
  /// The writer has seen only a snapshot. So a removal spares a file that has changed since, and an append stays one.
  func request(for write: RealFileWrite) -> FileSidecarRequest? {
    let path: String = sidecarPath(of: write.path.path)
    guard let new = write.new else {
      guard let old = write.old, !old.isUnloaded else { return FileSidecarRequest(.remove, path) }
      return FileSidecarRequest(.removeIfUnchanged, path, entry: old)
    }
    if let old = write.old, old.content == new.content {
      return old.hasOwnerAndMode(of: new) ? nil : FileSidecarRequest(.setOwnerAndMode, path, entry: new)
    }
    if new.isUnloaded { return nil }
    guard let old = write.old, old.hasOwnerAndMode(of: new), case .file(let before) = old.content,
      case .file(let after) = new.content, after.starts(with: before)
    else { return FileSidecarRequest(.write, path, entry: new) }
    var added: FileEntry = new
    added.content = .file(Array(after[before.count...]))
    return FileSidecarRequest(.append, path, entry: added)
  }

  /// Notes the files that these requests have written, so that they stay readable in a large folder.
  mutating func record(_ replies: [FileSidecarReply], to requests: [FileSidecarRequest]) {
    for (request, reply) in zip(requests, replies) {
      let path: String = request.file.path
      let earlier: KnownFile? = knownFiles.removeValue(forKey: path)
      guard let status = reply.files.first, status.path == path, status.kind == .file else { continue }
      if request.operation == .write || request.operation == .add {
        knownFiles[path] = KnownFile(status: status, bytes: request.bytes, isWrittenHere: true)
      } else if request.operation == .setOwnerAndMode, let earlier, earlier.status.hasSizeAndTime(of: status) {
        knownFiles[path] = KnownFile(status: status, bytes: earlier.bytes, isWrittenHere: earlier.isWrittenHere)
      }
    }
  }
}

extension RealFileStatus {
  fileprivate func hasSizeAndTime(of other: RealFileStatus) -> Bool {
    size == other.size && modifiedNanoseconds == other.modifiedNanoseconds
  }
}

extension FileEntry {
  func hasOwnerAndMode(of other: FileEntry) -> Bool { (mode, user, group) == (other.mode, other.user, other.group) }
}
