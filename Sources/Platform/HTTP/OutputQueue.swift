import NIOCore
import OSSupport

/// What goes out over a connection: in order, whole, and as fast as its client reads.
///
/// A client that stops reading (`docker logs -f x | less`, ^Z) holds up nobody, and misses nothing when it goes on. Its socket
/// takes some of what it is sent, the channel a megabyte more, and the rest waits on the disk. Whoever leaves more there than
/// `LabServer.unreadLimit` is hung up on.
package final class OutputQueue {
  /// From so many waiting bytes on, the client is not listened to either: a program that answers all that it is told, such as
  /// `cat`, would only add to them.
  private static let patience = 16 << 20
  private static let piece = 256 << 10

  private let channel: any Channel
  /// Where bytes enter the pipeline; at its end if nil. Handlers after it, such as a WebSocket's, may take no bytes.
  var origin: ChannelHandlerContext?
  private let folder: String
  private let limit: Int
  private var waiting: SpillFile?

  /// The way out over a channel. What has to wait does so in the folder, up to the limit.
  package init(_ channel: any Channel, folder: String, limit: Int) {
    (self.channel, self.folder, self.limit) = (channel, folder, limit)
  }

  /// Whether something waits on the disk.
  package var isBehind: Bool { waiting != nil }
  /// Whether so much does that the client should read before it says more.
  package var isFull: Bool { (waiting?.count ?? 0) > OutputQueue.patience }

  /// Sends bytes, or keeps them until the client has read what is before them.
  package func write(_ bytes: [UInt8]) throws(LabError) {
    var rest = bytes[...]
    while !rest.isEmpty && waiting == nil && channel.isWritable {
      send(channel.allocator.buffer(bytes: rest.prefix(OutputQueue.piece)))
      rest = rest.dropFirst(OutputQueue.piece)
    }
    if rest.isEmpty { return }
    if waiting == nil { waiting = try SpillFile(in: folder, limit: limit) }
    if try waiting?.append(rest) == false {
      throw .refused("it has left \(limit >> 20) MiB unread, and more is not kept for one client")
    }
  }

  private func send(_ buffer: ByteBuffer) {
    if let origin {
      origin.writeAndFlush(NIOAny(buffer), promise: nil)
    } else {
      channel.writeAndFlush(buffer, promise: nil)
    }
  }

  /// Sends what has waited, now that the channel takes more.
  package func goOn() throws(LabError) {
    while let waiting, channel.isWritable {
      send(try waiting.next(OutputQueue.piece))
      if waiting.count == 0 { self.waiting = nil }
    }
  }
}
