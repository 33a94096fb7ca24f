@testable import HTTP

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

extension ListeningSocket {
  /// Closes the socket.
  func end() { close(file) }

  /// Whether a connection is waiting to be accepted.
  var hasPendingConnection: Bool {
    var wanted = pollfd(fd: file, events: Int16(POLLIN), revents: 0)
    return poll(&wanted, 1, 0) > 0
  }
}

/// A UDP client of one port.
final class DatagramClient {
  private let file: Int32

  init(to address: String, _ port: UInt16) throws {
    #if canImport(Darwin)
      file = socket(AF_INET, SOCK_DGRAM, 0)
    #else
      file = socket(AF_INET, Int32(SOCK_DGRAM.rawValue), 0)
    #endif
    var place = sockaddr_in()
    place.sin_family = sa_family_t(AF_INET)
    place.sin_port = port.bigEndian
    inet_pton(AF_INET, address, &place.sin_addr)
    _ = withUnsafePointer(to: &place) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        connect(file, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
      }
    }
  }

  deinit { close(file) }

  func send(_ text: String) { write(file, text, text.utf8.count) }

  /// Waits for one datagram.
  func receive() -> String {
    var buffer = [UInt8](repeating: 0, count: 2_048)
    let count = read(file, &buffer, buffer.count)
    return String(decoding: buffer.prefix(max(0, count)), as: UTF8.self)
  }
}
