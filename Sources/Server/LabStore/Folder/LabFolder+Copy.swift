import OSSupport

/// Atomically creates a lab from a recorded run, for `fork`, `up --from` and `experiment --open`.
///
/// The marker file `copied` is written first, and the marker file `formed` last. An unlocked folder that has `copied`
/// but not `formed` was therefore left by an interrupted copy. The next process that takes the global `LabFolderLocator` lock
/// removes that folder.
extension LabFolder {
  /// The expected content of the marker file `copied`. A half-copied lab folder is removed only if its marker has this
  /// content, so that an unrelated folder is never deleted.
  private static let copyMarker: [UInt8] = Array("swarmlab copy\n".utf8)

  /// Whether the folder holds only a partial copy of a lab, left behind when the copying process was killed.
  public var isAbandonedCopy: Bool {
    guard Files.size(of: copiedPath) == Self.copyMarker.count, (try? Files.read(copiedPath)) == Self.copyMarker else {
      return false
    }
    // Check the lock first: once no process holds it, nothing can still write `formed`.
    return holder == nil && !Files.exists(formedPath)
  }

  /// Creates and locks the folder of a new lab that will be a copy of another lab. Returns nil if a lab with that name
  /// already exists.
  public func createAndLockFolderForCopy(_ plan: LabConfiguration, holdingGlobalLock lock: FileLock) throws(LabError)
    -> LabLock?
  {
    if exists { return nil }
    try removeIfAbandonedCopy(holdingGlobalLock: lock)
    try Files.makeFolder(path)
    do throws(LabError) {
      try Files.write(Self.copyMarker, to: copiedPath)
      guard let hold = try LabLock.acquire(self, holdingGlobalLock: lock) else { return nil }
      try create(plan)
      return hold
    } catch {
      // If this fails, the folder counts as an abandoned copy and is removed later.
      _ = try? remove(holdingGlobalLock: lock)
      throw error
    }
  }

  /// Marks the copy as a complete lab. Call it after all files are written.
  func markCopyAsComplete() throws(LabError) {
    try Files.removeFile(unfinishedPath)
    try Files.write([], to: formedPath)
  }

  func removeIfAbandonedCopy(holdingGlobalLock lock: FileLock) throws(LabError) {
    if isAbandonedCopy { _ = try remove(holdingGlobalLock: lock) }
  }
}
