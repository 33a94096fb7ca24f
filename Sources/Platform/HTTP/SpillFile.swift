import NIOCore
import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Bytes that wait on the laptop's disk, first in, first out.
///
/// Their file has no name, so it is gone with its owner, however that ends. It is a ring: bytes that have been read make room
/// for new ones, and it never grows beyond its limit.
final class SpillFile {
  /// How many bytes wait.
  private(set) var count = 0
  /// How many may.
  let limit: Int

  private let file: Int32
  private let folder: String
  /// Where in the file the first of them is.
  private var start = 0

  /// A file in this folder, with nothing in it.
  init(in folder: String, limit: Int) throws(LabError) {
    self.limit = limit
    self.folder = folder
    var path = (folder + "/unread.XXXXXX").utf8CString.map { $0 }
    file = mkstemp(&path)
    if file < 0 { throw .system(doing: "make a file in", folder, errno) }
    unlink(path)
    _ = fcntl(file, F_SETFD, FD_CLOEXEC)
  }

  deinit { close(file) }

  /// Adds bytes, if there is room for them all; whether there was.
  func append(_ bytes: ArraySlice<UInt8>) throws(LabError) -> Bool {
    if count + bytes.count > limit { return false }
    var rest = bytes
    while !rest.isEmpty {
      let place = (start + count) % limit
      let written = rest.prefix(limit - place).withUnsafeBytes { pwrite(file, $0.baseAddress, $0.count, off_t(place)) }
      if written < 0 {
        if errno == EINTR { continue }
        throw .system(doing: "write to a file in", folder, errno)
      }
      rest = rest.dropFirst(written)
      count += written
    }
    return true
  }

  /// Takes the first bytes out: some, and at most so many.
  func next(_ most: Int) throws(LabError) -> ByteBuffer {
    let wanted = min(most, count, limit - start)
    var buffer = ByteBuffer()
    var read = 0
    repeat {
      buffer.writeWithUnsafeMutableBytes(minimumWritableBytes: wanted) {
        read = pread(file, $0.baseAddress, wanted, off_t(start))
        return max(0, read)
      }
    } while read < 0 && errno == EINTR
    if read < 0 { throw .system(doing: "read from a file in", folder, errno) }
    start = (start + read) % limit
    count -= read
    return buffer
  }
}
