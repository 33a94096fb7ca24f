import SimBase

/// Records what a program writes, so that the owner of the files gets those writes and nothing else.
///
/// A program works on a view that may be out of date. Whatever it only reads never leaves that view.
extension FileTree {
  enum WriteKind: Sendable {
    /// The entry was created, filled, replaced or removed.
    case content
    /// Only its mode, owner or time was set.
    case attributes
  }

  /// Begins a new record of writes.
  public mutating func recordWrites() { writeLog = Table() }

  /// Ends the record, and returns the writes in it.
  public mutating func takeWrites() -> FileChanges {
    var changes = FileChanges()
    for (path, kind) in writeLog.take() ?? Table() {
      switch kind {
      case .content: changes.entries[path] = .some(entries[path])
      case .attributes: changes.attributes[path] = entries[path].map(FileAttributes.init)
      }
    }
    return changes
  }

  mutating func log(_ kind: WriteKind, at path: String) {
    if kind == .content || writeLog?.contains(path) == false { writeLog?[path] = kind }
  }
}
