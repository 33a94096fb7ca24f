import EngineTypes
import HTTP
import NIOCore
import NIOPosix

/// A connection that carries bytes both ways. Nothing is read from it until somebody asks, so a fast writer has to wait.
@RealActor final class DuplexStream {
  private let channel: any Channel
  private let reader: NIOLoopBound<DuplexReader>

  init(on loop: any EventLoop, _ connect: (ClientBootstrap) -> EventLoopFuture<any Channel>) async throws {
    let bootstrap = ClientBootstrap(group: loop).channelOption(.autoRead, value: false)
      .channelOption(.allowRemoteHalfClosure, value: true)
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture { try channel.pipeline.syncOperations.addHandler(DuplexReader()) }
      }
    let channel = try await connect(bootstrap).get()
    self.channel = channel
    // The channel lets go of its reader when it closes, and what that holds is still to be read.
    reader = try await loop.submit {
      NIOLoopBound(try channel.pipeline.syncOperations.handler(type: DuplexReader.self), eventLoop: loop)
    }.get()
  }

  /// Sends an HTTP request and returns the response's head. Its body, or the hijacked connection, is what `read` gives.
  func send(_ request: EngineRequest) async throws -> EngineResponse {
    try await channel.eventLoop.flatSubmit { [reader, channel] in
      let head = channel.eventLoop.makePromise(of: EngineResponse.self)
      channel.closeFuture.whenComplete { _ in head.succeed(EngineResponse(status: 502)) }
      do {
        let http = try HTTPClientHandler(on: channel, before: reader.value)
        (http.onHead, http.onEnd) = (head.succeed, { _ in channel.close(promise: nil) })
        http.send(request, host: "docker")
      } catch { head.fail(error) }
      return head.futureResult
    }.get()
  }

  /// The next bytes; nil at the end.
  func read() async -> [UInt8]? {
    try? await channel.eventLoop.flatSubmit { [reader, channel] in reader.value.next(on: channel) }.get()
  }

  func write(_ bytes: [UInt8]) { channel.writeAndFlush(ByteBuffer(bytes: bytes), promise: nil) }

  /// Says that no more comes, after all that was written.
  func finish() {
    channel.writeAndFlush(ByteBuffer()).whenComplete { [channel] _ in channel.close(mode: .output, promise: nil) }
  }

  func close() { channel.close(promise: nil) }
}

private final class DuplexReader: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  private var bytes: [UInt8] = []
  private var hasEnded = false
  private var waiting: EventLoopPromise<[UInt8]?>?

  func next(on channel: any Channel) -> EventLoopFuture<[UInt8]?> {
    let promise = channel.eventLoop.makePromise(of: [UInt8]?.self)
    waiting = promise
    serve(channel)
    return promise.futureResult
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) { bytes += Array(buffer: unwrapInboundIn(data)) }
  func channelReadComplete(context: ChannelHandlerContext) { serve(context.channel) }

  func channelInactive(context: ChannelHandlerContext) {
    hasEnded = true
    serve(context.channel)
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if case .inputClosed? = event as? ChannelEvent { channelInactive(context: context) }
  }

  private func serve(_ channel: any Channel) {
    guard let promise = waiting else { return }
    if bytes.isEmpty && !hasEnded { return channel.read() }
    let piece = bytes
    (waiting, bytes) = (nil, [])
    promise.succeed(piece.isEmpty ? nil : piece)
  }
}
