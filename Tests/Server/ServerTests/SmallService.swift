import Deadlines
import EngineTypes
import NIOCore
import NIOPosix
import SimBase

@testable import EngineTransport
@testable import HTTP

/// A small HTTP service for tests: it responds, echoes over a hijacked connection, and floods its client.
final class SmallService: HTTPService {
  let unreadLimit = 64 << 20
  let log: (String) -> Void
  let date = Timestamp(year: 2026, month: 1, day: 1)
  /// The number of clients whose unread output exceeded the connection's limit.
  private(set) var behindCount = 0

  init(log: @escaping (String) -> Void) { self.log = log }

  func handleRequest(_ request: EngineRequest, from connection: HTTPConnection) {
    let path = request.target.split(separator: "/").last.map(String.init) ?? ""
    let count = path.firstIndex(of: "=").flatMap { Int(path[path.index(after: $0)...]) } ?? 0
    switch path.prefix(while: { $0 != "?" && $0 != "=" }) {
    case "_ping":
      connection.sendResponse(
        EngineResponse(status: 200, headers: [HTTPHeader("Api-Version", "1.50"), HTTPHeader("Ostype", "linux")]),
        body: Array("OK".utf8))
    case "echo" where request.method == "POST": connection.sendResponse(EngineResponse(status: 200), body: request.body)
    case "json" where request.target.hasSuffix("/exec/echo/json"):
      connection.sendResponse(
        EngineResponse(status: 200), body: Array(#"{"ID":"echo","Running":false,"ExitCode":0}"#.utf8))
    case "json" where request.target.hasSuffix("/containers/echo/json"):
      connection.sendResponse(
        EngineResponse(status: 200), body: Array(#"{"Id":"echo","State":{"Running":true},"Config":{"Tty":false}}"#.utf8)
      )
    case "json": connection.sendResponse(EngineResponse(status: 200), body: Array("[]".utf8))
    case "exec": connection.sendResponse(EngineResponse(status: 201), body: Array(#"{"Id":"echo"}"#.utf8))
    case "start", "attach": connection.beginStreaming(EngineResponse(status: 101))
    case "big": connection.sendResponse(EngineResponse(status: 200), body: [UInt8](repeating: 0x62, count: count))
    default: connection.sendResponse(EngineResponse(status: 404), body: Array(#"{"message":"page not found"}"#.utf8))
    }
  }

  /// Echoes each chunk as a stdout frame, as an engine sends it.
  func handleHijackedBytes(_ bytes: [UInt8], from connection: HTTPConnection) {
    let length = (0..<4).map { UInt8(truncatingIfNeeded: bytes.count >> (24 - 8 * $0)) }
    connection.sendChunk([1, 0, 0, 0] + length + bytes)
  }

  func clientDidCloseWriteSide(of connection: HTTPConnection) {
    handleHijackedBytes(Array("bye\n".utf8), from: connection)
    connection.endStream()
  }

  func clientDidDisconnect(from connection: HTTPConnection) {}
  func backpressureDidChange(on connection: HTTPConnection, isClientBehind isBehind: Bool) {
    behindCount += isBehind ? 1 : 0
  }
}

/// A TLS endpoint on the loopback interface that serves a `SmallService`.
final class SmallEndpoint {
  static let authority = DockerCertificateAuthority(.seed(7))
  let port: Int
  private let watchdog: Watchdog
  private let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)

  /// Starts listening. Port 0 picks a free port.
  init(
    port: Int = 0, folder: String = "/tmp", credentials: DockerTLSCredentials? = nil,
    log: @escaping @Sendable (String) -> Void = { _ in }, file: StaticString = #fileID, line: UInt = #line
  ) throws {
    watchdog = Watchdog(file: file, line: line)
    let credentials =
      credentials
      ?? SmallEndpoint.authority.serverCredentials(names: ["node1"], addresses: [IPv4Address(127, 99, 0, 1)])
    let loop = group.next()
    let service = try loop.submit { NIOLoopBound(SmallService(log: log), eventLoop: loop) }.wait()
    let bootstrap = TLSListener(on: loop) { credentials }.addingTLS(
      to: ServerBootstrap(group: loop)
        .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
        .childChannelOption(.allowRemoteHalfClosure, value: true)
        .childChannelOption(.writeBufferWaterMark, value: .init(low: 256 << 10, high: 1 << 20)),
      policy: ListenerAccessPolicy(node: 0, pages: nil, folder: folder), service: service)
    let channel = try bootstrap.bind(host: "127.0.0.1", port: port).wait()
    self.port = channel.localAddress?.port ?? 0
  }

  deinit { group.shutdownGracefully { _ in } }

  /// Returns a client of the endpoint, by default with credentials from the same CA.
  func client(_ credentials: DockerTLSCredentials? = authority.client, host: String = "127.0.0.1") throws
    -> BlockingEngineClient
  {
    try BlockingEngineClient(host: "tcp://\(host):\(port)", credentials: credentials)
  }
}
