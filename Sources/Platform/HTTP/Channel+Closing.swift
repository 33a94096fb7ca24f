import NIOCore

extension Channel {
  /// Closes once all that was written is out. Closing at once would drop what is still queued, and closing both ways while
  /// the client still writes resets the connection under what it has yet to read: so our side first, then a while of
  /// listening to nobody.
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
