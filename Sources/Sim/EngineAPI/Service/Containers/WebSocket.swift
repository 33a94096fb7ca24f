import EngineTypes
import SimSockets

/// The server's side of a web socket: what the client wrote comes out of its frames, and what goes to it is put into them.
///
/// It is open from the handshake until the client's close frame; what the client sends after that is not read.
///
/// Source: RFC 6455; golang.org/x/net `websocket/hybi.go` (one frame for each write, pings answered).
struct WebSocket: Sendable {
  /// What a client's frames come to.
  enum Event: Equatable {
    /// It wrote these bytes.
    case bytes([UInt8])
    /// It wants this back as a pong.
    case ping([UInt8])
    /// It will write no more.
    case closed
  }

  /// The answer's headers to a handshake, or nil where the request is none.
  static func headers(for request: EngineRequest) -> [HTTPHeader]? {
    guard let key = request.header("Sec-WebSocket-Key"), request.header("Sec-WebSocket-Version") == "13",
      request.header("Upgrade")?.lowercased() == "websocket"
    else { return nil }
    let accept = WebSocketReader.accepting(key)
    return [
      HTTPHeader("Upgrade", "websocket"), HTTPHeader("Connection", "Upgrade"),
      HTTPHeader("Sec-WebSocket-Accept", accept),
    ]
  }

  /// Whether what goes to the client is told to be bytes, and not text.
  private let isBinary: Bool
  private var reader = WebSocketReader()

  init(isBinary: Bool) { self.isBinary = isBinary }

  /// Some bytes in a frame.
  func frame(_ bytes: [UInt8]) -> [UInt8] { WebSocketReader.bytes(isBinary ? 0x82 : 0x81, bytes) }

  /// The frame that answers a ping.
  static func pong(_ bytes: [UInt8]) -> [UInt8] { WebSocketReader.bytes(0x8A, bytes) }

  /// The frame that ends the socket: all went well.
  static let close = WebSocketReader.bytes(0x88, [0x03, 0xE8])

  /// Takes in what the client sent, and gives out what that comes to.
  mutating func take(_ bytes: [UInt8]) -> [Event] {
    guard let frames = reader.take(bytes) else { return [.closed] }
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
