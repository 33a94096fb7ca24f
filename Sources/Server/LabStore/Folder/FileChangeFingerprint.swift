#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// A regular file's inode, size and modification time, used to detect changes.
package struct FileChangeFingerprint: Equatable {
  private let numbers: [Int]

  package var description: String { numbers.description }

  package init?(_ path: String) {
    var facts = stat()
    guard stat(path, &facts) == 0, facts.st_mode & S_IFMT == S_IFREG else { return nil }
    #if canImport(Darwin)
      let time = facts.st_mtimespec
    #else
      let time = facts.st_mtim
    #endif
    numbers = [Int(truncatingIfNeeded: facts.st_ino), Int(facts.st_size), time.tv_sec, time.tv_nsec]
  }
}
