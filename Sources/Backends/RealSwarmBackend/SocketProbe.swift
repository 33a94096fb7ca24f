import Experiment
import NIOConcurrencyHelpers
import NIOCore
import NIOHTTP1
import NIOPosix
import SimBase

/// Sends real requests from this machine to a node's port, each on a connection of its own.
final class SocketProbe: RunningProbe {
  private let losses: NIOLockedValueBox<[(number: Int, reason: String)]>
  private let task: RepeatedTask

  init(_ probe: Probe, address: String) {
    let (loop, sent) = (MultiThreadedEventLoopGroup.singleton.next(), NIOLockedValueBox(0))
    let losses = NIOLockedValueBox<[(number: Int, reason: String)]>([])
    let began = NIODeadline.now()
    self.losses = losses
    // A repeated task drifts, so each run sends all requests that are due by the clock.
    task = loop.scheduleRepeatedTask(initialDelay: .zero, delay: .milliseconds(5)) { _ in
      let due = Int((NIODeadline.now() - began).nanoseconds / probe.interval.nanoseconds) + 1
      for number in sent.withLockedValue({ exchange(&$0, with: due) })..<due {
        Self.send(probe, to: address, on: loop).whenSuccess { reason in
          if let reason { losses.withLockedValue { $0.append((number, reason)) } }
        }
      }
    }
  }

  func takeLosses() -> [(number: Int, reason: String)] { losses.withLockedValue { exchange(&$0, with: []) } }

  func stop() { task.cancel() }

  /// Ends with the reason why the request was lost, or with nil.
  private static func send(_ probe: Probe, to address: String, on loop: any EventLoop) -> EventLoopFuture<String?> {
    let (outcome, timeout) = (loop.makePromise(of: String?.self), TimeAmount.nanoseconds(probe.timeout.nanoseconds))
    loop.scheduleTask(in: timeout) { outcome.succeed("timed out") }
    let bootstrap = ClientBootstrap(group: loop).connectTimeout(timeout).channelInitializer { channel in
      channel.eventLoop.makeCompletedFuture {
        try channel.pipeline.syncOperations.addHTTPClientHandlers()
        try channel.pipeline.syncOperations.addHandler(
          StatusReader(outcome: outcome, leastLost: probe.needsSuccess ? 300 : 500))
      }
    }
    bootstrap.connect(host: address, port: Int(probe.port)).whenComplete { result in
      guard case .success(let channel) = result else { return outcome.succeed("no connection") }
      outcome.futureResult.whenComplete { _ in channel.close(promise: nil) }
      if probe.onlyConnects == true { return outcome.succeed(nil) }
      let headers: HTTPHeaders = ["Host": probe.hostHeader ?? "\(address):\(probe.port)", "Connection": "close"]
      let head = HTTPRequestHead(version: .http1_1, method: .GET, uri: probe.path, headers: headers)
      channel.write(HTTPClientRequestPart.head(head), promise: nil)
      channel.writeAndFlush(HTTPClientRequestPart.end(nil), promise: nil)
    }
    return outcome.futureResult
  }
}

private final class StatusReader: ChannelInboundHandler {
  typealias InboundIn = HTTPClientResponsePart

  private let outcome: EventLoopPromise<String?>
  private let leastLost: UInt

  init(outcome: EventLoopPromise<String?>, leastLost: UInt) { (self.outcome, self.leastLost) = (outcome, leastLost) }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard case .head(let head) = unwrapInboundIn(data) else { return }
    outcome.succeed(head.status.code >= leastLost ? "\(head.status.code) \(head.status.reasonPhrase)" : nil)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { outcome.succeed("no HTTP") }
  func channelInactive(context: ChannelHandlerContext) { outcome.succeed("cut off") }
}
