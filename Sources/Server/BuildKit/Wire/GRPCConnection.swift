import EngineTypes

/// One side of a connection of HTTP/2 whose streams are calls of gRPC: bytes come in, bytes go out.
///
/// Whatever arrives is taken at once, so the other side may always send. One that breaks the rules is hung up on.
///
/// Source: RFC 9113.
public final class GRPCConnection {
  private enum Frame: UInt8 {
    case data, headers, priority, reset, settings, push, ping, goAway, windowUpdate, continuation
  }

  private enum Flag {
    static let endsStream: UInt8 = 1
    static let acknowledges: UInt8 = 1
    static let endsHeaders: UInt8 = 4
    static let isPadded: UInt8 = 8
    static let hasPriority: UInt8 = 32
  }

  private var write: ([UInt8]) -> Void
  private var hangUp: () -> Void
  /// Takes the calls of the other side; nil where we are the one who calls.
  private let serve: ((GRPCCall) -> Void)?
  private var unread = ByteReader()
  private var awaitsPreface: Bool
  private var isClosed = false
  private var coding = HeaderCoding()
  /// Headers whose last frame has yet to come.
  private var block: (bytes: [UInt8], endsStream: Bool) = ([], false)
  private var calls: [Int: GRPCCall] = [:]
  private var lastStream = -1
  /// How many bytes we may send in all, and on a new stream.
  private var window = GRPCConnection.usualWindow
  private var streamWindow = GRPCConnection.usualWindow

  private static let preface = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)
  private static let usualWindow = 65_535
  private static let frameLimit = 16_384
  private static let headersLimit = 1 << 20
  private static let windowSetting = 4
  /// What the other side may send ahead. It is told to go on whenever half of that has come.
  private static let ownWindow = 1 << 20
  private var takenBytes = 0

  init(write: @escaping ([UInt8]) -> Void, hangUp: @escaping () -> Void, serve: ((GRPCCall) -> Void)? = nil) {
    (self.write, self.hangUp, self.serve, awaitsPreface) = (write, hangUp, serve, serve != nil)
    if serve == nil { write(GRPCConnection.preface) }
    // A stream's window is larger than all that a build may be sent, so only that of the connection needs care.
    send(.settings, on: 0, bigEndian(GRPCConnection.windowSetting, width: 2) + bigEndian(Int(Int32.max), width: 4))
    send(.windowUpdate, on: 0, bigEndian(GRPCConnection.ownWindow - GRPCConnection.usualWindow, width: 4))
  }

  /// Ends the connection and all calls on it.
  public func close() {
    let hangUp = hangUp
    (isClosed, write, self.hangUp) = (true, { _ in }, {})
    for call in calls.values { end(call, .canceled) }
    hangUp()
  }

  // MARK: In

  /// Takes what the other side has sent.
  public func receive(_ bytes: [UInt8]) {
    unread.append(bytes)
    if awaitsPreface {
      guard let first = unread.take(GRPCConnection.preface.count) else { return }
      if first != GRPCConnection.preface { return close() }
      awaitsPreface = false
    }
    while !isClosed, let length = unread.peek(3), let stream = unread.peek(4, at: 5) {
      if length > GRPCConnection.frameLimit { return close() }
      guard unread.count >= 9 + length, let head = unread.take(9), let payload = unread.take(length) else { return }
      if let frame = Frame(rawValue: head[3]) { take(frame, head[4], on: stream & Int(Int32.max), payload) }
    }
  }

  private func take(_ frame: Frame, _ flags: UInt8, on stream: Int, _ payload: [UInt8]) {
    var reader = ByteReader(payload)
    switch frame {
    case .data, .headers:
      let padding = flags & Flag.isPadded == 0 ? 0 : reader.byte() ?? 0
      if frame == .headers, flags & Flag.hasPriority != 0 { _ = reader.take(5) }
      guard let content = reader.take(reader.count - Int(padding)) else { return close() }
      if frame == .headers {
        block = ([], flags & Flag.endsStream != 0)
        return take(.continuation, flags, on: stream, content)
      }
      makeRoom(for: payload.count)
      calls[stream]?.receive(content)
      if flags & Flag.endsStream != 0 { takeEnd(of: stream, trailers: []) }
    case .continuation:
      block.bytes += payload
      if block.bytes.count > GRPCConnection.headersLimit { return close() }
      if flags & Flag.endsHeaders != 0 { takeHeaders(on: stream) }
    case .reset: if let call = calls[stream] { end(call, .canceled) }
    case .settings where flags & Flag.acknowledges == 0:
      while let name = reader.peek(2), let value = reader.peek(4, at: 2), reader.take(6) != nil {
        guard name == GRPCConnection.windowSetting else { continue }
        for call in calls.values { call.window += value - streamWindow }
        streamWindow = value
      }
      send(.settings, Flag.acknowledges, on: 0, [])
      for call in calls.values { flush(call) }
    case .windowUpdate:
      let more = reader.peek(4) ?? 0
      if stream == 0 { window += more } else { calls[stream]?.window += more }
      for call in calls.values { flush(call) }
    case .ping where flags & Flag.acknowledges == 0: send(.ping, Flag.acknowledges, on: 0, payload)
    case .push: close()
    case .settings, .ping, .priority, .goAway: break
    }
  }

  private func makeRoom(for count: Int) {
    takenBytes += count
    if takenBytes < GRPCConnection.ownWindow / 2 { return }
    send(.windowUpdate, on: 0, bigEndian(takenBytes, width: 4))
    takenBytes = 0
  }

  private func takeHeaders(on stream: Int) {
    guard let headers = coding.decode(block.bytes) else { return close() }
    if let serve, stream > lastStream {
      send([HTTPHeader(":status", "200"), GRPCConnection.contentType], on: stream)
      serve(open(stream, headers))
    }
    if block.endsStream { takeEnd(of: stream, trailers: headers) }
  }

  private func takeEnd(of stream: Int, trailers: [HTTPHeader]) {
    guard let call = calls[stream] else { return }
    if serve == nil { reset(call, GRPCError(trailers: trailers)) } else { call.heardAll() }
  }

  // MARK: Calls

  private static let contentType = HTTPHeader("content-type", "application/grpc")

  /// Calls a method of the other side.
  func call(_ method: String, _ metadata: [HTTPHeader] = []) -> GRPCCall {
    let usual = [
      (":method", "POST"), (":scheme", "http"), (":path", method), (":authority", "localhost"), ("te", "trailers"),
    ]
    let call = open(lastStream + 2, usual.map(HTTPHeader.init) + [GRPCConnection.contentType] + metadata)
    send(call.headers, on: call.stream)
    return call
  }

  private func open(_ stream: Int, _ headers: [HTTPHeader]) -> GRPCCall {
    let call = GRPCCall(on: self, stream: stream, headers: headers, window: streamWindow)
    (calls[stream], lastStream) = (call, stream)
    return call
  }

  /// Sends as much of what a call has to say as the other side takes.
  func flush(_ call: GRPCCall) {
    guard calls[call.stream] != nil else { return }
    while case let count = min(call.unsent.count, window, call.window, GRPCConnection.frameLimit), count > 0 {
      window -= count
      call.window -= count
      send(.data, on: call.stream, call.unsent.take(count) ?? [])
    }
    guard call.unsent.isAtEnd, let trailers = call.trailers else { return }
    call.trailers = nil
    if serve == nil { return send(.data, Flag.endsStream, on: call.stream, []) }
    send(trailers, on: call.stream, Flag.endsStream)
    end(call, nil)
  }

  /// Ends a call, whatever either side has yet to say.
  func reset(_ call: GRPCCall, _ fault: GRPCError?) {
    let cancel = 8
    if calls[call.stream] != nil { send(.reset, on: call.stream, bigEndian(cancel, width: 4)) }
    end(call, fault)
  }

  private func end(_ call: GRPCCall, _ fault: GRPCError?) { calls.removeValue(forKey: call.stream)?.end(fault) }

  // MARK: Out

  private func send(_ headers: [HTTPHeader], on stream: Int, _ flags: UInt8 = 0) {
    var rest = ByteReader(HeaderCoding.encoded(headers))
    var (frame, flags) = (Frame.headers, flags)
    while !rest.isAtEnd, let piece = rest.take(min(rest.count, GRPCConnection.frameLimit)) {
      send(frame, rest.isAtEnd ? flags | Flag.endsHeaders : flags, on: stream, piece)
      (frame, flags) = (.continuation, 0)
    }
  }

  private func send(_ frame: Frame, _ flags: UInt8 = 0, on stream: Int, _ payload: [UInt8]) {
    let head: [UInt8] = bigEndian(payload.count, width: 3) + [frame.rawValue, flags]
    write(head + bigEndian(stream, width: 4) + payload)
  }
}
