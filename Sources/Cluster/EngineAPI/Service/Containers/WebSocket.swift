import EngineTypes
import SimSockets

/// The server side of a WebSocket: decodes the client's frames and encodes frames for the client.
///
/// The socket is open from the handshake until the client's close frame; later data is ignored.
///
/// Source: RFC 6455; golang.org/x/net `websocket/hybi.go` (one frame for each write, pings answered).
struct WebSocket: Sendable {
  /// A decoded WebSocket frame from the client: data, a ping or a close.
  enum Event: Equatable {
    /// The client sent data.
    case bytes([UInt8])
    /// The client sent a ping, whose payload must be returned in a pong.
    case ping([UInt8])
    /// The client closed the socket.
    case closed
  }

  /// Returns the headers of the handshake response; nil if the request is not a WebSocket handshake.
  static func handshakeHeaders(for request: EngineRequest) -> [HTTPHeader]? {
    guard let key = request.header("Sec-WebSocket-Key"), request.header("Sec-WebSocket-Version") == "13",
      request.header("Upgrade")?.lowercased() == "websocket"
    else { return nil }
    let accept = WebSocketReader.secWebSocketAcceptHeader(forKey: key)
    return [
      HTTPHeader("Upgrade", "websocket"), HTTPHeader("Connection", "Upgrade"),
      HTTPHeader("Sec-WebSocket-Accept", accept),
    ]
  }

  /// Whether outgoing frames are binary frames, not text frames.
  private let isBinary: Bool
  private var reader = WebSocketReader()

  init(isBinary: Bool) { self.isBinary = isBinary }

  /// Encodes bytes as a data frame.
  func encodeDataFrame(_ bytes: [UInt8]) -> [UInt8] {
    WebSocketReader.encodeFrame(firstByte: isBinary ? 0x82 : 0x81, payload: bytes)
  }

  /// Encodes the pong frame that answers a ping.
  static func encodePongFrame(_ bytes: [UInt8]) -> [UInt8] {
    WebSocketReader.encodeFrame(firstByte: 0x8A, payload: bytes)
  }

  /// The close frame, with status 1000 (normal closure).
  static let close = WebSocketReader.encodeFrame(firstByte: 0x88, payload: [0x03, 0xE8])

  /// Decodes bytes received from the client into events.
  mutating func decodeEvents(_ bytes: [UInt8]) -> [Event] {
    guard let frames = reader.parse(bytes) else { return [.closed] }
    return frames.compactMap { frame in
      switch frame.kind {
      case 0...2: .bytes(frame.payload)
      case 9: .ping(frame.payload)
      case 10: nil
      default: .closed
      }
    }
  }
}
