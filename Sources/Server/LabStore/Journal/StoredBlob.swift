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

/// A large request body or blob that has been written to disk under its digest.
///
/// Hashing and writing 100 MB takes a second. That is done off the event loop, before the request is accepted, so that
/// other clients are served meanwhile.
package struct StoredBlob: Sendable {
  /// The content. Holding the array keeps its memory address stable.
  package let bytes: [UInt8]
  /// The SHA-256 digest, which is the file's name.
  package let digest: [UInt8]

  /// The minimum size of a body that is written on another thread. Smaller bodies take about a millisecond.
  package static let minimumSize = 256 << 10

  /// The memory address of the blob's bytes. The blob store uses it to recognise the blob without hashing it again.
  package var baseAddress: UnsafeRawPointer? { bytes.withUnsafeBytes { $0.baseAddress } }

  /// Hashes a body and writes it to the folder on a background thread.
  package static func store(_ body: [UInt8], in folder: String, for loop: any EventLoop) -> EventLoopFuture<StoredBlob>
  {
    NIOThreadPool.singleton.runIfActive(eventLoop: loop) { try StoredBlob(body, in: folder) }
  }

  private init(_ body: [UInt8], in folder: String) throws(LabError) {
    bytes = body
    digest = SHA256.digest(body)
    let path = folder + "/" + hexText(digest)
    if Files.exists(path) { return }
    try Files.makeFolder(folder)
    // The same body may be stored twice concurrently, so each write uses its own temporary file.
    let draft = path + ".\(StoredBlob.count.wrappingAdd(1, ordering: .relaxed).newValue)"
    try Files.write(body, to: draft)
    if rename(draft, path) != 0 { throw .system(doing: "write", path, errno) }
  }

  private static let count = Atomic(0)
}
