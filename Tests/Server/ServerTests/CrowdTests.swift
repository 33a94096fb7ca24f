import EngineTypes
import SimBase
import Testing

@testable import EngineTransport
@testable import HTTP
@testable import LabServer
@testable import LabStore
@testable import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

@Suite struct CrowdTests {
  /// Whether this system allows a listen backlog of a thousand connections.
  static let hasLargeBacklog =
    (try? Files.read("/proc/sys/net/core/somaxconn")).flatMap { Int(String(decoding: $0, as: UTF8.self).trimmed()) }
    .map { $0 >= 1_024 } ?? false

  private static let request = Array("GET /_ping HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n".utf8)

  @Test(
    "a thousand clients that connect at once while the lab is busy are all served", .enabled(if: hasLargeBacklog),
    arguments: ["unix", "tcp"])
  func burst(kind: String) throws {
    CurrentProcess.raiseDescriptorLimit()
    let lab = try TestLab()
    let (socket, address) = (lab.folder.sockets.nodeSocketPath(forNode: "node1"), lab.plan.loopbackAddress(of: 0))
    // The event loop is blocked while they connect, so none is accepted before the last has connected.
    let clients = try lab.onLoop { _ in
      (0..<1_000).map { _ in kind == "unix" ? ImpatientClient(unix: socket) : ImpatientClient(tcp: address, 2_375) }
    }
    #expect(clients.count { $0.isConnected } == 1_000)
    for client in clients { client.write(CrowdTests.request) }
    #expect(clients.count { $0.readText().hasSuffix("OK") } == 1_000)
  }

  @Test(
    "at the connection limit, new clients wait until others close, the log says why, and the lab can still be inspected"
  )
  func connectionLimit() throws {
    let lab = try TestLab()
    let log = Log()
    try lab.onLoop {
      $0.log = { log.lines.append($0) }
      $0.limiter.fileLimit = 40
    }
    let clients = try (0..<100).map { _ in try lab.connect() }
    // Releasing a connection closes it, which makes room for the next.
    var served = 0
    for var client in clients.map(Optional.some) {
      try client?.write(CrowdTests.request)
      if client?.readAllText().hasSuffix("OK") == true { served += 1 }
      client = nil
      if served == 1 { #expect(try lab.control("GET", "/status").status == 200) }
    }
    #expect(served == 100)
    let lines = try lab.onLoop { _ in log.lines }
    #expect(lines.count == 1 && lines[0].includes("ulimit -n"))
  }
}

/// A raw connection that fails when the listen backlog is full, as those of Go's clients do.
private final class ImpatientClient: Sendable {
  let isConnected: Bool
  private let file: Int32

  init(unix path: String) {
    var place = sockaddr_un()
    place.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &place.sun_path) { $0.copyBytes(from: path.utf8) }
    (file, isConnected) = ImpatientClient.connected(AF_UNIX, place)
  }

  init(tcp address: String, _ port: UInt16) {
    var place = sockaddr_in()
    place.sin_family = sa_family_t(AF_INET)
    place.sin_port = port.bigEndian
    inet_pton(AF_INET, address, &place.sin_addr)
    (file, isConnected) = ImpatientClient.connected(AF_INET, place)
  }

  deinit { close(file) }

  private static func connected<Place>(_ family: Int32, _ place: Place) -> (Int32, Bool) {
    #if canImport(Darwin)
      let file = socket(family, SOCK_STREAM, 0)
    #else
      let file = socket(family, Int32(SOCK_STREAM.rawValue), 0)
    #endif
    // A full queue makes `connect` block. A thousand such waits add up to less than the watchdog's limit.
    var timeout = timeval(tv_sec: 1, tv_usec: 0)
    setsockopt(file, SOL_SOCKET, SO_SNDTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
    let result = withUnsafePointer(to: place) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { connect(file, $0, socklen_t(MemoryLayout<Place>.size)) }
    }
    return (file, result == 0)
  }

  func write(_ bytes: [UInt8]) { _ = Files.tryWriteAll(toDescriptor: file, bytes: bytes) }

  func readText() -> String {
    var all: [UInt8] = []
    var chunk = [UInt8](repeating: 0, count: 4_096)
    while case let count = read(file, &chunk, chunk.count), count > 0 { all += chunk[..<count] }
    return String(decoding: all, as: UTF8.self)
  }
}
