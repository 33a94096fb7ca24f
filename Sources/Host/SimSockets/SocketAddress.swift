import SimBase

/// An address and a port: one end of a connection.
public struct SocketAddress: Hashable, Comparable, Sendable {
  /// The address.
  public var ip: IPv4Address
  /// The port.
  public var port: UInt16

  /// An end.
  public init(_ ip: IPv4Address, _ port: UInt16) {
    self.ip = ip
    self.port = port
  }

  /// By address, then by port.
  public static func < (a: SocketAddress, b: SocketAddress) -> Bool { (a.ip, a.port) < (b.ip, b.port) }
}

extension SocketAddress: CustomStringConvertible {
  /// `10.0.1.4:80`.
  public var description: String { "\(ip):\(port)" }
}

extension IPv4Address {
  /// `127.0.0.1`.
  public static let loopback = IPv4Address(127, 0, 0, 1)
  /// Whether it never leaves the machine.
  public var isLoopback: Bool { raw >> 24 == 127 }
}
