import NIOCore

/// A handler in front of an HTTP decoder, for hijacks and tunnels, where raw bytes may follow a message's head.
///
/// It feeds the decoder line by line, so that it holds nothing past the head when `bypass` is set. The decoder
/// would drop such bytes if the peer closed right after them.
package final class HTTPHeadSplitter: ChannelInboundHandler {
  package typealias InboundIn = ByteBuffer
  package typealias InboundOut = ByteBuffer

  package var feedsLines: Bool = true
  /// When set, receives all further bytes instead of the decoder.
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
