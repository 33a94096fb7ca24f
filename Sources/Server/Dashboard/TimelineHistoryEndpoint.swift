import EngineTypes
import HTTP
import NIOCore
import NIOPosix
import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Serves the timeline from before the dashboard was opened.
///
/// The timeline is not stored, so `swarmlab report --json` reconstructs it from the journal. That runs in a child
/// process, one at a time, so that the server neither blocks nor holds the memory.
final class TimelineHistoryEndpoint {
  private let folder: String
  private let loop: any EventLoop
  private var queue: [(asker: HTTPConnection, options: [String])] = []
  private var running: (asker: HTTPConnection, child: pid_t)?

  init(folder: String, loop: any EventLoop) { (self.folder, self.loop) = (folder, loop) }

  /// Queues a client's request for the lab's timeline up to an instant.
  func sendHistory(to client: HTTPConnection, until: Instant, includingProtocol: Bool = false) {
    queue.append((client, ["--reach", String(until.nanoseconds)] + (includingProtocol ? ["--protocol"] : [])))
    startNextHistoryRequest()
  }

  /// Cancels a client's queued or running request.
  func cancelRequest(of client: HTTPConnection) {
    queue.removeAll { $0.asker === client }
    if let running, running.asker === client { kill(running.child, SIGKILL) }
  }

  /// Cancels all requests. Call it when the lab stops.
  func stop() {
    queue = []
    if let running { cancelRequest(of: running.asker) }
  }

  private func startNextHistoryRequest() {
    while running == nil, !queue.isEmpty {
      let (asker, options) = queue.removeFirst()
      do throws(LabError) { try startReportProcess(for: asker, options: options) } catch {
        asker.sendErrorAndClose(status: 500, message: error.description)
      }
    }
  }

  private func startReportProcess(for client: HTTPConnection, options: [String]) throws(LabError) {
    let (reading, writing) = try ChildProcess.makePipe()
    defer { close(writing) }
    let arguments = ["swarmlab", "report", "--json", "--from", folder] + options
    do throws(LabError) {
      running = (
        client,
        try ChildProcess.spawn(
          CurrentProcess.executable, commandLine: arguments, fileDescriptors: [nil, writing, STDERR_FILENO])
      )
    } catch {
      close(reading)
      throw error
    }
    let relay = NIOLoopBound(ChildProcessOutputRelay(to: client), eventLoop: loop)
    NIOPipeBootstrap(group: loop)
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture { try channel.pipeline.syncOperations.addHandler(relay.value) }
      }
      .takingOwnershipOfDescriptor(input: reading).flatMap(\.closeFuture).assumeIsolated()
      .whenComplete { [self] _ in finishRunningRequest() }
  }

  private func finishRunningRequest() {
    guard let (asker, child) = running.take() else { return }
    ChildProcess.killAndReap(child)
    if asker.isWaiting {
      asker.sendErrorAndClose(status: 500, message: "the journal could not be replayed: `swarmlab replay` says why")
    } else {
      asker.endStream()
    }
    startNextHistoryRequest()
  }
}

/// Forwards the child process's output to the HTTP client.
private final class ChildProcessOutputRelay: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer
  private let asker: HTTPConnection

  init(to asker: HTTPConnection) { self.asker = asker }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if asker.isWaiting { asker.beginStreaming(.secureResponseHead(contentType: "application/json")) }
    asker.sendChunk(Array(unwrapInboundIn(data).readableBytesView))
  }
}
