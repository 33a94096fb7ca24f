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
final class HistoryEndpoint {
  private let folder: String
  private let loop: any EventLoop
  private var queue: [(asker: HTTPConnection, until: Instant)] = []
  private var running: (asker: HTTPConnection, child: pid_t)?

  init(folder: String, loop: any EventLoop) { (self.folder, self.loop) = (folder, loop) }

  /// Queues a client's request for the lab's timeline up to an instant.
  func sendHistory(_ asker: HTTPConnection, until: Instant) {
    queue.append((asker, until))
    startNextRequest()
  }

  /// Cancels a client's queued or running request.
  func cancel(_ asker: HTTPConnection) {
    queue.removeAll { $0.asker === asker }
    if let running, running.asker === asker { kill(running.child, SIGKILL) }
  }

  /// Cancels all requests. Call it when the lab stops.
  func stop() {
    queue = []
    if let running { cancel(running.asker) }
  }

  private func startNextRequest() {
    while running == nil, !queue.isEmpty {
      let (asker, until) = queue.removeFirst()
      do throws(LabError) { try startReportProcess(for: asker, until: until) } catch {
        asker.sendErrorAndClose(500, error.description)
      }
    }
  }

  private func startReportProcess(for asker: HTTPConnection, until: Instant) throws(LabError) {
    let (reading, writing) = try ChildProcess.makePipe()
    defer { close(writing) }
    let words = ["swarmlab", "report", "--json", "--from", folder, "--reach", String(until.nanoseconds)]
    do throws(LabError) {
      running = (asker, try ChildProcess.start(CurrentProcess.executable, words, files: [nil, writing, STDERR_FILENO]))
    } catch {
      close(reading)
      throw error
    }
    let relay = NIOLoopBound(ChildOutputRelay(to: asker), eventLoop: loop)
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
      asker.sendErrorAndClose(500, "the journal could not be replayed: `swarmlab replay` says why")
    } else {
      asker.endStream()
    }
    startNextRequest()
  }
}

/// Forwards the child process's output to the HTTP client.
private final class ChildOutputRelay: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer
  private let asker: HTTPConnection

  init(to asker: HTTPConnection) { self.asker = asker }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if asker.isWaiting { asker.beginStreaming(.secureResponseHead("application/json")) }
    asker.send(Array(unwrapInboundIn(data).readableBytesView))
  }
}
