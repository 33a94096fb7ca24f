import NIOCore
import TLS

/// TLS before the handlers of a connection: to them it is as if the peer spoke in the open.
///
/// A client may say that it writes no more and go on reading, which hijacked connections need: it is passed on as the
/// half-closure of a socket would be. What is written is encrypted at once, so the channel's own limits hold back whoever
/// writes more than the client reads. A client that hangs up, at whatever point, is no error.
///
/// Whoever speaks plain HTTP is told so, as Go's server does it. Source: Go `net/http/server.go`
/// (`tlsRecordHeaderLooksLikeHTTP`).
package final class TLSHandler: ChannelDuplexHandler {
  package typealias InboundIn = ByteBuffer
  package typealias InboundOut = ByteBuffer
  package typealias OutboundIn = ByteBuffer
  package typealias OutboundOut = ByteBuffer

  private let session: Result<TLSSession, TLSError>
  /// What has come of the first five bytes, by which the two protocols are told apart; nil afterwards.
  private var beginning: ByteBuffer? = ByteBuffer()
  /// Whether what comes is of no interest any more.
  private var isDeaf = false
  /// Whether the other handlers know that the client has finished.
  private var hasPassedEnd = false
  private var isClient: Bool = false
  private var handshake: EventLoopPromise<Void>?

  /// A handler of one connection; one that has no session tells its client why, in plain text.
  package init(_ session: Result<TLSSession, TLSError>) { self.session = session }

  /// The client's side. Nothing may be written before the handshake's promise has succeeded.
  package init(client session: TLSSession, handshake: EventLoopPromise<Void>) {
    (self.session, self.handshake, beginning, isClient) = (.success(session), handshake, nil, true)
  }

  package func handlerAdded(context: ChannelHandlerContext) {
    if isClient, case .success(let session) = session { passOn(session, context) }
  }

  package func handlerRemoved(context: ChannelHandlerContext) { handshake.take()?.fail(TLSError(reason: "EOF")) }

  // MARK: In

  package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if isDeaf { return }
    var bytes = unwrapInboundIn(data)
    if var start = beginning {
      start.writeBuffer(&bytes)
      beginning = start
      if start.readableBytes < 5 { return }
      bytes = start
      beginning = nil
      if case .failure(let trouble) = session { return refuse("501 Not Implemented", trouble.reason, context) }
      if TLSHandler.httpBeginnings.contains(String(buffer: start.getSlice(at: start.readerIndex, length: 5) ?? start)) {
        return refuse("400 Bad Request", "Client sent an HTTP request to an HTTPS server.", context)
      }
    }
    guard case .success(let session) = session else { return }
    bytes.withUnsafeReadableBytes { session.receive($0) }
    passOn(session, context)
  }

  private static let httpBeginnings: Set<String> = ["GET /", "HEAD ", "POST ", "PUT /", "OPTIO"]

  /// Passes on what the client has said, and sends what the session has to say for itself.
  private func passOn(_ session: TLSSession, _ context: ChannelHandlerContext) {
    while !isDeaf {
      var plain = context.channel.allocator.buffer(capacity: TLSHandler.record)
      plain.writeWithUnsafeMutableBytes(minimumWritableBytes: TLSHandler.record) { session.read(into: $0) }
      if plain.readableBytes == 0 { break }
      context.fireChannelRead(wrapInboundOut(plain))
    }
    if session.outgoingCount > 0 { context.writeAndFlush(wrapOutboundOut(sealed(session, context)), promise: nil) }
    if let failure = session.failure {
      handshake.take()?.fail(failure)
      if isClient { context.fireErrorCaught(failure) }
      return endDeaf(context)
    }
    if session.isOpen { handshake.take()?.succeed() }
    if session.peerHasFinished { passEnd(context) }
  }

  /// The most that one record of TLS carries.
  private static let record = 16_384

  package func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    guard case .inputClosed? = event as? ChannelEvent else { return context.fireUserInboundEventTriggered(event) }
    if isDeaf { return context.channel.closeAfterFlush(isHalfClosed: true) }
    // Who goes before there was a connection to speak of has nothing to read either.
    if case .success(let session) = session, session.isOpen { passEnd(context) } else { context.close(promise: nil) }
  }

  private func passEnd(_ context: ChannelHandlerContext) {
    if hasPassedEnd { return }
    hasPassedEnd = true
    context.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
  }

  // MARK: Out

  package func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    let plain = unwrapOutboundIn(data)
    guard case .success(let session) = session, session.isOpen, plain.readableBytes > 0 else {
      // Nothing but the empty buffer whose promise tells that all before it is out.
      return context.write(wrapOutboundOut(context.channel.allocator.buffer(capacity: 0)), promise: promise)
    }
    plain.withUnsafeReadableBytes { session.write($0) }
    context.write(wrapOutboundOut(sealed(session, context)), promise: promise)
  }

  package func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
    if mode != .input, case .success(let session) = session {
      session.finish()
      if session.outgoingCount > 0 { context.writeAndFlush(wrapOutboundOut(sealed(session, context)), promise: nil) }
    }
    context.close(mode: mode, promise: promise)
  }

  private func sealed(_ session: TLSSession, _ context: ChannelHandlerContext) -> ByteBuffer {
    let count = session.outgoingCount
    var sealed = context.channel.allocator.buffer(capacity: count)
    sealed.writeWithUnsafeMutableBytes(minimumWritableBytes: count) { session.takeOutgoing(into: $0) }
    return sealed
  }

  private func refuse(_ status: String, _ words: String, _ context: ChannelHandlerContext) {
    let answer = "HTTP/1.0 \(status)\r\n\r\n\(words)\n"
    context.writeAndFlush(wrapOutboundOut(context.channel.allocator.buffer(string: answer)), promise: nil)
    endDeaf(context)
  }

  /// Lets the client read the last that it is told, and hears nothing more of it.
  private func endDeaf(_ context: ChannelHandlerContext) {
    isDeaf = true
    context.channel.closeAfterFlush(isHalfClosed: false)
  }
}
