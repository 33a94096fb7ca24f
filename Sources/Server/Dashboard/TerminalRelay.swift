import NIOCore
import NIOPosix
import NIOWebSocket
import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Connects a dashboard page's WebSocket to the process that runs its terminals, `swarmlab desk`.
///
/// The process starts at the page's first message, or as soon as the lab has a lesson, and ends with the connection.
/// If the server dies, the process sees end of input and exits.
final class TerminalRelay: ChannelInboundHandler {
  typealias InboundIn = WebSocketFrame

  private let loop: any EventLoop
  private let lessonPath: String
  private var page: (any Channel)?
  private var child: (id: pid_t, pipes: EventLoopFuture<any Channel>)?
  private var unansweredPings: Int = 0
  private(set) var isClosed: Bool = false

  init(lessonPath: String, loop: any EventLoop) { (self.lessonPath, self.loop) = (lessonPath, loop) }

  func handlerAdded(context: ChannelHandlerContext) {
    page = context.channel
    startWhenLessonExists(at: lessonPath)
    scheduleKeepAlivePing()
  }

  private func scheduleKeepAlivePing() {
    loop.assumeIsolated().scheduleTask(in: DashboardEventStream.keepAliveInterval) { [weak self] in
      guard let self, !isClosed else { return }
      // A page that has lost its network never closes the connection, and its process would leak.
      if unansweredPings == 2 { return close() }
      unansweredPings += 1
      sendFrame(opcode: .ping, data: ByteBuffer())
      scheduleKeepAlivePing()
    }
  }

  func handlerRemoved(context: ChannelHandlerContext) { close() }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let frame = unwrapInboundIn(data)
    switch frame.opcode {
    case .text, .binary, .continuation:
      startTerminalProcess()
      child?.pipes.whenSuccess { $0.writeAndFlush(frame.unmaskedData, promise: nil) }
    case .ping: sendFrame(opcode: .pong, data: frame.unmaskedData)
    case .pong: unansweredPings = 0
    default: close()
    }
  }

  /// Kills the terminal process and closes the WebSocket.
  func close() {
    if isClosed { return }
    isClosed = true
    if let child = child.take() { ChildProcess.killAndReap(child.id) }
    var reason = ByteBuffer()
    reason.write(webSocketErrorCode: .normalClosure)
    sendFrame(opcode: .connectionClose, data: reason)
    page.take()?.close(promise: nil)
  }

  fileprivate func sendFrame(opcode: WebSocketOpcode, data: ByteBuffer) {
    page?.writeAndFlush(WebSocketFrame(fin: true, opcode: opcode, data: data), promise: nil)
  }

  private func startWhenLessonExists(at path: String) {
    if Files.exists(path) { startTerminalProcess() }
    if child == nil, !isClosed {
      loop.assumeIsolated().scheduleTask(in: .seconds(1)) { self.startWhenLessonExists(at: path) }
    }
  }

  private func startTerminalProcess() {
    if child != nil || isClosed { return }
    var unclaimed: [Int32] = []
    defer { unclaimed.forEach(closeFile) }
    do throws(LabError) {
      let input = try ChildProcess.makePipe()
      unclaimed += [input.reading, input.writing]
      let output = try ChildProcess.makePipe()
      unclaimed += [output.reading, output.writing]
      let id = try ChildProcess.spawn(
        CurrentProcess.executable, commandLine: ["swarmlab", "desk"],
        fileDescriptors: [input.reading, output.writing, STDERR_FILENO])
      unclaimed = [input.reading, output.writing]
      let relay = NIOLoopBound(self, eventLoop: loop)
      let pipes = NIOPipeBootstrap(group: loop)
        .channelInitializer { channel in
          channel.eventLoop.makeCompletedFuture {
            try channel.pipeline.syncOperations.addHandler(TerminalOutputForwarder(to: relay.value))
          }
        }
        .takingOwnershipOfDescriptors(input: output.reading, output: input.writing)
      child = (id, pipes)
      pipes.flatMap(\.closeFuture).whenComplete { _ in relay.value.close() }
    } catch {
      CurrentProcess.log("a page's terminals could not be started: \(error)")
      close()
    }
  }
}

/// Forwards the terminal process's output to the browser's WebSocket.
private final class TerminalOutputForwarder: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  private let relay: TerminalRelay

  init(to relay: TerminalRelay) { self.relay = relay }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    relay.sendFrame(opcode: .binary, data: unwrapInboundIn(data))
  }
}

private func closeFile(_ file: Int32) { close(file) }
