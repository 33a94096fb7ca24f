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

/// Tells a page what happened before it was opened.
///
/// Nobody has written that down, but the journal makes it happen again. `swarmlab report --json` does so in a process of its
/// own, one at a time, so that the lab neither waits for it nor keeps its memory.
final class HistoryEndpoint {
  private let folder: String
  private let loop: any EventLoop
  private var line: [(asker: HTTPConnection, until: Instant)] = []
  private var running: (asker: HTTPConnection, child: pid_t)?

  init(folder: String, loop: any EventLoop) { (self.folder, self.loop) = (folder, loop) }

  /// Answers with the history up to an instant.
  func tell(_ asker: HTTPConnection, until: Instant) {
    line.append((asker, until))
    startNext()
  }

  /// Somebody does not want it any more.
  func forget(_ asker: HTTPConnection) {
    line.removeAll { $0.asker === asker }
    if let running, running.asker === asker { kill(running.child, SIGKILL) }
  }

  /// The lab stops.
  func stop() {
    line = []
    if let running { forget(running.asker) }
  }

  private func startNext() {
    while running == nil, !line.isEmpty {
      let (asker, until) = line.removeFirst()
      do throws(LabError) { try start(for: asker, until: until) } catch { asker.refuse(500, error.description) }
    }
  }

  private func start(for asker: HTTPConnection, until: Instant) throws(LabError) {
    let (reading, writing) = try ChildProcess.makePipe()
    defer { close(writing) }
    let words = ["swarmlab", "report", "--json", "--from", folder, "--reach", String(until.nanoseconds)]
    do throws(LabError) {
      running = (asker, try ChildProcess.start(ProcessFacts.executable, words, files: [nil, writing, STDERR_FILENO]))
    } catch {
      close(reading)
      throw error
    }
    let relay = NIOLoopBound(Relay(to: asker), eventLoop: loop)
    NIOPipeBootstrap(group: loop)
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture { try channel.pipeline.syncOperations.addHandler(relay.value) }
      }
      .takingOwnershipOfDescriptor(input: reading).flatMap(\.closeFuture).assumeIsolated()
      .whenComplete { [self] _ in finish() }
  }

  private func finish() {
    guard let (asker, child) = running.take() else { return }
    ChildProcess.end(child)
    if asker.isWaiting {
      asker.refuse(500, "the journal could not be replayed: `swarmlab replay` says why")
    } else {
      asker.end()
    }
    startNext()
  }
}

/// Hands what a child prints on to who has asked for it.
private final class Relay: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer
  private let asker: HTTPConnection

  init(to asker: HTTPConnection) { self.asker = asker }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if asker.isWaiting { asker.begin(.page("application/json")) }
    asker.send(Array(unwrapInboundIn(data).readableBytesView))
  }
}
