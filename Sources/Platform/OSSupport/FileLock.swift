#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// An `flock` on a file or folder. It lasts until its last descriptor is closed, so a child process can inherit it, and
/// the kernel releases it if the process is killed.
public final class FileLock: Sendable {
  /// The descriptor that holds the lock. A process that inherits it also holds the lock.
  package let descriptor: Int32

  /// Locks a folder or a file, creating the file if necessary. Blocks while another process holds the lock.
  package init(waitingFor path: String) throws(LabError) {
    let flags = Files.isFolder(path) ? O_RDONLY : O_RDWR | O_CREAT
    descriptor = open(path, flags | O_CLOEXEC, 0o600)
    if descriptor < 0 { throw .system(doing: "lock", path, errno) }
    // Throwing runs `deinit`, which closes the descriptor. Closing it here too could close a descriptor that another
    // thread has since opened.
    while flock(descriptor, LOCK_EX) != 0 {
      if errno != EINTR { throw .system(doing: "lock", path, errno) }
      if InterruptHandler.isRaised { throw .interrupted("interrupted while another command had \(path)") }
    }
  }

  /// Adopts a lock inherited from the parent process; nil if the descriptor is not open.
  package init?(inherited descriptor: Int32) {
    if fcntl(descriptor, F_SETFD, FD_CLOEXEC) != 0 { return nil }
    self.descriptor = descriptor
  }

  deinit { close(descriptor) }

  /// Returns whether a process holds the lock. It probes with a shared lock, so concurrent probes do not conflict.
  package static func isHeld(atPath path: String) -> Bool {
    let file = open(path, O_RDONLY | O_CLOEXEC)
    if file < 0 { return false }
    defer { close(file) }
    return flock(file, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK
  }

  /// Whether the locked file is the one at this path.
  package func refersToFile(atPath path: String) -> Bool { FileIdentity(of: descriptor) == FileIdentity(at: path) }

  /// Whether the locked file has been removed.
  package var isRemoved: Bool {
    var facts = stat()
    return fstat(descriptor, &facts) == 0 && facts.st_nlink == 0
  }

  /// Replaces the locked file's contents with a line; returns false on failure. A concurrent reader of the first line
  /// sees either the old line or the new one.
  package func tryReplaceContents(with line: String) -> Bool {
    let text = line + "\n"
    return pwrite(descriptor, text, text.utf8.count, 0) == text.utf8.count
      && ftruncate(descriptor, off_t(text.utf8.count)) == 0
  }
}

/// The device and inode of a file or folder. They survive a rename but differ for a copy.
package struct FileIdentity: Equatable, CustomStringConvertible {
  private let device: UInt64
  private let number: UInt64

  /// Identifies the file at a path, following symbolic links; nil if it does not exist.
  package init?(at path: String) {
    var facts = stat()
    if stat(path, &facts) != 0 { return nil }
    self.init(facts)
  }

  /// Identifies an open file.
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
