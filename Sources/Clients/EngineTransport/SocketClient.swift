import EngineTypes
import OSSupport
import SimBase
import TLS

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// An engine behind a socket, for callers that wait: `unix:///run/x.sock` or `tcp://127.99.0.1:2375`, the latter also over TLS.
///
/// Requests share one connection, kept between them as the docker CLI keeps it; a stream has one of its own.
public final class SocketClient: EngineClient {
  private let address: SocketAddressText
  private let tls: TLSContext?
  private var kept: SocketConnection?
  /// Is told of each new stream before its request goes out, with the way to hang up on it from another thread.
  package var opening: (_ hangUp: @escaping () -> Void) -> Void = { _ in }

  /// A client of the engine at a `DOCKER_HOST`. Nothing is connected yet.
  ///
  /// With credentials it speaks TLS, but on a unix socket, as docker does. Without `verifying` it takes any server.
  public init(
    host: String, credentials: DockerCredentials? = nil, verifying: Bool = true
  ) throws(EngineUnreachable) {
    address = try SocketAddressText(host)
    guard let credentials, !address.isUnix else {
      tls = nil
      return
    }
    do throws(TLSError) {
      tls = try TLSContext(.client(verifies: verifying), credentials)
    } catch {
      throw EngineUnreachable(reason: error.reason)
    }
  }

  /// Sends a request and waits for the whole answer. One that fails on a kept connection before a byte of the answer has
  /// come is sent again on a new one: the server may have closed it meanwhile.
  public func send(_ request: EngineRequest) throws(EngineUnreachable) -> EngineResponse {
    if let connection = kept {
      kept = nil
      if let answer = try? exchange(request, on: connection) { return answer }
    }
    return try exchange(request, on: try SocketConnection(to: address, tls))
  }

  private func exchange(
    _ request: EngineRequest, on connection: SocketConnection
  ) throws(EngineUnreachable) -> EngineResponse {
    try connection.write(wireForm(request))
    let reader = HTTPAnswerReader(connection)
    var answer = try reader.readHead(answering: request.method)
    while let bytes = reader.readBody() { answer.body += bytes }
    if reader.isWhole && answer.header("Connection")?.lowercased() != "close" { kept = connection }
    return answer
  }

  /// Each has a connection of its own, so that the engine can work on all at the same time.
  public func send(together requests: [EngineRequest]) -> [Result<EngineResponse, EngineUnreachable>] {
    let begun = requests.map { request in
      Result { () throws(EngineUnreachable) in
        let connection = try SocketConnection(to: address, tls)
        try connection.write(wireForm(request))
        return connection
      }
    }
    return zip(requests, begun).map { request, begun in
      Result { () throws(EngineUnreachable) in
        let reader = HTTPAnswerReader(try begun.get())
        var answer = try reader.readHead(answering: request.method)
        while let bytes = reader.readBody() { answer.body += bytes }
        return answer
      }
    }
  }

  /// Opens a stream; a request for a hijack carries its `Upgrade` headers.
  public func open(_ request: EngineRequest) throws(EngineUnreachable) -> any EngineStream {
    let connection = try SocketConnection(to: address, tls)
    opening { [weak connection] in connection?.hangUp() }
    try connection.write(wireForm(request))
    let reader = HTTPAnswerReader(connection)
    let head = try reader.readHead(answering: request.method)
    return SocketStream(head: head, connection: connection, reader: reader)
  }

  /// Waits, by the laptop's clock.
  public func sleep(_ duration: Duration) {
    let end = WallClock.system.monotonic() + duration.nanoseconds
    while case let left = end - WallClock.system.monotonic(), left > 0 {
      var span = timespec(tv_sec: Int(left / 1_000_000_000), tv_nsec: Int(left % 1_000_000_000))
      nanosleep(&span, nil)
    }
  }

  /// The laptop's date: an engine's dates are anchored to it.
  public var now: Timestamp { WallClock.system.date() }

  private func wireForm(_ request: EngineRequest) -> [UInt8] {
    var text = "\(request.method) \(request.target) HTTP/1.1\r\n"
    var headers = request.headers
    if request.header("Host") == nil { headers.insert(HTTPHeader("Host", address.hostHeader), at: 0) }
    let takesBody = request.method == "POST" || request.method == "PUT" || !request.body.isEmpty
    if takesBody && request.header("Content-Length") == nil {
      headers.append(HTTPHeader("Content-Length", String(request.body.count)))
    }
    for header in headers { text += "\(header.name): \(header.value)\r\n" }
    return Array((text + "\r\n").utf8) + request.body
  }
}

/// A `DOCKER_HOST`, taken apart.
struct SocketAddressText {
  let isUnix: Bool
  /// A path, or a numeric IPv4 address; a name is looked up as one of this machine.
  let place: String
  let port: UInt16
  /// The host as it was written, by which its certificate is known.
  let name: String

  init(_ host: String) throws(EngineUnreachable) {
    if host.hasPrefix("unix://") {
      (isUnix, place, port, name) = (true, String(host.dropFirst(7)), 0, "")
      return
    }
    guard host.hasPrefix("tcp://") || host.hasPrefix("http://"), let slashes = host.firstRange(of: "://") else {
      throw EngineUnreachable(reason: "unable to parse docker host `\(host)`")
    }
    let rest = host[slashes.upperBound...].prefix { $0 != "/" }
    let colon = rest.lastIndex(of: ":")
    let name = colon.map { rest[..<$0] } ?? rest
    let digits = colon.map { rest[rest.index(after: $0)...] } ?? "2375"
    guard let number = UInt16(digits) else {
      throw EngineUnreachable(reason: "unable to parse docker host `\(host)`")
    }
    (isUnix, place, port) = (false, name == "localhost" ? "127.0.0.1" : String(name), number)
    self.name = String(name)
  }

  var hostHeader: String { isUnix ? "api.moby.localhost" : "\(place):\(port)" }
  /// The address in the words of Go's dialer.
  var dialText: String { isUnix ? "unix \(place)" : "tcp \(place):\(port)" }
}

/// A stream over a connection of its own.
private final class SocketStream: EngineStream {
  let head: EngineResponse
  private let connection: SocketConnection
  private let reader: HTTPAnswerReader

  init(head: EngineResponse, connection: SocketConnection, reader: HTTPAnswerReader) {
    self.head = head
    self.connection = connection
    self.reader = reader
  }

  func read() -> [UInt8]? { reader.readBody() }
  func readNow() -> [UInt8]? { reader.hasBytes || connection.isReadable ? reader.readBody() : [] }
  func write(_ bytes: [UInt8]) { try? connection.write(bytes) }
  func closeWriting() { connection.closeWriting() }
  func close() { connection.hangUp() }
}
