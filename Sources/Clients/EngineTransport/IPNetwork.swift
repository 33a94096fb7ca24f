import DockerCLI

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// A range of IPv4 or IPv6 addresses, such as `10.0.0.0/8`.
package struct IPNetwork: Sendable {
  package static let loopback: [IPNetwork] = ["127.0.0.0/8", "::1/128"].compactMap { IPNetwork(cidr: $0) }

  private let bits: [Bool]
  private let prefixLength: Int

  /// Parses `ADDRESS/LENGTH`; nil for any other text.
  package init?(cidr: String) {
    guard let (start, length) = cidr.splitOnce("/"), let bits = Self.bits(ofAddress: start), let count = Int(length),
      (0...bits.count).contains(count)
    else { return nil }
    self.bits = bits
    prefixLength = count
  }

  /// Returns false for a text that is no IP address.
  package func contains(address text: String) -> Bool {
    guard let address = Self.bits(ofAddress: text), address.count == bits.count else { return false }
    return address.prefix(prefixLength) == bits.prefix(prefixLength)
  }

  /// Returns the bytes of an IP address; nil for any other text.
  static func bytes(ofAddress text: String) -> [UInt8]? {
    let isVersion6 = text.contains(":")
    var bytes = [UInt8](repeating: 0, count: isVersion6 ? 16 : 4)
    return inet_pton(isVersion6 ? AF_INET6 : AF_INET, text, &bytes) == 1 ? bytes : nil
  }

  private static func bits(ofAddress text: String) -> [Bool]? {
    bytes(ofAddress: text)?.flatMap { (byte: UInt8) in (0..<8).map { (index: UInt8) in byte & (0x80 >> index) != 0 } }
  }
}
