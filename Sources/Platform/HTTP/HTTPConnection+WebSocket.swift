import EngineTypes
import NIOCore
import NIOHTTP1
import NIOWebSocket

extension HTTPConnection {
  /// Completes a WebSocket handshake and passes frames to `handler`. Rejects any other request with `message`.
  package func upgradeToWebSocket(handler: some ChannelInboundHandler, rejectionMessage message: String) {
    guard let channel = context?.channel else { return }
    let upgrader = NIOWebSocketServerUpgrader(
      shouldUpgrade: { channel, _ in channel.eventLoop.makeSucceededFuture([:]) },
      upgradePipelineHandler: { channel, _ in channel.eventLoop.makeSucceededVoidFuture() })
    upgrader.buildUpgradeResponse(channel: channel, upgradeRequest: head, initialResponseHeaders: [:]).assumeIsolated()
      .flatMapThrowing { [self] headers in
        let decoder = ByteToMessageHandler(WebSocketFrameDecoder(maxFrameSize: 16 << 20))
        try channel.pipeline.syncOperations.addHandlers(
          [WebSocketFrameEncoder(), decoder, WebSocketProtocolErrorHandler(), handler], position: .after(self))
        beginStreaming(EngineResponse(status: 101, headers: headers.map { HTTPHeader($0.name, $0.value) }))
      }
      .whenFailure { [self] _ in sendErrorAndClose(status: 400, message: message) }
  }
}
