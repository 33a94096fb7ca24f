import NIOCore
import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Finds the user at the other end of a loopback TCP connection. Works only on Linux.
///
/// Source: sock_diag(7), `linux/inet_diag.h`.
enum PeerUserLookup {
  /// Whether this system can identify the user at the other end of a connection. Support is detected by looking up one
  /// of this process's own sockets.
  static let isSupported: Bool = {
    guard let probe = try? ListeningSocket(on: LoopbackAddresses.localhost, port: 0, isUDP: false) else { return false }
    defer { close(probe.file) }
    let own = try? SocketAddress(ipAddress: LoopbackAddresses.localhost, port: Int(probe.number))
    return userID(ofSocketAt: own, connectedTo: try? SocketAddress(ipAddress: "0.0.0.0", port: 0)) == geteuid()
  }()

  /// Whether the peer is this process's user, or root.
  static func isPeerCurrentUserOrRoot(on channel: any Channel) -> Bool {
    [geteuid(), 0].contains(userID(ofSocketAt: channel.remoteAddress, connectedTo: channel.localAddress))
  }

  private static func userID(ofSocketAt source: SocketAddress?, connectedTo destination: SocketAddress?) -> uid_t? {
    #if os(Linux)
      guard let source, let destination else { return nil }
      let (sockDiag, byFamily, isRequest): (Int32, UInt16, UInt16) = (4, 20, 1)
      var request = ByteBuffer()
      request.writeMultipleIntegers(UInt32(72), byFamily, isRequest, UInt64(0), endianness: .host)
      // The family, the protocol, no extensions, any state.
      request.writeMultipleIntegers(UInt8(source.protocol.rawValue), UInt8(IPPROTO_TCP), UInt16(0), UInt32.max)
      request.writeMultipleIntegers(UInt16(source.port ?? 0), UInt16(destination.port ?? 0))
      request.writeBytes(paddedIPAddressBytes(of: source) + paddedIPAddressBytes(of: destination))
      // Any interface, no cookie.
      request.writeMultipleIntegers(UInt32(0), UInt64.max)

      let file = socket(AF_NETLINK, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), sockDiag)
      if file < 0 { return nil }
      defer { close(file) }
      var bytes = [UInt8](repeating: 0, count: 512)
      guard Files.tryWriteAll(toDescriptor: file, bytes: Array(buffer: request)),
        recv(file, &bytes, bytes.count, Int32(MSG_DONTWAIT)) >= 88
      else { return nil }
      let reply = ByteBuffer(bytes: bytes)
      let typeOffset = 4
      let destinationPortOffset = 22
      let userOffset = 80
      let inodeOffset = 84
      // If the connection is gone, the kernel returns the listener. It reports root as the owner of a closed socket.
      guard reply.getInteger(at: typeOffset, endianness: .host) == byFamily,
        reply.getInteger(at: destinationPortOffset) == UInt16(destination.port ?? 0),
        reply.getInteger(at: inodeOffset) != UInt32(0)
      else { return nil }
      return reply.getInteger(at: userOffset, endianness: .host)
    #else
      return nil
    #endif
  }

  private static func paddedIPAddressBytes(of address: SocketAddress) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: 16)
    inet_pton(address.protocol.rawValue, address.ipAddress ?? "", &bytes)
    return bytes
  }
}
