import NIOCore

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// A listening loopback socket. It is bound synchronously, so that its port is open before clients are told about it.
package struct ListeningSocket {
  /// The file descriptor. The caller must close it.
  package let file: Int32
  /// The bound port number.
  package let number: UInt16

  /// The `listen` backlog. Many systems cap it at a lower value.
  package static let backlog: Int32 = 4_096

  /// Binds to an address and port; port 0 picks a free one. Throws the system's error.
  package init(on address: String, port number: UInt16, isUDP: Bool) throws(IOError) {
    #if canImport(Darwin)
      let type = isUDP ? SOCK_DGRAM : SOCK_STREAM
    #else
      let type = Int32((isUDP ? SOCK_DGRAM : SOCK_STREAM).rawValue)
    #endif
    var socketAddress = sockaddr_in()
    socketAddress.sin_family = sa_family_t(AF_INET)
    socketAddress.sin_port = number.bigEndian
    inet_pton(AF_INET, address, &socketAddress.sin_addr)
    precondition(
      UInt32(bigEndian: socketAddress.sin_addr.s_addr) >> 24 == 127, "\(address) is not on the loopback interface")
    let file = socket(AF_INET, type, 0)
    if file < 0 { throw IOError(errnoCode: errno, reason: "socket") }
    _ = fcntl(file, F_SETFD, FD_CLOEXEC)
    var yes: Int32 = 1
    if !isUDP { setsockopt(file, SOL_SOCKET, SO_REUSEADDR, &yes, socklen_t(MemoryLayout<Int32>.size)) }
    var length = socklen_t(MemoryLayout<sockaddr_in>.size)
    let isBound = withUnsafeMutablePointer(to: &socketAddress) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(file, $0, length) == 0 && (isUDP || listen(file, ListeningSocket.backlog) == 0)
          && getsockname(file, $0, &length) == 0
      }
    }
    if !isBound {
      let code = errno
      close(file)
      throw IOError(errnoCode: code, reason: "bind")
    }
    self.file = file
    self.number = UInt16(bigEndian: socketAddress.sin_port)
  }
}
