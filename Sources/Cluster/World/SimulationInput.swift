import Engine
import EngineTypes
import Shell
import SimBase
import SimKernel
import SimSockets
import SwarmNode

/// An external input to the simulation, such as an API request or a fault. The lab server writes each input to its
/// journal before the simulation accepts it.
public enum SimulationInput: Sendable {
  /// A request to a node's Engine API.
  case request(RequestID, node: HostID, EngineRequest)
  /// Bytes that a client sends on a hijacked connection.
  case bytes(RequestID, [UInt8])
  /// A client has closed the writing half of its connection.
  case closeWriting(RequestID)
  /// A client has disconnected.
  case hangUp(RequestID)
  /// A client opens a bidirectional connection from an origin to an address in the lab.
  case connect(RequestID, from: TrafficOrigin, to: SocketAddress, over: TransportProtocol = .tcp)
  /// A user runs a network command, such as `curl` or `ping`, directly on a machine.
  case run(RequestID, at: TrafficOrigin, [String])
  /// Applies a fault or a remedy. If a duration is given, the fault is healed automatically after that time.
  case fault(Fault, for: Duration? = nil, selectors: [String] = [])
  /// A lifecycle event of a node that runs as a `dockerd` on the user's machine.
  case daemon(HostID, DaemonEvent)
  /// A report from the real engine that runs containers for a node.
  case real(HostID, RealDockerEngineEvent)
  /// A shell command in a lab file or in the dashboard has changed a node's files.
  case files(HostID, FileTreeChanges)

  /// The node that this input is addressed to. Nil unless the input is a new API request or an event from a real Docker
  /// engine.
  var host: HostID? {
    switch self {
    case .request(_, let node, _): node
    case .real(let node, let report): report.isForWholeLab ? nil : node
    case .bytes, .closeWriting, .hangUp, .connect, .run, .fault, .daemon, .files: nil
    }
  }
  /// The ID of the request that this input opens; nil if it opens none.
  public var openedRequest: RequestID? {
    switch self {
    case .request(let id, _, _), .connect(let id, _, _, _), .run(let id, _, _): id
    case .bytes, .closeWriting, .hangUp, .fault, .daemon, .real, .files: nil
    }
  }
  /// The ID of the open request that this input continues; nil if it continues none.
  var request: RequestID? {
    switch self {
    case .bytes(let id, _), .closeWriting(let id), .hangUp(let id): id
    case .request, .connect, .run, .fault, .daemon, .real, .files: nil
    }
  }
}
