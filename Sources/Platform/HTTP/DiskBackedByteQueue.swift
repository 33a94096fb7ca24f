import NIOCore
import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// A first-in, first-out byte queue in a temporary file.
///
/// The file is unlinked, so it disappears however the process ends. It is a ring buffer and never grows beyond its
/// limit.
final class DiskBackedByteQueue {
  /// The number of queued bytes.
  private(set) var count = 0
  /// The maximum number of queued bytes.
  let limit: Int

  private let file: Int32
  private let folder: String
  /// The file offset of the first queued byte.
  private var start = 0

  /// Creates an empty queue in a temporary file in `folder`.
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

  /// Appends the bytes. Returns false and appends nothing if they would exceed the limit.
  func appendIfWithinLimit(_ bytes: ArraySlice<UInt8>) throws(LabError) -> Bool {
    if count + bytes.count > limit { return false }
    var rest = bytes
    while !rest.isEmpty {
      let index = (start + count) % limit
      let written = rest.prefix(limit - index).withUnsafeBytes { pwrite(file, $0.baseAddress, $0.count, off_t(index)) }
      if written < 0 {
        if errno == EINTR { continue }
        throw .system(doing: "write to a file in", folder, errno)
      }
      rest = rest.dropFirst(written)
      count += written
    }
    return true
  }

  /// Removes and returns up to `maxBytes` bytes from the front of the queue.
  func dequeue(maxBytes: Int) throws(LabError) -> ByteBuffer {
    let wanted = min(maxBytes, count, limit - start)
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
