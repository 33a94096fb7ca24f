import LabClient
import LabStore
import OSSupport

extension LabFolder {
  /// Replaces the lab with one that was replaced earlier, and starts that. The present lab is kept in its turn, and so
  /// are its answers if both have the same lesson. `prepare` runs before the start.
  package func bringBackReplacedLab(withID id: Int64, prepare: () throws -> Void) throws {
    _ = try ReplacedLabs(of: self).folder(withID: id)
    let later = StoredLesson(of: self)
    let hold = try replace(bringingBack: id)
    if let lesson = Lesson(of: self) {
      try LessonResponses.update(to: lesson, in: self) { $0.add(from: later, to: lesson) }
    }
    try prepare()
    try ServerLauncher(self).launch(holding: hold, onProgress: { _ in }, onNotice: CurrentProcess.log)
  }

  /// Stops the lab and moves it among the `ReplacedLabs`. Returns the lock for the lab that takes its place.
  func replace(bringingBack id: Int64? = nil) throws(LabError) -> LabLock {
    try terminateLockHolder(timeout: LabFolder.removeTimeout)
    let lock = try folders.acquireGlobalLock()
    defer { withExtendedLifetime(lock) {} }
    if holder == nil { try ReplacedLabs(of: self).replaceLab(bringingBack: id, holdingGlobalLock: lock) }
    guard let hold = try acquireLock(holdingGlobalLock: lock) else { throw .alreadyRunning(name, pid: holder?.pid) }
    return hold
  }
}
