import EngineAPI
import EngineTypes
import SimBase
import SimKernel
import SimSockets
import Workloads
import World

/// What a network command has written, and how it has ended.
public struct CommandReport: Sendable {
  /// What it wrote, in order.
  public var output: [(stream: OutputStream, bytes: [UInt8])] = []
  /// The files that it wants to save.
  public var saved: [(path: String, bytes: [UInt8])] = []
  /// Its exit code; nil if it was still running when its time was up.
  public internal(set) var status: Int32?

  public init() {}

  /// All that it wrote on one of its ways out.
  public func text(on stream: OutputStream = .output) -> String {
    String(decoding: output.filter { $0.stream == stream }.flatMap(\.bytes), as: UTF8.self)
  }
}

/// Commands that people run on the machines themselves, and on one beside them.
extension Simulation {
  /// Runs a network command such as `curl` or `ping`, and the world until it has ended, at most to `limit`; then it is
  /// stopped.
  public mutating func run(
    _ words: [String], at origin: Origin, input: [UInt8] = [], by limit: Instant? = nil
  ) -> CommandReport {
    let id = begin(.run(nextRequest(), at: origin, words))
    if !input.isEmpty { write(input, to: id) }
    closeWriting(id)
    return finish(id, by: limit ?? now + Simulation.patience)
  }

  /// Runs such a command while other things go on; `hasEnded` tells when it is done, and `close` forgets it.
  public mutating func start(_ words: [String], at origin: Origin) -> RequestID {
    let id = begin(.run(nextRequest(), at: origin, words))
    closeWriting(id)
    return id
  }

  /// Whether all tasks behind a port of the routing mesh listen, as a node knows them.
  public mutating func isServed(_ port: UInt16, at host: HostID) -> Bool { world.isServed(port, at: host) }

  private mutating func finish(_ id: RequestID, by limit: Instant) -> CommandReport {
    waitForEnd(of: id, by: limit)
    let report = takeReport(of: id)
    close(id)
    return report
  }
}
