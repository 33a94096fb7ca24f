import EngineTypes
import SimBase

/// A call of gRPC, ours or the other side's: messages both ways, and at last a status.
///
/// Source: grpc/grpc `doc/PROTOCOL-HTTP2.md`.
final class GRPCCall {
  let stream: Int
  /// What it was begun with.
  let headers: [HTTPHeader]
  /// A message has come.
  var heard: (Proto) -> Void = { _ in }
  /// The caller will say no more.
  var heardAll: () -> Void = {}
  /// It is over.
  var ended: (GRPCError?) -> Void = { _ in }

  // What its link has yet to send, and how much it may.
  var unsent = ByteReader()
  var trailers: [HTTPHeader]?
  var window: Int

  private weak var link: GRPCConnection?
  private var unread = ByteReader()
  private static let messageLimit = 16 << 20

  init(on link: GRPCConnection, stream: Int, headers: [HTTPHeader], window: Int) {
    (self.link, self.stream, self.headers, self.window) = (link, stream, headers, window)
  }

  /// `/moby.buildkit.v1.ControlService/Solve`.
  var method: String { headers.value(of: ":path") ?? "" }

  func send(_ message: Proto) {
    let bytes = message.encoded
    unsent.append([0] + bigEndian(bytes.count, width: 4) + bytes)
    link?.flush(self)
  }

  /// Says one last message.
  func finish(with message: Proto) {
    send(message)
    finish()
  }

  /// Says no more. Whoever was called says how it went.
  func finish(_ fault: GRPCError? = nil) {
    trailers = fault?.trailers ?? [HTTPHeader("grpc-status", "0")]
    link?.flush(self)
  }

  func cancel(_ fault: GRPCError) { link?.reset(self, fault) }

  func receive(_ bytes: [UInt8]) {
    unread.append(bytes)
    while let length = unread.peek(4, at: 1) {
      if length > GRPCCall.messageLimit { return cancel(GRPCError("a message is larger than 16 MiB")) }
      if unread.count < 5 + length { return }
      guard unread.take(5)?.first == 0, let message = unread.take(length).flatMap({ Proto($0) }) else {
        return cancel(GRPCError("a message is compressed or broken"))
      }
      heard(message)
    }
  }

  /// Tells that it is over, and lets go of all who listened.
  func end(_ fault: GRPCError?) {
    let tell = ended
    (heard, heardAll, ended, link) = ({ _ in }, {}, { _ in }, nil)
    tell(fault)
  }
}

/// Why a call has failed: a `google.rpc.Status`.
struct GRPCError: Error {
  enum Code: Int {
    case canceled = 1
    case unknown = 2
    case unimplemented = 12
  }

  let code: Code
  let message: String
  /// Facts for programs, a `google.protobuf.Any` each.
  var details: [Proto] = []

  static var canceled: GRPCError { GRPCError("context canceled", .canceled) }

  init(_ message: String, _ code: Code = .unknown) { (self.message, self.code) = (message, code) }

  init(status: Proto) {
    self.init(status.text(2), Code(rawValue: status.number(1)) ?? .unknown)
    details = status.messages(3)
  }

  /// nil where all went well.
  init?(trailers: [HTTPHeader]) {
    let number = trailers.value(of: "grpc-status").flatMap { Int($0) }
    if number == 0 { return nil }
    var parts = (trailers.value(of: "grpc-message") ?? "").split(separator: "%", omittingEmptySubsequences: false)
    var bytes = Array(parts.removeFirst().utf8)
    for part in parts { bytes += [UInt8(part.prefix(2), radix: 16) ?? 0x3F] + Array(part.utf8.dropFirst(2)) }
    self.init(String(decoding: bytes, as: UTF8.self), number.flatMap(Code.init) ?? .unknown)
  }

  var trailers: [HTTPHeader] {
    var status: Proto = [1: .number(code.rawValue), 2: .text(message)]
    for detail in details { status.add(3, .message(detail)) }
    return [
      HTTPHeader("grpc-status", "\(code.rawValue)"), HTTPHeader("grpc-message", DateRewriting.percentEncoded(message)),
      HTTPHeader("grpc-status-details-bin", Base64.text(status.encoded, padded: false)),
    ]
  }
}
