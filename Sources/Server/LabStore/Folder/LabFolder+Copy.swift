import OSSupport

/// A lab that is made from a history (`fork`, `up --from`, `experiment --open`) exists whole or not at all.
///
/// Its first file is `copied` and its last one `formed`. With only the first, and no process that holds it, the folder is
/// no lab, and whoever next takes the folders' lock removes it.
extension LabFolder {
  /// Whether the folder holds only what a killed copy left.
  public var isAbandonedCopy: Bool {
    // In this order: without a holder, nothing is left that could write `formed`.
    Files.exists(copiedPath) && holder == nil && !Files.exists(formedPath)
  }

  /// Takes a lab that is not there yet, and begins it as a copy with this plan; nil if there is such a lab.
  public func beginCopy(_ plan: LabPlan, under lock: FileLock) throws(LabError) -> LabLock? {
    if isThere { return nil }
    try removeIfAbandonedCopy(under: lock)
    try Files.makeFolder(path)
    do throws(LabError) {
      try Files.write([], to: copiedPath)
      guard let hold = try LabLock.take(self, under: lock) else { return nil }
      try create(plan)
      return hold
    } catch {
      // What stays is an abandoned copy, and goes later.
      _ = try? remove(under: lock)
      throw error
    }
  }

  /// Makes the copy a lab, once all its files are written.
  func finishCopy() throws(LabError) {
    try Files.removeFile(unfinishedPath)
    try Files.write([], to: formedPath)
  }

  func removeIfAbandonedCopy(under lock: FileLock) throws(LabError) {
    if isAbandonedCopy { _ = try remove(under: lock) }
  }
}
