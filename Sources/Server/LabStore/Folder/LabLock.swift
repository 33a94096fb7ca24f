import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// What a lab is at; the words are those that people see.
public enum LabStatus: String, Sendable {
  /// No process has it.
  case stopped
  /// It is being made, or its history is read back: its nodes do not answer yet.
  case starting
  /// Its nodes answer.
  case running
  /// It has been told to end, and writes down what the next start needs.
  case stopping
}

/// Who has a lab.
public struct LabLockOwner: Sendable, Equatable {
  /// The process, by its number there where it runs; nil where the file does not tell.
  public var pid: Int32?
  /// What it is at.
  public var standing: LabStatus
}

/// The hold on a lab. Who has it, and nobody else, may serve the lab, change its files or clear them away.
///
/// It is a lock on the lab's file `pid`, whose first line says who has it and, unless the lab is running, what it is at.
/// `up` takes the hold before the lab can be seen and hands it on to the server that it starts, so that at no moment
/// another `up` or `down` finds a lab that is new and nobody's.
public final class LabLock: Sendable {
  private let lock: FileLock

  /// The descriptor on which a server inherits the hold from whoever started it.
  package static let descriptor: Int32 = 4

  private init(_ lock: FileLock) { self.lock = lock }

  /// Takes a lab that nobody has; nil where somebody does. Only who has the folders' lock may try: so two never take
  /// one lab, and the folder stays where it is meanwhile.
  package static func take(_ folder: LabFolder, under _: FileLock) throws(LabError) -> LabLock? {
    if folder.holder != nil { return nil }
    // A new file, locked and whole before it can be seen: the old one may name a process that ended long ago or, in a
    // copied folder, the one that serves the original.
    let draft = folder.pidPath + ".new"
    unlink(draft)
    do throws(LabError) {
      let hold = LabLock(try FileLock(waitingFor: draft))
      if hold.note(.starting) && rename(draft, folder.pidPath) == 0 { return hold }
      throw LabError.system(doing: "write", draft, errno)
    } catch {
      unlink(draft)
      guard case .system(_, _, let code) = error else { throw error }
      throw .system(doing: "write", folder.pidPath, code)
    }
  }

  /// The hold that this process was started with; nil where it was not started by `up`.
  public static func inherited(_ folder: LabFolder) -> LabLock? {
    guard let lock = FileLock(inherited: descriptor), lock.isOf(folder.pidPath) else { return nil }
    return LabLock(lock)
  }

  /// What another descriptor of the hold is made from.
  package var file: Int32 { lock.descriptor }

  /// Whether the lab's folder has been removed by hand, so that no verb finds the lab any more.
  package var isAbandoned: Bool { lock.isRemoved }

  /// Says that this process has the lab, and what it is at; false where that cannot be written.
  @discardableResult
  package func note(_ standing: LabStatus) -> Bool {
    lock.note(standing == .running ? "\(ProcessFacts.pid)" : "\(ProcessFacts.pid) \(standing.rawValue)")
  }
}

extension LabFolder {
  /// Who has the lab now; nil where nobody does.
  public var holder: LabLockOwner? {
    if !FileLock.isHeld(pidPath) { return nil }
    let text = String(decoding: (try? Files.read(pidPath)) ?? [], as: UTF8.self)
    let words = text.prefix { $0 != "\n" }.split(separator: " ")
    // Servers of older builds write their number alone, whatever they are at.
    let standing = words.dropFirst().first.flatMap { LabStatus(rawValue: String($0)) } ?? .running
    return LabLockOwner(pid: words.first.flatMap { Int32($0) }, standing: standing)
  }

  /// What the lab is at.
  public var standing: LabStatus { holder?.standing ?? .stopped }

  /// Whether the lab's nodes answer now.
  public var isRunning: Bool { standing == .running }

  /// Makes sure that the lab's nodes answer.
  public func checkRuns() throws(LabError) {
    switch standing {
    case .running: return
    case .starting: throw .stillStarting(name)
    case .stopped, .stopping: throw .notRunning(name)
    }
  }

  /// Whether the process is one that has the lab's lock. Its number alone proves nothing: where containers share the
  /// folder, they count their processes each for itself.
  package func isHeld(by pid: Int32) -> Bool {
    #if canImport(Darwin)
      return kill(pid, 0) == 0
    #else
      let descriptors = "/proc/\(pid)/fd"
      guard let lock = FileIdentity(at: pidPath) else { return false }
      return Files.names(in: descriptors).contains { FileIdentity(at: descriptors + "/" + $0) == lock }
    #endif
  }
}
