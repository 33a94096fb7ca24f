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

  struct WriteLog: Sendable {
    var paths: SortedMap<String, WriteKind> = [:]
    /// How the paths were changed, in order; nil if that is not needed, or not known.
    var operations: [FileOperation]?
    /// The paths whose files the real engine owns.
    var realPaths: [String] = []
    /// How often one of `realPaths` has been changed.
    var realOperationCount: Int = 0
  }

  /// Starts recording writes, discarding any earlier record. A lab with real containers gives `realPaths`, and so gets
  /// the operations too.
  public mutating func startRecordingWrites(realPaths: [String]? = nil) {
    writeLog = Shared(realPaths.map { WriteLog(operations: [], realPaths: $0) } ?? WriteLog())
  }

  /// Stops recording and returns the recorded writes.
  public mutating func takeRecordedWrites() -> FileTreeChanges {
    var changes = FileTreeChanges()
    guard let log = writeLog.take()?.value else { return changes }
    for (path, kind) in log.paths {
      switch kind {
      case .content: changes.entries[path] = .some(entries[path])
      case .attributes: changes.attributes[path] = entries[path].map(FileAttributes.init)
      }
    }
    changes.operations = log.operations ?? []
    return changes
  }

  /// Runs a change that only brings this tree in line with another. Its steps are no program's operations, so the
  /// real engine does not repeat them.
  package mutating func whileMirroring(_ change: (inout FileTree) -> Void) {
    updateLog { $0.operations = nil }
    change(&self)
  }

  var realOperationCount: Int { writeLog?.value.realOperationCount ?? 0 }

  mutating func logWrite(_ kind: WriteKind, at path: String) {
    updateLog { if kind == .content || !$0.paths.contains(path) { $0.paths[path] = kind } }
  }

  /// Records an operation with the entry that is now at its path, or with these bytes in place of the entry's.
  mutating func logOperation(_ kind: FileOperation.Kind, at path: String, bytes: [UInt8]? = nil) {
    guard writeLog?.value.operations != nil, var entry = entries[path] else { return }
    if let bytes { entry.content = .file(bytes) }
    log(FileOperation(kind, at: path, entry: entry))
  }

  mutating func logRemoval(of path: String, recursive: Bool, mustExist: Bool) {
    guard writeLog?.value.operations != nil else { return }
    var removal = FileOperation(recursive ? .removeTree : .remove, at: path, entry: entries[existing: path])
    removal.mustExist = mustExist
    log(removal)
  }

  /// Records a rename that is about to happen.
  mutating func logRename(of source: String, to target: String) {
    guard writeLog?.value.operations != nil else { return }
    var rename = FileOperation(.rename, at: source, entry: entries[existing: source])
    rename.target = target
    rename.renamedEntries = SortedMap(storedEntries(from: source).map { (String($0.dropFirst(source.count)), $1) })
    log(rename)
  }

  private mutating func log(_ operation: FileOperation) {
    updateLog { log in
      let isReal = operation.paths.contains { path in log.realPaths.contains { Self.pathsOverlap($0, path) } }
      if isReal { log.realOperationCount += 1 }
      log.operations?.appendJoiningWrites(operation)
    }
  }

  private mutating func updateLog(_ change: (inout WriteLog) -> Void) {
    // The log is taken out first, so that it grows in place.
    guard var log = writeLog.take()?.value else { return }
    change(&log)
    writeLog = Shared(log)
  }
}

extension [FileOperation] {
  /// Joins the pieces of a redirected output, so that a real program does not see the file empty in between.
  fileprivate mutating func appendJoiningWrites(_ next: FileOperation) {
    let continuesWrite = last.map { $0.path == next.path && [.write, .append].contains($0.kind) } ?? false
    guard continuesWrite, next.kind == .append, case .file(let bytes) = next.entry.content else { return append(next) }
    self[count - 1].entry.content.append(bytes)
  }
}
