import NIOCore

/// A channel handler that separates an HTTP message's head from the raw bytes that follow it on a hijacked or tunnelled
/// connection.
///
/// The handler passes input to the HTTP decoder one line at a time. The decoder therefore never buffers bytes that come
/// after the head, and `bypass` receives all of them. If the decoder buffered those bytes, they would be lost when the
/// peer closed right after sending them.
package final class HTTPHeadBodySplitter: ChannelInboundHandler {
  package typealias InboundIn = ByteBuffer
  package typealias InboundOut = ByteBuffer

  package var feedsLines: Bool = true
  /// If set, this closure receives all further bytes, and the HTTP decoder receives none.
  package var bypass: ((ByteBuffer) -> Void)?

  package init() {}

  package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    var bytes = unwrapInboundIn(data)
    while bypass == nil, feedsLines, let end = bytes.readableBytesView.firstIndex(of: 0x0A),
      let line = bytes.readSlice(length: end + 1 - bytes.readerIndex)
    {
      context.fireChannelRead(wrapInboundOut(line))
    }
    if bytes.readableBytes == 0 { return }
    if let bypass { bypass(bytes) } else { context.fireChannelRead(wrapInboundOut(bytes)) }
  }

  package func handlerRemoved(context: ChannelHandlerContext) { bypass = nil }
}
