import NIOCore

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// A socket of a loopback address that is bound at once, so that a port is open when somebody is told of it.
package struct ListeningSocket {
  /// The system's number of it. It is open until somebody closes it.
  package let file: Int32
  /// Its port.
  package let number: UInt16

  /// As many as may stand in line; many systems allow fewer.
  package static let backlog: Int32 = 4_096

  /// Binds an address; 0 stands for any port that is free. Throws the system's refusal.
  package init(on address: String, _ number: UInt16, isUDP: Bool) throws(IOError) {
    #if canImport(Darwin)
      let type = isUDP ? SOCK_DGRAM : SOCK_STREAM
    #else
      let type = Int32((isUDP ? SOCK_DGRAM : SOCK_STREAM).rawValue)
    #endif
    var place = sockaddr_in()
    place.sin_family = sa_family_t(AF_INET)
    place.sin_port = number.bigEndian
    inet_pton(AF_INET, address, &place.sin_addr)
    precondition(UInt32(bigEndian: place.sin_addr.s_addr) >> 24 == 127, "\(address) is not on the loopback interface")
    let file = socket(AF_INET, type, 0)
    if file < 0 { throw IOError(errnoCode: errno, reason: "socket") }
    _ = fcntl(file, F_SETFD, FD_CLOEXEC)
    var yes: Int32 = 1
    if !isUDP { setsockopt(file, SOL_SOCKET, SO_REUSEADDR, &yes, socklen_t(MemoryLayout<Int32>.size)) }
    var length = socklen_t(MemoryLayout<sockaddr_in>.size)
    let isBound = withUnsafeMutablePointer(to: &place) {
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
    self.number = UInt16(bigEndian: place.sin_port)
  }
}
