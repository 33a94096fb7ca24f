import EngineTypes
import SimBase
import SwarmNode
import Workloads

/// One piece of the output that an engine sends from the simulation to a client, such as response headers or a chunk of
/// the body.
public enum EngineResponsePart: Sendable {
  /// A complete response.
  case answer(RequestID, EngineResponse, DatePlaceholderBuffer)
  /// The status and headers of a streaming response.
  case head(RequestID, EngineResponse)
  /// More of the body of a streaming response.
  case bytes(RequestID, DatePlaceholderBuffer)
  /// The end of a streaming response.
  case end(RequestID)
  /// The connection was lost: the node has crashed or does not exist.
  case closed(RequestID)
  /// Output of a command that runs directly on a machine.
  case wrote(RequestID, OutputStream, [UInt8])
  /// A file downloaded by a command such as `wget` on a simulated machine. The caller saves the bytes at `path`.
  case saved(RequestID, path: String, [UInt8])
  /// A command that ran directly on a simulated machine has exited with this code.
  case exited(RequestID, Int32)

  /// The request that this output belongs to.
  public var request: RequestID {
    switch self {
    case .answer(let id, _, _), .head(let id, _), .bytes(let id, _), .end(let id), .closed(let id),
      .wrote(let id, _, _), .saved(let id, _, _), .exited(let id, _):
      id
    }
  }

  /// Whether this is the last output for its request.
  public var isLast: Bool {
    switch self {
    case .answer, .end, .closed, .exited: true
    case .head, .bytes, .wrote, .saved: false
    }
  }

  /// Adds this response part to the hash of the simulation's trace. Dates are hashed as simulated times, not as
  /// calendar dates.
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
