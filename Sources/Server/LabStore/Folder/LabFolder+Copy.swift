import OSSupport

/// A lab that is made from a history (`fork`, `up --from`, `experiment --open`) exists whole or not at all.
///
/// Its first file is `copied` and its last one `formed`. With only the first, and no process that holds it, the folder is
/// no lab, and whoever next takes the folders' lock removes it.
extension LabFolder {
  /// The content of `copied`, so that a stranger's folder with a file of that name is never removed.
  private static let copyMarker: [UInt8] = Array("swarmlab copy\n".utf8)

  /// Whether the folder holds only what a killed copy left.
  public var isAbandonedCopy: Bool {
    guard Files.size(of: copiedPath) == Self.copyMarker.count, (try? Files.read(copiedPath)) == Self.copyMarker else {
      return false
    }
    // In this order: without a holder, nothing is left that could write `formed`.
    return holder == nil && !Files.exists(formedPath)
  }

  /// Takes a lab that is not there yet, and begins it as a copy with this plan; nil if there is such a lab.
  public func beginCopy(_ plan: LabPlan, under lock: FileLock) throws(LabError) -> LabLock? {
    if isThere { return nil }
    try removeIfAbandonedCopy(under: lock)
    try Files.makeFolder(path)
    do throws(LabError) {
      try Files.write(Self.copyMarker, to: copiedPath)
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
