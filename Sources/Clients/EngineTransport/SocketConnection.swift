import EngineTypes
import OSSupport
import SimBase
import TLS

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// A connected socket, closed with its last owner.
final class SocketConnection {
  private let file: Int32
  private let name: String
  private var session: TLSSession?
  /// What `isReadable` has found under TLS, and nobody has read yet.
  private var ahead: [UInt8] = []

  /// Connects, and greets over TLS if there is a context for it.
  init(to address: SocketAddressText, _ tls: TLSContext? = nil) throws(EngineUnreachable) {
    name = address.dialText
    #if canImport(Darwin)
      let type = SOCK_STREAM
    #else
      let type = Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue)
    #endif
    file = socket(address.isUnix ? AF_UNIX : AF_INET, type, 0)
    if file < 0 { throw EngineUnreachable(reason: "dial \(name): socket: \(systemText(errno))") }
    let failure = address.isUnix ? connectUnix(address.place) : connectTCP(address.place, address.port)
    if failure != 0 {
      let words = failure == EINVAL ? "invalid argument" : systemText(failure)
      throw EngineUnreachable(reason: "dial \(name): connect: \(words)")
    }
    if let tls { try greet(address.name, tls) }
  }

  deinit { close(file) }

  /// `errno` of a failed connect, 0 of one that worked.
  private func connectUnix(_ path: String) -> Int32 {
    var place = sockaddr_un()
    place.sun_family = sa_family_t(AF_UNIX)
    let bytes = Array(path.utf8)
    let room = MemoryLayout.size(ofValue: place.sun_path)
    if bytes.count >= room { return EINVAL }
    withUnsafeMutableBytes(of: &place.sun_path) { $0.copyBytes(from: bytes) }
    let result = withUnsafePointer(to: &place) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        connect(file, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
      }
    }
    return result == 0 ? 0 : errno
  }

  private func connectTCP(_ host: String, _ port: UInt16) -> Int32 {
    var place = sockaddr_in()
    place.sin_family = sa_family_t(AF_INET)
    place.sin_port = port.bigEndian
    if inet_pton(AF_INET, host, &place.sin_addr) != 1 { return EADDRNOTAVAIL }
    let result = withUnsafePointer(to: &place) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        connect(file, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
      }
    }
    return result == 0 ? 0 : errno
  }

  func write(_ bytes: [UInt8]) throws(EngineUnreachable) {
    guard let session else { return try send(bytes) }
    bytes.withUnsafeBytes { session.write($0) }
    try send(session.takeOutgoing())
  }

  /// Waits for more bytes; empty once the other side has closed, or the connection has broken.
  func read() -> [UInt8] {
    guard let session else { return receive() }
    defer { ahead = [] }
    if !ahead.isEmpty { return ahead }
    while session.failure == nil && !session.peerHasFinished {
      let plain = [UInt8](unsafeUninitializedCapacity: 1 << 14) { room, count in
        count = session.read(into: UnsafeMutableRawBufferPointer(room))
      }
      if !plain.isEmpty { return plain }
      let sealed = receive()
      if sealed.isEmpty { break }
      sealed.withUnsafeBytes { session.receive($0) }
    }
    return []
  }

  /// Whether a read would not wait: there are bytes, or the other side has closed.
  var isReadable: Bool {
    if let session, ahead.isEmpty {
      ahead = [UInt8](unsafeUninitializedCapacity: 1 << 14) { room, count in
        count = session.read(into: UnsafeMutableRawBufferPointer(room))
      }
    }
    if !ahead.isEmpty { return true }
    var question = pollfd(fd: file, events: Int16(POLLIN), revents: 0)
    return poll(&question, 1, 0) > 0
  }

  /// Why there is nothing more to read, where TLS has a reason.
  var trouble: String? { session?.failure?.reason }

  private func greet(_ name: String, _ tls: TLSContext) throws(EngineUnreachable) {
    do throws(TLSError) {
      let session = try TLSSession(tls, peer: name)
      self.session = session
      while true {
        try? send(session.takeOutgoing())
        if let failure = session.failure { throw failure }
        if session.isOpen { return }
        let bytes = receive()
        if bytes.isEmpty { throw TLSError(reason: "EOF") }
        bytes.withUnsafeBytes { session.receive($0) }
      }
    } catch {
      throw EngineUnreachable(reason: error.reason)
    }
  }

  private func send(_ bytes: [UInt8]) throws(EngineUnreachable) {
    if !Files.writeAll(file, bytes) { throw EngineUnreachable(reason: "write \(name): \(systemText(errno))") }
  }

  private func receive() -> [UInt8] {
    var chunk = [UInt8](repeating: 0, count: 1 << 16)
    while true {
      let count = chunk.withUnsafeMutableBytes { Glue.read(file, $0.baseAddress, $0.count) }
      if count < 0 && errno == EINTR && !Interrupt.isRaised { continue }
      return count > 0 ? Array(chunk[..<count]) : []
    }
  }

  func closeWriting() {
    guard let session else {
      shutdown(file, Int32(SHUT_WR))
      return
    }
    session.finish()
    try? send(session.takeOutgoing())
  }

  func hangUp() { shutdown(file, Int32(SHUT_RDWR)) }
}
