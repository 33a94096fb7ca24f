import Engine
import EngineTypes
import Shell

/// What may change a world from outside, as the server journals it: a fault is still its words, so that the journal's form
/// does not grow with the faults there are.
package enum JournalInput: Sendable, Equatable {
  /// A whole request to a node's engine.
  case request(RequestID, node: Int, EngineRequest)
  /// Bytes from the client of a hijacked connection.
  case bytes(RequestID, [UInt8])
  /// The client will write no more.
  case closeWriting(RequestID)
  /// The client is gone.
  case hangUp(RequestID)
  /// A fault, as its command line: `kill node1`.
  case fault([String])
  /// Somebody outside connects to a port of a node; `bytes`, `closeWriting` and `hangUp` go on with it.
  case connect(RequestID, LabPort)
  /// Somebody runs a network command on a node, or with nil on a machine beside them.
  case run(RequestID, node: Int?, [String])
  /// What has happened at the real engine that runs containers for a node.
  case real(node: Int, RealReport)
  /// A prompt has changed a node's files.
  case files(node: Int, FileChanges)

  /// Whether it asks for a change.
  var isChange: Bool {
    switch self {
    case .request(_, _, let request): request.method != "GET" && request.method != "HEAD"
    case .fault, .files: true
    case .bytes, .closeWriting, .hangUp, .connect, .run, .real: false
    }
  }

  /// The request that it begins with; nil for one that goes on, and for a fault.
  var opened: RequestID? {
    switch self {
    case .request(let id, _, _), .connect(let id, _), .run(let id, _, _): id
    case .bytes, .closeWriting, .hangUp, .fault, .real, .files: nil
    }
  }
}

/// A port of a node, as somebody outside the lab means it.
package struct LabPort: Sendable, Hashable {
  /// The node.
  package var node = 0
  /// The port's number.
  package var number: UInt16 = 0
  /// Whether it takes datagrams instead of connections.
  package var isUDP = false
  /// Whether it is open on the node's own 127.0.0.1 alone, so that one has to ask there.
  package var isWithin = false

  package init() {}

  package init(node: Int, number: UInt16, isUDP: Bool = false, isWithin: Bool = false) {
    (self.node, self.number, self.isUDP, self.isWithin) = (node, number, isUDP, isWithin)
  }
}
