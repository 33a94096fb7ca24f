import Crypto
import NIOCore
import NIOPosix
import OSSupport
import SimBase
import Synchronization

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// A large body that lies in its folder under its digest, and on the disk.
///
/// A hundred megabytes take a second to digest and to write. That is done beside the loop, before the request is taken in, so
/// that everybody else is served meanwhile.
package struct StoredBody: Sendable {
  /// The body; as long as it is here it stays where it is.
  package let bytes: [UInt8]
  /// What it lies under.
  package let digest: [UInt8]

  /// From this size on it is worth another thread: below, it is done in a millisecond.
  package static let leastSize = 256 << 10

  /// Where in memory the body begins.
  package var place: UnsafeRawPointer? { bytes.withUnsafeBytes { $0.baseAddress } }

  /// Stores a body on a thread of its own.
  package static func store(_ body: [UInt8], in folder: String, for loop: any EventLoop) -> EventLoopFuture<StoredBody>
  {
    NIOThreadPool.singleton.runIfActive(eventLoop: loop) { try StoredBody(body, in: folder) }
  }

  private init(_ body: [UInt8], in folder: String) throws(LabError) {
    (bytes, digest) = (body, SHA256.digest(body))
    let path = folder + "/" + hexText(digest)
    if Files.exists(path) { return }
    try Files.makeFolder(folder)
    // The same body may come twice at once: each has a draft of its own.
    let draft = path + ".\(StoredBody.count.wrappingAdd(1, ordering: .relaxed).newValue)"
    try Files.write(body, to: draft)
    if rename(draft, path) != 0 { throw .system(doing: "write", path, errno) }
  }

  private static let count = Atomic(0)
}
