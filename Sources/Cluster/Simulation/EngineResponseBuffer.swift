import EngineAPI
import EngineTypes
import SimBase

/// The parts of an Engine API response that have been received so far.
public struct EngineResponseBuffer: Sendable {
  public internal(set) var head: EngineResponse?
  public internal(set) var body: [UInt8] = []
  public internal(set) var isEnded = false
  /// Whether the connection broke before the response was complete.
  public internal(set) var wasCut = false
  /// The output and exit code, if the request ran a command.
  public var report = NetworkCommandResult()

  mutating func append(_ output: EngineResponsePart) {
    switch output {
    case .answer(_, let response, let bytes):
      head = response
      appendBody(bytes)
      isEnded = true
    case .head(_, let response): head = response
    case .bytes(_, let bytes): appendBody(bytes)
    case .end: isEnded = true
    case .wrote(_, let stream, let bytes): report.output.append((stream, bytes))
    case .saved(_, let path, let bytes): report.saved.append((path, bytes))
    case .exited(_, let code):
      report.status = code
      isEnded = true
    case .closed:
      isEnded = true
      wasCut = true
    }
  }

  private mutating func appendBody(_ bytes: DatePlaceholderBuffer) {
    let rendered = bytes.bytesWithFormattedDates(using: .fixed)
    if body.isEmpty { body = rendered } else { body += rendered }
  }

  public mutating func takeBody() -> [UInt8] {
    defer { body = [] }
    return body
  }
}
