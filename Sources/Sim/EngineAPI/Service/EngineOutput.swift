import EngineTypes
import SimBase
import SwarmNode
import Workloads

/// What an engine answers to a request, on its way out of the world.
public enum EngineOutput: Sendable {
  /// A whole answer.
  case answer(RequestID, EngineResponse, DatedBytes)
  /// The head of an answer that streams.
  case head(RequestID, EngineResponse)
  /// More of an answer that streams.
  case bytes(RequestID, DatedBytes)
  /// The end of an answer that streams.
  case end(RequestID)
  /// The connection is gone: the node has died, or was not there at all.
  case closed(RequestID)
  /// Something that a command on a machine itself has written.
  case wrote(RequestID, OutputStream, [UInt8])
  /// A file that such a command wants to save, as `wget` does.
  case saved(RequestID, path: String, [UInt8])
  /// The end of such a command.
  case exited(RequestID, Int32)

  /// Whose it is.
  public var request: RequestID {
    switch self {
    case .answer(let id, _, _), .head(let id, _), .bytes(let id, _), .end(let id), .closed(let id),
      .wrote(let id, _, _), .saved(let id, _, _), .exited(let id, _):
      id
    }
  }

  /// Whether nothing more comes.
  public var isLast: Bool {
    switch self {
    case .answer, .end, .closed, .exited: true
    case .head, .bytes, .wrote, .saved: false
    }
  }

  /// Mixes it into a history's hash, dates as instants.
  public func mix(into hasher: inout TraceHasher) {
    hasher.mix(request.number)
    switch self {
    case .answer(_, let head, let body):
      hasher.mix(UInt64(head.status))
      body.mix(into: &hasher)
    case .head(_, let head): hasher.mix(UInt64(head.status) | 1 << 32)
    case .bytes(_, let body): body.mix(into: &hasher)
    case .end: hasher.mix(2 << 32)
    case .closed: hasher.mix(3 << 32)
    case .wrote(_, let stream, let bytes):
      hasher.mix(UInt64(stream.rawValue) | 4 << 32)
      hasher.mix(bytes)
    case .saved: break
    case .exited(_, let code): hasher.mix(UInt64(UInt32(bitPattern: code)) | 5 << 32)
    }
  }
}
