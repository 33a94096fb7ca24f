/// The ID of a host on the simulated network.
public struct HostID: Hashable, Comparable, BitwiseCopyable, Sendable {
  /// The host's number, starting at 0.
  public var number: UInt32
  public init(_ number: Int) { self.number = UInt32(number) }
  /// The host's number as an array index.
  public var index: Int { Int(number) }
  public static func < (a: HostID, b: HostID) -> Bool { a.number < b.number }
}

/// The ID of a simulated connection. IDs are never reused.
public struct ConnectionID: Hashable, Comparable, BitwiseCopyable, Sendable {
  /// The connection's number, starting at 1.
  public var number: UInt64
  public init(number: UInt64) { self.number = number }
  public static func < (a: ConnectionID, b: ConnectionID) -> Bool { a.number < b.number }
}

/// An IP address and port. Two hosts may share an IP address and differ by port.
public struct NetAddress: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The IP address as text, such as `10.99.0.11` or `[::1]`.
  public var ip: String
  /// The port number, from 1 to 65535.
  public var port: UInt16

  /// The wildcard address, meaning all of a host's addresses.
  public static let anyIP = "0.0.0.0"
  public static let loopbackIP = "127.0.0.1"

  public init(ip: String, port: UInt16) {
    self.ip = ip
    self.port = port
  }

  /// Parses `10.99.0.11:2377`, using `defaultPort` if the port is omitted. Nil if the port is invalid.
  public init?(_ text: String, defaultPort: UInt16) {
    guard let colon = text.lastIndex(of: ":") else {
      self.init(ip: text, port: defaultPort)
      return
    }
    guard let port = UInt16(text[text.index(after: colon)...]) else { return nil }
    self.init(ip: String(text[..<colon]), port: port)
  }

  /// Whether this is a loopback or wildcard address.
  public var isLocal: Bool { ip == NetAddress.anyIP || ip.hasPrefix("127.") || ip == "[::1]" }

  /// The address and port as text, such as `10.99.0.11:2377`.
  public var description: String { "\(ip):\(port)" }

  /// Orders by the IP address's text, then by port.
  public static func < (a: NetAddress, b: NetAddress) -> Bool { a.ip != b.ip ? a.ip < b.ip : a.port < b.port }
}
