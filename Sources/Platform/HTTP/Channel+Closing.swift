import NIOCore

extension Channel {
  /// Closes the channel after flushing its queued output.
  ///
  /// Closing at once would drop that output, and a full close while the client is still writing would reset the
  /// connection before the client has read the response. So the write side closes first, and the read side 2 s later.
  package func closeAfterFlush(peerHasFinishedSending isHalfClosed: Bool, from origin: ChannelHandlerContext? = nil) {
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
