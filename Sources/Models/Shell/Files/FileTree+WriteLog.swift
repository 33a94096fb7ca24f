import SimBase

/// Records which files a program writes, so that only those writes are applied to the original file tree.
///
/// A program works on a copy of the tree, and the original may change meanwhile. Copying back the files that the
/// program only read would undo such changes.
extension FileTree {
  enum WriteKind: Sendable {
    /// The entry was created, filled, replaced or removed.
    case content
    /// Only the entry's mode, owner or modification time changed.
    case attributes
  }

  typealias WriteLog = SortedMap<String, WriteKind>

  /// Starts recording writes, discarding any earlier record.
  public mutating func startRecordingWrites() { writeLog = Shared(WriteLog()) }

  /// Stops recording and returns the recorded writes.
  public mutating func takeRecordedWrites() -> FileTreeChanges {
    var changes = FileTreeChanges()
    guard let log = writeLog.take()?.value else { return changes }
    for (path, kind) in log {
      switch kind {
      case .content: changes.entries[path] = .some(entries[path])
      case .attributes: changes.attributes[path] = entries[path].map(FileAttributes.init)
      }
    }
    return changes
  }

  mutating func logWrite(_ kind: WriteKind, at path: String) {
    // The log is taken out first, so that it grows in place.
    guard var log = writeLog.take()?.value else { return }
    if kind == .content || !log.contains(path) { log[path] = kind }
    writeLog = Shared(log)
  }
}
