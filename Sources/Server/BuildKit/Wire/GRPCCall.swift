import EngineTypes
import NIOCore
import NIOHTTP2
import SimBase
import SwiftProtobuf

/// An incoming or outgoing gRPC call: messages in both directions, followed by a status.
///
/// Source: grpc/grpc `doc/PROTOCOL-HTTP2.md`.
final class GRPCCall {
  let stream: HTTP2StreamID
  /// The request headers that started the call.
  let headers: [HTTPHeader]
  /// Called when the caller has finished sending.
  var onEndOfInput: () -> Void = {}
  var ended: (GRPCError?) -> Void = { _ in }
  /// The bytes that have arrived since the stream's window was last renewed.
  var usedWindowBytes: Int = 0

  private weak var connection: GRPCConnection?
  private var decode: ([UInt8]) throws -> Void = { _ in }
  private var unread: ByteBuffer = ByteBuffer()

  private static let messageLimit: Int = 16 << 20
  /// The maximum size of a call's headers, in bytes. swift-nio-http2 sends all headers in one frame, and peers accept
  /// frames of up to 16 KiB.
  static let headerLimit: Int = 15_000

  init(on connection: GRPCConnection, stream: HTTP2StreamID, headers: [HTTPHeader]) {
    self.connection = connection
    self.stream = stream
    self.headers = headers
  }

  /// The method's path, such as `/moby.buildkit.v1.Control/Solve`.
  var method: String { headers.value(of: ":path") ?? "" }

  /// Sets the handler for incoming messages.
  func onMessage<Request: Message>(_ type: Request.Type, _ handle: @escaping (Request) -> Void) {
    decode = { handle(try Request(serializedBytes: $0)) }
  }

  func send(_ message: some Message) {
    var frame = ByteBuffer(integer: UInt8(0))
    let bytes = message.bytes
    frame.writeInteger(UInt32(bytes.count))
    frame.writeBytes(bytes)
    connection?.sendFrame(.data(.init(data: .byteBuffer(frame))), on: stream)
  }

  func finish(with message: some Message) {
    send(message)
    finishWithStatus()
  }

  func finishWithStatus(_ error: GRPCError? = nil) {
    connection?.finish(self, trailers: error?.trailers ?? [HTTPHeader("grpc-status", "0")])
  }

  func cancel(_ error: GRPCError) { connection?.resetStream(of: self, error: error) }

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

  /// Ends the call locally: passes the error, or nil for success, to the `ended` callback and releases all handlers.
  func endLocally(_ error: GRPCError?) {
    let onEnd = ended
    decode = { _ in }
    onEndOfInput = {}
    ended = { _ in }
    connection = nil
    onEnd(error)
  }
}

extension Message {
  /// The serialised message. Encoding fails only beyond 2 GiB.
  var bytes: [UInt8] { (try? serializedBytes()) ?? [] }
}

extension PBDate {
  init(_ date: Timestamp) {
    let (whole, rest) = date.unixNanoseconds.quotientAndRemainder(dividingBy: 1_000_000_000)
    self.init()
    seconds = whole
    nanos = Int32(rest)
  }
}
