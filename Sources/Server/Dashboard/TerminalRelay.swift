import EngineAPI
import EngineTypes
import HTTPServer
import NIOCore
import NIOPosix
import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Joins a page's web socket with the process that runs its terminals, `swarmlab desk`.
///
/// The process starts when the page first says something or the lab has a book to show, and ends with the
/// connection. If the server dies, its input ends, and so does it.
final class TerminalRelay: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  let page: HTTPConnection
  private let loop: any EventLoop
  private var socket = WebSocket(isBinary: true)
  private var child: (id: pid_t, pipes: EventLoopFuture<any Channel>)?
  private(set) var isClosed = false

  /// Answers a page's handshake; nil, after a refusal, where the request is none.
  init?(_ request: EngineRequest, from page: HTTPConnection, bookPath: String, loop: any EventLoop) {
    guard let headers = WebSocket.headers(for: request) else {
      page.refuse(400, "the desk is a web socket, for the dashboard's terminals")
      return nil
    }
    (self.page, self.loop) = (page, loop)
    page.begin(EngineResponse(status: 101, headers: headers))
    awaitBook(at: bookPath)
  }

  /// Takes what the page has sent.
  func receive(_ bytes: [UInt8]) {
    for event in socket.take(bytes) {
      switch event {
      case .bytes(let bytes):
        start()
        child?.pipes.whenSuccess { $0.writeAndFlush(ByteBuffer(bytes: bytes), promise: nil) }
      case .ping(let bytes): page.send(WebSocket.pong(bytes))
      case .closed: close()
      }
    }
  }

  /// Ends the process and the connection.
  func close() {
    if isClosed { return }
    isClosed = true
    if let child = child.take() { ChildProcess.end(child.id) }
    page.send(WebSocket.close)
    page.end()
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    page.send(socket.frame(Array(unwrapInboundIn(data).readableBytesView)))
  }

  private func awaitBook(at path: String) {
    if Files.exists(path) { start() }
    if child == nil, !isClosed { loop.assumeIsolated().scheduleTask(in: .seconds(1)) { self.awaitBook(at: path) } }
  }

  private func start() {
    if child != nil || isClosed { return }
    var unclaimed: [Int32] = []
    defer { unclaimed.forEach(closeFile) }
    do throws(LabError) {
      let input = try ChildProcess.makePipe()
      unclaimed += [input.reading, input.writing]
      let output = try ChildProcess.makePipe()
      unclaimed += [output.reading, output.writing]
      let id = try ChildProcess.start(
        ProcessFacts.executable, ["swarmlab", "desk"], files: [input.reading, output.writing, STDERR_FILENO])
      unclaimed = [input.reading, output.writing]
      let relay = NIOLoopBound(self, eventLoop: loop)
      let pipes = NIOPipeBootstrap(group: loop)
        .channelInitializer { channel in
          channel.eventLoop.makeCompletedFuture { try channel.pipeline.syncOperations.addHandler(relay.value) }
        }
        .takingOwnershipOfDescriptors(input: output.reading, output: input.writing)
      child = (id, pipes)
      pipes.flatMap(\.closeFuture).whenComplete { _ in relay.value.close() }
    } catch {
      ProcessFacts.log("a page's terminals could not be started: \(error)")
      close()
    }
  }
}

private func closeFile(_ file: Int32) { close(file) }
