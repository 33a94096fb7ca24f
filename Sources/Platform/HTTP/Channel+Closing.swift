import NIOCore

extension Channel {
  /// Closes the channel after flushing. Closing at once would drop queued output, and a full close while the client is
  /// still writing would reset the connection before it has read the response. So this closes the output first, and the
  /// rest two seconds later.
  package func closeAfterFlush(isHalfClosed: Bool, from origin: ChannelHandlerContext? = nil) {
    (origin?.writeAndFlush(NIOAny(ByteBuffer())) ?? writeAndFlush(ByteBuffer())).whenComplete { _ in
      if isHalfClosed {
        self.close(promise: nil)
      } else {
        self.close(mode: .output, promise: nil)
        self.eventLoop.scheduleTask(in: .seconds(2)) { self.close(promise: nil) }
      }
    }
  }
}
