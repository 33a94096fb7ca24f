import EngineTypes
import NIOCore
import NIOHTTP2
import SimBase
import SwiftProtobuf

/// A gRPC call, ours or the peer's: messages both ways, and at last a status.
///
/// Source: grpc/grpc `doc/PROTOCOL-HTTP2.md`.
final class GRPCCall {
  let stream: HTTP2StreamID
  /// What it was begun with.
  let headers: [HTTPHeader]
  /// The caller will send no more.
  var heardAll: () -> Void = {}
  var ended: (GRPCError?) -> Void = { _ in }

  private weak var connection: GRPCConnection?
  private var decode: ([UInt8]) throws -> Void = { _ in }
  private var unread: ByteBuffer = ByteBuffer()

  private static let messageLimit: Int = 16 << 20
  /// swift-nio-http2 sends headers in one frame, and peers take 16 KiB.
  static let headerLimit: Int = 15_000

  init(on connection: GRPCConnection, stream: HTTP2StreamID, headers: [HTTPHeader]) {
    (self.connection, self.stream, self.headers) = (connection, stream, headers)
  }

  /// `/moby.buildkit.v1.Control/Solve`.
  var method: String { headers.value(of: ":path") ?? "" }

  /// Sets who gets the messages that arrive.
  func on<Request: Message>(_ type: Request.Type, _ handle: @escaping (Request) -> Void) {
    decode = { handle(try Request(serializedBytes: $0)) }
  }

  func send(_ message: some Message) {
    var frame = ByteBuffer(integer: UInt8(0))
    let bytes = message.bytes
    frame.writeInteger(UInt32(bytes.count))
    frame.writeBytes(bytes)
    connection?.send(.data(.init(data: .byteBuffer(frame))), on: stream)
  }

  func finish(with message: some Message) {
    send(message)
    finish()
  }

  func finish(_ error: GRPCError? = nil) {
    connection?.finish(self, trailers: error?.trailers ?? [HTTPHeader("grpc-status", "0")])
  }

  func cancel(_ error: GRPCError) { connection?.reset(self, error) }

  func receive(_ bytes: ByteBuffer) {
    unread.writeImmutableBuffer(bytes)
    defer { unread.discardReadBytes() }
    while let length = unread.getInteger(at: unread.readerIndex + 1, as: UInt32.self).map(Int.init) {
      if length > Self.messageLimit { return cancel(GRPCError("a message is larger than 16 MiB")) }
      if unread.readableBytes < 5 + length { return }
      guard unread.readBytes(length: 5)?.first == 0, (try? decode(unread.readBytes(length: length) ?? [])) != nil else {
        return cancel(GRPCError("a message is compressed or broken"))
      }
    }
  }

  /// Tells that it is over, and lets go of all who listened.
  func end(_ error: GRPCError?) {
    let tell = ended
    (decode, heardAll, ended, connection) = ({ _ in }, {}, { _ in }, nil)
    tell(error)
  }
}

extension Message {
  /// Encoding fails only beyond 2 GiB.
  var bytes: [UInt8] { (try? serializedBytes()) ?? [] }
}

extension PBDate {
  init(_ date: Timestamp) {
    let (whole, rest) = date.unixNanoseconds.quotientAndRemainder(dividingBy: 1_000_000_000)
    self.init()
    (seconds, nanos) = (whole, Int32(rest))
  }
}
