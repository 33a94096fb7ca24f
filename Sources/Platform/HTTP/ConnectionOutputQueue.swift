import NIOCore
import OSSupport

/// Sends a connection's output in order and without loss, as fast as the client reads it.
///
/// A client that stops reading (`docker logs -f x | less`, ^Z) blocks no other client and misses nothing. Output that
/// does not fit in the socket and the channel's 1 MB buffer is buffered on disk. A client that leaves more than
/// `LabServer.unreadLimit` there is disconnected.
package final class ConnectionOutputQueue {
  /// The number of buffered output bytes above which the server stops reading from a client. Otherwise a container that
  /// echoes its input, such as `cat`, would make the buffer keep growing.
  private static let readPauseThresholdBytes = 16 << 20
  private static let chunkBytes = 256 << 10

  private let channel: any Channel
  /// The handler context through which output is written; nil to write through the whole channel pipeline.
  ///
  /// Writing through a context bypasses the handlers that do not accept raw bytes, such as a WebSocket encoder.
  var origin: ChannelHandlerContext?
  private let folder: String
  private let limit: Int
  private var waiting: DiskBackedByteQueue?

  /// Creates a queue that buffers up to `limit` bytes in a file in `folder`.
  package init(_ channel: any Channel, folder: String, limit: Int) {
    self.channel = channel
    self.folder = folder
    self.limit = limit
  }

  /// Whether any output is buffered on disk.
  package var isBehind: Bool { waiting != nil }
  /// Whether so much output is buffered that reading from the client should pause.
  package var isFull: Bool { (waiting?.count ?? 0) > ConnectionOutputQueue.readPauseThresholdBytes }

  /// Sends bytes, or buffers them until the client has read the earlier output.
  package func write(_ bytes: [UInt8]) throws(LabError) {
    var rest = bytes[...]
    while !rest.isEmpty && waiting == nil && channel.isWritable {
      send(channel.allocator.buffer(bytes: rest.prefix(ConnectionOutputQueue.chunkBytes)))
      rest = rest.dropFirst(ConnectionOutputQueue.chunkBytes)
    }
    if rest.isEmpty { return }
    if waiting == nil { waiting = try DiskBackedByteQueue(in: folder, limit: limit) }
    if try waiting?.appendIfWithinLimit(rest) == false {
      throw .refused("it has left \(limit >> 20) MiB unread, which is the limit for one client")
    }
  }

  private func send(_ buffer: ByteBuffer) {
    if let origin {
      origin.writeAndFlush(NIOAny(buffer), promise: nil)
    } else {
      channel.writeAndFlush(buffer, promise: nil)
    }
  }

  /// Sends buffered output while the channel is writable.
  package func sendBufferedOutput() throws(LabError) {
    while let waiting, channel.isWritable {
      send(try waiting.dequeue(maxBytes: ConnectionOutputQueue.chunkBytes))
      if waiting.count == 0 { self.waiting = nil }
    }
  }
}
