#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// A lock on a file or a folder. It lasts until the last descriptor of it is closed, so that a process can hand it on to
/// one that it starts; the kernel drops it with a killed process.
public final class FileLock: Sendable {
  /// What holds the lock: whoever inherits it has the lock, too.
  package let descriptor: Int32

  /// Takes the lock on a folder, or on a file that is made if need be. Waits while another process has it.
  package init(waitingFor path: String) throws(LabError) {
    let flags = Files.isFolder(path) ? O_RDONLY : O_RDWR | O_CREAT
    descriptor = open(path, flags | O_CLOEXEC, 0o600)
    if descriptor < 0 { throw .system(doing: "lock", path, errno) }
    // Leaving early runs `deinit`, which closes the file: to close it here would close it twice, and by then its number
    // may be another thread's.
    while flock(descriptor, LOCK_EX) != 0 {
      if errno != EINTR { throw .system(doing: "lock", path, errno) }
      if Interrupt.isRaised { throw .interrupted("interrupted while another command had \(path)") }
    }
  }

  /// A lock that this process was started with; nil where this descriptor is no open file.
  package init?(inherited descriptor: Int32) {
    if fcntl(descriptor, F_SETFD, FD_CLOEXEC) != 0 { return nil }
    self.descriptor = descriptor
  }

  deinit { close(descriptor) }

  /// Whether a process holds the lock. A shared lock asks, so that two who ask at once do not see each other.
  package static func isHeld(_ path: String) -> Bool {
    let file = open(path, O_RDONLY | O_CLOEXEC)
    if file < 0 { return false }
    defer { close(file) }
    return flock(file, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK
  }

  /// Whether the locked file is the one at this path.
  package func isOf(_ path: String) -> Bool { FileIdentity(of: descriptor) == FileIdentity(at: path) }

  /// Whether the locked file has been removed.
  package var isRemoved: Bool {
    var facts = stat()
    return fstat(descriptor, &facts) == 0 && facts.st_nlink == 0
  }

  /// Writes a line into the locked file, in the place of what it says; false where that fails. Whoever reads the first
  /// line meanwhile reads the old one or the new one.
  package func note(_ line: String) -> Bool {
    let text = line + "\n"
    return pwrite(descriptor, text, text.utf8.count, 0) == text.utf8.count
      && ftruncate(descriptor, off_t(text.utf8.count)) == 0
  }
}

/// What makes a file or folder itself, wherever it is moved to; a copy is another.
package struct FileIdentity: Equatable, CustomStringConvertible {
  private let device: UInt64
  private let number: UInt64

  /// What is at this path, behind links; nil where nothing is.
  package init?(at path: String) {
    var facts = stat()
    if stat(path, &facts) != 0 { return nil }
    self.init(facts)
  }

  /// An open file.
  package init?(of descriptor: Int32) {
    var facts = stat()
    if fstat(descriptor, &facts) != 0 { return nil }
    self.init(facts)
  }

  private init(_ facts: stat) {
    device = UInt64(truncatingIfNeeded: facts.st_dev)
    number = UInt64(truncatingIfNeeded: facts.st_ino)
  }

  package var description: String { "\(device):\(number)" }
}
