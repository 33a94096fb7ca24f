import Engine
import EngineTypes
import Shell
import SimBase
import SimKernel
import SimSockets
import SwarmNode

/// Everything that may change the world from outside. A door writes it to the journal before the world accepts it.
public enum Input: Sendable {
  /// A request at a node's API.
  case request(RequestID, node: HostID, EngineRequest)
  /// Bytes that a client sends on a hijacked connection.
  case bytes(RequestID, [UInt8])
  /// A client will send nothing more.
  case closeWriting(RequestID)
  /// A client has gone.
  case hangUp(RequestID)
  /// Somebody connects to an address of the lab from where he stands; bytes go both ways from then on.
  case connect(RequestID, from: Origin, to: SocketAddress, over: Transport = .tcp)
  /// Somebody runs a network command on a machine itself: `curl`, `ping`.
  case run(RequestID, at: Origin, [String])
  /// Something breaks, or is mended; what lasts is mended by itself after the time that is given.
  case fault(Fault, for: Duration? = nil, selectors: [String] = [])
  /// Something becomes of a node that is a `dockerd` of the user's machine.
  case daemon(HostID, DaemonEvent)
  /// Something has happened at the real engine that runs containers for a node.
  case real(HostID, RealReport)
  /// A prompt of a lab file or of the page has changed a node's files.
  case files(HostID, FileChanges)

  /// The node that a new request or a report is for.
  var host: HostID? {
    switch self {
    case .request(_, let node, _), .real(let node, _): node
    case .bytes, .closeWriting, .hangUp, .connect, .run, .fault, .daemon, .files: nil
    }
  }
  /// The request that it begins with; nil for one that goes on, and for a fault.
  public var opened: RequestID? {
    switch self {
    case .request(let id, _, _), .connect(let id, _, _, _), .run(let id, _, _): id
    case .bytes, .closeWriting, .hangUp, .fault, .daemon, .real, .files: nil
    }
  }
  /// The request that it goes on with.
  var request: RequestID? {
    switch self {
    case .bytes(let id, _), .closeWriting(let id), .hangUp(let id): id
    case .request, .connect, .run, .fault, .daemon, .real, .files: nil
    }
  }
}
