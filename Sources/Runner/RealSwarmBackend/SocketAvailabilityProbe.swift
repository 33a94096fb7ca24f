import Experiment
import NIOConcurrencyHelpers
import NIOCore
import NIOHTTP1
import NIOPosix
import SimBase

/// Sends real requests from this machine to a node's port, each on a connection of its own.
final class SocketAvailabilityProbe: RunningProbe {
  private let losses: NIOLockedValueBox<[(number: Int, outcome: ProbeFailure)]>
  private let task: RepeatedTask

  init(_ probe: AvailabilityProbe, address: String) {
    let loop = MultiThreadedEventLoopGroup.singleton.next()
    let sent = NIOLockedValueBox(0)
    let losses = NIOLockedValueBox<[(number: Int, outcome: ProbeFailure)]>([])
    let began = NIODeadline.now()
    self.losses = losses
    // A repeated task drifts, so each run sends all requests that are due by the clock.
    task = loop.scheduleRepeatedTask(initialDelay: .zero, delay: .milliseconds(5)) { _ in
      let due = Int((NIODeadline.now() - began).nanoseconds / probe.interval.nanoseconds) + 1
      for number in sent.withLockedValue({ exchange(&$0, with: due) })..<due {
        Self.sendRequest(probe, to: address, on: loop).whenSuccess { outcome in
          if let outcome { losses.withLockedValue { $0.append((number, outcome)) } }
        }
      }
    }
  }

  func takeLostRequests() -> [(number: Int, outcome: ProbeFailure)] {
    losses.withLockedValue { exchange(&$0, with: []) }
  }

  func stop() { task.cancel() }

  /// Sends one probe request. The future holds the kind of failure, or nil if the request succeeded.
  private static func sendRequest(_ probe: AvailabilityProbe, to address: String, on loop: any EventLoop)
    -> EventLoopFuture<ProbeFailure?>
  {
    let outcome = loop.makePromise(of: ProbeFailure?.self)
    let timeout = TimeAmount.nanoseconds(probe.timeout.nanoseconds)
    loop.scheduleTask(in: timeout) { outcome.succeed(.timedOut) }
    let bootstrap = ClientBootstrap(group: loop).connectTimeout(timeout).channelInitializer { channel in
      channel.eventLoop.makeCompletedFuture {
        try channel.pipeline.syncOperations.addHTTPClientHandlers()
        try channel.pipeline.syncOperations.addHandler(
          HTTPStatusHandler(outcome: outcome, lowestLostStatus: probe.needsSuccess ? 300 : 500))
      }
    }
    bootstrap.connect(host: address, port: Int(probe.port)).whenComplete { result in
      guard case .success(let channel) = result else { return outcome.succeed(.noConnection) }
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

private final class HTTPStatusHandler: ChannelInboundHandler {
  typealias InboundIn = HTTPClientResponsePart

  private let outcome: EventLoopPromise<ProbeFailure?>
  private let lowestLostStatus: UInt

  init(outcome: EventLoopPromise<ProbeFailure?>, lowestLostStatus: UInt) {
    self.outcome = outcome
    self.lowestLostStatus = lowestLostStatus
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard case .head(let head) = unwrapInboundIn(data) else { return }
    guard head.status.code >= lowestLostStatus else { return outcome.succeed(nil) }
    outcome.succeed(.response(status: Int(head.status.code), phrase: head.status.reasonPhrase))
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { outcome.succeed(.notHTTP) }
  func channelInactive(context: ChannelHandlerContext) { outcome.succeed(.cutOff) }
}
