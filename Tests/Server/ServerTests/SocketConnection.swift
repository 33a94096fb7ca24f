import EngineTransport
import Foundation
import NIOCore
import OSSupport

/// A plain connected socket, for tests that write and read the bytes themselves.
final class SocketConnection {
  private let file: Int32

  init(to address: EngineAddress) throws {
    let place: SocketAddress
    switch address {
    case .unix(let path): place = try SocketAddress(unixDomainSocketPath: path)
    case .tcp(let host, let port): place = try SocketAddress(ipAddress: host, port: Int(port))
    case .command: throw IOError(errnoCode: EINVAL, reason: "connect")
    }
    #if canImport(Darwin)
      let file = socket(place.protocol.rawValue, SOCK_STREAM, 0)
    #else
      let file = socket(place.protocol.rawValue, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    #endif
    self.file = file
    if place.withSockAddr({ connect(file, $0, socklen_t($1)) }) != 0 {
      throw IOError(errnoCode: errno, reason: "connect")
    }
  }

  deinit { close(file) }

  func write(_ bytes: [UInt8]) throws {
    if !Files.tryWriteAll(toDescriptor: file, bytes: bytes) { throw IOError(errnoCode: errno, reason: "write") }
  }

  /// Waits for more bytes; empty once the other side has closed.
  func read() -> [UInt8] { (try? Files.readChunk(fromDescriptor: file)) ?? [] }

  func closeWriting() { shutdown(file, Int32(SHUT_WR)) }
  func hangUp() { shutdown(file, Int32(SHUT_RDWR)) }
}
