import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The run state of a lab. The raw values are shown to the user.
public enum LabRunState: String, Sendable {
  /// No process holds the lab's lock.
  case stopped
  /// The lab is being created or its journal is being replayed. Its nodes do not respond yet.
  case starting
  /// The lab's nodes respond to requests.
  case running
  /// The server has been asked to stop and is persisting the lab's state.
  case stopping
}

/// The process that holds a lab's lock.
public struct LabLockOwner: Sendable, Equatable {
  /// The process ID, in that process's PID namespace, or nil if the lock file contains none.
  public var pid: Int32?
  public var status: LabRunState
}

/// The exclusive lock on a lab. Only its holder may serve the lab, or change or remove the lab's files.
///
/// The lock is held on the file `pid`. That file contains the holder's process ID, followed by the lab's status unless
/// it is running.
///
/// `up` takes the lock before the lab becomes visible, and passes it to the server process. A concurrent `up` or `down`
/// therefore never finds a new lab unlocked.
public final class LabLock: Sendable {
  private let lock: FileLock

  /// The file descriptor on which a server inherits the lock from its parent process.
  package static let descriptor: Int32 = 4

  private init(_ lock: FileLock) { self.lock = lock }

  /// Locks a lab, or returns nil if it is locked already.
  ///
  /// The caller must hold the `LabFolderLocator` lock, so that no other process locks or removes the lab meanwhile.
  package static func acquire(_ folder: LabFolder, holdingGlobalLock _: FileLock) throws(LabError) -> LabLock? {
    if folder.holder != nil { return nil }
    // Lock and write a new file before renaming it into place. The old file may name a dead process or, in a copied
    // folder, the server of the original lab.
    let draft = folder.pidPath + ".new"
    unlink(draft)
    do throws(LabError) {
      let hold = LabLock(try FileLock(waitingFor: draft))
      if hold.tryWriteStatus(.starting) && rename(draft, folder.pidPath) == 0 { return hold }
      throw LabError.system(doing: "write", draft, errno)
    } catch {
      unlink(draft)
      guard case .system(_, _, let code) = error else { throw error }
      throw .system(doing: "write", folder.pidPath, code)
    }
  }

  /// Returns the lock inherited from the parent process, or nil if this process was not started by `up`.
  public static func inheritedFromParentProcess(_ folder: LabFolder) -> LabLock? {
    guard let lock = FileLock(inherited: descriptor), lock.refersToFile(atPath: folder.pidPath) else { return nil }
    return LabLock(lock)
  }

  /// The lock's file descriptor, for passing to a child process.
  package var file: Int32 { lock.descriptor }

  /// Whether the lab's folder has been deleted manually, so that no command can find the lab.
  package var isAbandoned: Bool { lock.isRemoved }

  /// Writes this process's ID and the lab's status to the lock file. Returns false if the write fails.
  @discardableResult
  package func tryWriteStatus(_ newStatus: LabRunState) -> Bool {
    lock.tryReplaceContents(
      with: newStatus == .running ? "\(CurrentProcess.pid)" : "\(CurrentProcess.pid) \(newStatus.rawValue)")
  }
}

extension LabFolder {
  /// The process that holds the lab's lock, or nil if the lab is unlocked.
  public var holder: LabLockOwner? {
    if !FileLock.isHeld(atPath: pidPath) { return nil }
    let text = String(decoding: (try? Files.read(pidPath)) ?? [], as: UTF8.self)
    let fields = text.prefix { $0 != "\n" }.split(separator: " ")
    let standing = fields.dropFirst().first.flatMap { LabRunState(rawValue: String($0)) } ?? .running
    return LabLockOwner(pid: fields.first.flatMap { Int32($0) }, status: standing)
  }

  public var status: LabRunState { holder?.status ?? .stopped }

  /// Whether the lab's nodes respond to requests.
  public var isRunning: Bool { status == .running }

  /// Throws unless the lab is running.
  public func checkRunning() throws(LabError) {
    switch status {
    case .running: return
    case .starting: throw .stillStarting(name)
    case .stopped, .stopping: throw .notRunning(name)
    }
  }

  /// Returns whether the process with this ID has the lab's lock file open.
  ///
  /// Comparing with the process ID written in the lock file is not enough, because containers that share the lab's
  /// folder have separate PID namespaces.
  package func isLockHeld(byProcess pid: Int32) -> Bool {
    #if canImport(Darwin)
      return kill(pid, 0) == 0
    #else
      let descriptors = "/proc/\(pid)/fd"
      guard let lock = FileIdentity(at: pidPath) else { return false }
      return Files.visibleEntryNames(in: descriptors).contains { FileIdentity(at: descriptors + "/" + $0) == lock }
    #endif
  }
}
