import Shell
import SimBase

/// What the real engine's kernel says about a file, a folder or a link.
struct RealFileStatus: Equatable {
  enum Kind: UInt8 {
    case directory, file, link
    /// A socket, a pipe or a device.
    case special
  }

  /// The path in the file sidecar.
  var path: String = ""
  var kind: Kind = .file
  var mode: UInt16 = 0
  var user: UInt32 = 0
  var group: UInt32 = 0
  var size: Int = 0
  var modifiedNanoseconds: Int64 = 0
  /// When the inode last changed, which no program can set.
  var changedNanoseconds: Int64 = 0
  var linkTarget: String = ""
  /// Whether a listing has left out this folder's entries.
  var isUnlisted: Bool = false
}

/// A request to the file sidecar. None follows a symbolic link in any part of its path.
struct FileSidecarRequest: Equatable {
  enum Operation: UInt8 {
    /// Lists the path and what lies below it, level by level, up to `file.size` entries. A missing path has none.
    case list
    /// Reads a file of at most `file.size` bytes.
    case read
    /// Makes the path what `file` and `bytes` describe. A file keeps its inode, so that its bind mounts follow.
    case write
    /// Like `write`, but leaves an existing entry alone. A file is then written beside it, as `NAME.orig`.
    case add
    case append
    case setOwnerAndMode
    /// Removes the path with all that lies below it.
    case remove
  }

  var operation: Operation = .list
  var file: RealFileStatus = RealFileStatus()
  var bytes: [UInt8] = []

  init(_ operation: Operation, _ path: String, limit: Int = 0) {
    self.operation = operation
    file.path = path
    file.size = limit
  }

  /// Creates a request with an entry's owner, mode and content.
  init(_ operation: Operation, _ path: String, entry: FileEntry) {
    self.init(operation, path)
    file.mode = entry.mode
    file.user = entry.user
    file.group = entry.group
    switch entry.content {
    case .directory: file.kind = .directory
    case .file(let content): bytes = operation == .setOwnerAndMode ? [] : content
    case .link(let target): (file.kind, file.linkTarget) = (.link, target)
    case .unloaded: precondition(operation == .setOwnerAndMode, "an unloaded file has no bytes to write")
    }
  }
}

struct FileSidecarReply {
  /// Why the request failed; nil if it succeeded.
  var error: String?
  /// The entries of a listing, or the one that was read or written.
  var files: [RealFileStatus] = []
  var bytes: [UInt8] = []
}
