import Engine
import EngineTypes
import Shell

/// An external input to the simulation, as the server journals it.
///
/// A fault is stored as its command line, so that new kinds of fault need no new journal format.
package enum JournalInput: Sendable, Equatable {
  /// A complete request to a node's engine.
  case request(RequestID, node: Int, EngineRequest)
  /// Bytes from the client of a hijacked connection.
  case bytes(RequestID, [UInt8])
  /// The client will write no more.
  case closeWriting(RequestID)
  /// The client has disconnected.
  case hangUp(RequestID)
  /// A fault, as its command line: `kill node1`.
  case fault([String])
  /// An external client connects to a node's port. The inputs `bytes`, `closeWriting` and `hangUp` then refer to this
  /// connection by its ID.
  case connect(RequestID, NodePortEndpoint)
  /// Runs a network command on a node or, if `node` is nil, on an outside machine.
  case run(RequestID, node: Int?, [String])
  /// An event from the real engine that runs a node's containers.
  case real(node: Int, RealDockerEngineEvent)
  /// A change to a node's files, made by a command in a lab file or in a dashboard terminal.
  case files(node: Int, FileTreeChanges)

  /// Whether the input may change the lab's persistent state.
  var isChange: Bool {
    switch self {
    case .request(_, _, let request): request.method != "GET" && request.method != "HEAD"
    case .fault, .files: true
    case .bytes, .closeWriting, .hangUp, .connect, .run, .real: false
    }
  }

  /// The ID of the request that this input starts, or nil if it starts none.
  var openedRequest: RequestID? {
    switch self {
    case .request(let id, _, _), .connect(let id, _), .run(let id, _, _): id
    case .bytes, .closeWriting, .hangUp, .fault, .real, .files: nil
    }
  }
}

/// Identifies a port on a simulated node that a client outside the lab can connect to.
package struct NodePortEndpoint: Sendable, Hashable {
  /// The node's index.
  package var node = 0
  package var number: UInt16 = 0
  package var isUDP = false
  /// Whether the port is bound only to the node's 127.0.0.1, so that connections must come from that node.
  package var isLoopbackOnly = false

  package init() {}

  package init(node: Int, number: UInt16, isUDP: Bool = false, isWithin: Bool = false) {
    self.node = node
    self.number = number
    self.isUDP = isUDP
    self.isLoopbackOnly = isWithin
  }
}
