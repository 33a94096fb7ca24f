import NIOCore
import TLS

/// Terminates TLS at the front of a pipeline, so that later handlers see plaintext.
///
/// A peer's `close_notify` is forwarded as a half-close, which hijacked connections need. Writes are encrypted
/// immediately, so the channel's own backpressure applies. A client disconnecting is never an error.
///
/// A client that sends plain HTTP gets an error response, as from Go's server. Source: Go `net/http/server.go`
/// (`tlsRecordHeaderLooksLikeHTTP`).
package final class TLSHandler: ChannelDuplexHandler {
  package typealias InboundIn = ByteBuffer
  package typealias InboundOut = ByteBuffer
  package typealias OutboundIn = ByteBuffer
  package typealias OutboundOut = ByteBuffer

  private let session: Result<TLSSession, TLSError>
  /// The first five bytes from the client, which show whether it speaks TLS or plain HTTP. Nil once that has been
  /// decided.
  private var beginning: ByteBuffer? = ByteBuffer()
  /// Whether further input is discarded.
  private var isDiscardingInput = false
  /// Whether the later handlers in the pipeline have been told that the peer has finished sending.
  private var hasPassedEnd = false
  private var isClient: Bool = false
  private var handshake: EventLoopPromise<Void>?

  /// Creates a server-side handler. If the TLS session could not be created, the handler sends the error to the client
  /// in plain text.
  package init(_ session: Result<TLSSession, TLSError>) { self.session = session }

  /// Creates a client-side handler. Nothing may be written before `handshake` succeeds.
  package init(client session: TLSSession, handshake: EventLoopPromise<Void>) {
    self.session = .success(session)
    self.handshake = handshake
    beginning = nil
    isClient = true
  }

  package func handlerAdded(context: ChannelHandlerContext) {
    if isClient, case .success(let session) = session { forwardPlaintextAndSendRecords(of: session, context: context) }
  }

  package func handlerRemoved(context: ChannelHandlerContext) { handshake.take()?.fail(TLSError(reason: "EOF")) }

  // MARK: Reading

  package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if isDiscardingInput { return }
    var bytes = unwrapInboundIn(data)
    if var start = beginning {
      start.writeBuffer(&bytes)
      beginning = start
      if start.readableBytes < 5 { return }
      bytes = start
      beginning = nil
      if case .failure(let failure) = session {
        return sendPlainHTTPError(status: "501 Not Implemented", message: failure.reason, context: context)
      }
      if TLSHandler.httpBeginnings.contains(String(buffer: start.getSlice(at: start.readerIndex, length: 5) ?? start)) {
        return sendPlainHTTPError(
          status: "400 Bad Request", message: "Client sent an HTTP request to an HTTPS server.", context: context)
      }
    }
    guard case .success(let session) = session else { return }
    bytes.withUnsafeReadableBytes { session.receiveEncryptedBytes($0) }
    forwardPlaintextAndSendRecords(of: session, context: context)
  }

  private static let httpBeginnings: Set<String> = ["GET /", "HEAD ", "POST ", "PUT /", "OPTIO"]

  /// Forwards decrypted input to the next handler and sends the session's pending TLS records.
  private func forwardPlaintextAndSendRecords(of session: TLSSession, context: ChannelHandlerContext) {
    while !isDiscardingInput {
      var plain = context.channel.allocator.buffer(capacity: TLSHandler.maxRecordBytes)
      plain.writeWithUnsafeMutableBytes(minimumWritableBytes: TLSHandler.maxRecordBytes) {
        session.readDecryptedBytes(into: $0)
      }
      if plain.readableBytes == 0 { break }
      context.fireChannelRead(wrapInboundOut(plain))
    }
    if session.outgoingCount > 0 {
      context.writeAndFlush(wrapOutboundOut(takeEncryptedOutput(from: session, context: context)), promise: nil)
    }
    if let failure = session.failure {
      handshake.take()?.fail(failure)
      if isClient { context.fireErrorCaught(failure) }
      return discardInputAndClose(context)
    }
    if session.isOpen { handshake.take()?.succeed() }
    if session.peerHasFinished { forwardInputClosed(context) }
  }

  /// The maximum payload of a TLS record, in bytes.
  private static let maxRecordBytes = 16_384

  package func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    guard case .inputClosed? = event as? ChannelEvent else { return context.fireUserInboundEventTriggered(event) }
    if isDiscardingInput { return context.channel.closeAfterFlush(peerHasFinishedSending: true) }
    // A peer that closes before the handshake completes has nothing to read, so close fully.
    if case .success(let session) = session, session.isOpen {
      forwardInputClosed(context)
    } else {
      context.close(promise: nil)
    }
  }

  private func forwardInputClosed(_ context: ChannelHandlerContext) {
    if hasPassedEnd { return }
    hasPassedEnd = true
    context.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
  }

  // MARK: Writing

  package func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    let plain = unwrapOutboundIn(data)
    guard case .success(let session) = session, session.isOpen, plain.readableBytes > 0 else {
      // Write an empty buffer, so that the promise completes once earlier output is flushed.
      return context.write(wrapOutboundOut(context.channel.allocator.buffer(capacity: 0)), promise: promise)
    }
    plain.withUnsafeReadableBytes { session.encryptForSending($0) }
    context.write(wrapOutboundOut(takeEncryptedOutput(from: session, context: context)), promise: promise)
  }

  package func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
    if mode != .input, case .success(let session) = session {
      session.sendCloseNotify()
      if session.outgoingCount > 0 {
        context.writeAndFlush(wrapOutboundOut(takeEncryptedOutput(from: session, context: context)), promise: nil)
      }
    }
    context.close(mode: mode, promise: promise)
  }

  private func takeEncryptedOutput(from session: TLSSession, context: ChannelHandlerContext) -> ByteBuffer {
    let count = session.outgoingCount
    var sealed = context.channel.allocator.buffer(capacity: count)
    sealed.writeWithUnsafeMutableBytes(minimumWritableBytes: count) { session.takeEncryptedOutput(into: $0) }
    return sealed
  }

  private func sendPlainHTTPError(status: String, message: String, context: ChannelHandlerContext) {
    let answer = "HTTP/1.0 \(status)\r\n\r\n\(message)\n"
    context.writeAndFlush(wrapOutboundOut(context.channel.allocator.buffer(string: answer)), promise: nil)
    discardInputAndClose(context)
  }

  /// Discards further input and closes the channel after flushing.
  private func discardInputAndClose(_ context: ChannelHandlerContext) {
    isDiscardingInput = true
    context.channel.closeAfterFlush(peerHasFinishedSending: false)
  }
}
