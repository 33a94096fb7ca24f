import NIOConcurrencyHelpers
import NIOCore
import NIOHTTP1
import NIOPosix

/// An HTTP server on loopback that records the heads of its requests. It answers with an empty object, but drops the
/// connection on the first request for `/drop`, and refuses a CONNECT.
final class RecordingServer {
  private let channel: any Channel
  private let recorded: NIOLockedValueBox<[HTTPRequestHead]>

  init() throws {
    let recorded = NIOLockedValueBox<[HTTPRequestHead]>([])
    self.recorded = recorded
    channel = try ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton).childChannelInitializer { channel in
      channel.eventLoop.makeCompletedFuture {
        try channel.pipeline.syncOperations.addHandlers(ByteToMessageHandler(HTTPRequestDecoder()), Handler(recorded))
      }
    }.bind(host: "127.0.0.1", port: 0).wait()
  }

  deinit { channel.close(promise: nil) }

  var address: String { "127.0.0.1:\(channel.localAddress?.port ?? 0)" }
  var requests: [HTTPRequestHead] { recorded.withLockedValue { $0 } }

  private final class Handler: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart

    private let recorded: NIOLockedValueBox<[HTTPRequestHead]>

    init(_ recorded: NIOLockedValueBox<[HTTPRequestHead]>) { self.recorded = recorded }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      guard case .head(let head) = unwrapInboundIn(data) else { return }
      let isFirst = recorded.withLockedValue { heads in !heads.contains { $0.uri == head.uri } }
      recorded.withLockedValue { $0.append(head) }
      if isFirst, head.uri == "/drop" { return context.close(promise: nil) }
      let status = head.method == .CONNECT ? "403 Forbidden" : "200 OK"
      let answer = ByteBuffer(string: "HTTP/1.1 \(status)\r\nContent-Length: 2\r\n\r\n{}")
      context.writeAndFlush(NIOAny(answer), promise: nil)
    }
  }
}
