import NIOCore

/// Buffers the bytes that follow a hijack request until the hijack is complete. The HTTP decoder would drop them if the
/// client then half-closed.
final class HijackInputBuffer: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  private var isHolding = false
  private var held: [ByteBuffer] = []
  private var heldCount = 0
  private var sawClose = false
  private var context: ChannelHandlerContext?

  func handlerAdded(context: ChannelHandlerContext) { self.context = context }
  func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

  /// Whether the buffer is full, so that reading should pause.
  var isFull: Bool { heldCount > HijackInputBuffer.limit }
  /// Called when `isFull` may have changed.
  var onFullnessChange: () -> Void = {}
  private static let limit = 1 << 20

  func startBufferingInput() { isHolding = true }

  func forwardBufferedInput() {
    isHolding = false
    guard let context else { return }
    for buffer in held { context.fireChannelRead(NIOAny(buffer)) }
    if !held.isEmpty { context.fireChannelReadComplete() }
    held = []
    heldCount = 0
    onFullnessChange()
    if sawClose { context.fireUserInboundEventTriggered(ChannelEvent.inputClosed) }
    sawClose = false
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if !isHolding { return context.fireChannelRead(data) }
    let buffer = unwrapInboundIn(data)
    held.append(buffer)
    heldCount += buffer.readableBytes
    onFullnessChange()
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if isHolding, case .inputClosed? = event as? ChannelEvent {
      sawClose = true
    } else {
      context.fireUserInboundEventTriggered(event)
    }
  }
}

/// The last handler in the pipeline, which receives the raw bytes of a hijacked connection.
final class HijackedBytesHandler: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer
  private weak var connection: HTTPConnection?

  init(of connection: HTTPConnection) { self.connection = connection }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    connection?.handleHijackedBytes(Array(unwrapInboundIn(data).readableBytesView))
  }
}
