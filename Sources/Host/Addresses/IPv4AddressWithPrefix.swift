import SimBase

/// An IPv4 address with a prefix length, such as `10.0.1.2/24`, the form in which swarm records allocated addresses.
public struct IPv4AddressWithPrefix: Hashable, Sendable, CustomStringConvertible {
  public var address: IPv4Address
  /// The subnet's prefix length, from 0 to 32.
  public var prefixLength: Int

  public init(_ address: IPv4Address, prefixLength: Int) {
    self.address = address
    self.prefixLength = prefixLength
  }

  /// Parses CIDR text such as `10.0.1.2/24`. Returns nil if it is malformed.
  public init?(_ text: String) {
    // Parse in a single pass: the allocator parses a million of these, and splitting would cost ten times as much.
    var (raw, part): (UInt32, UInt32) = (0, 0)
    var digits = 0
    var dots = 0
    var slashes = 0
    for byte in text.utf8 {
      switch byte {
      case UInt8(ascii: "0")...UInt8(ascii: "9"):
        if digits > 0 && part == 0 { return nil }
        part = part * 10 + UInt32(byte - UInt8(ascii: "0"))
        digits += 1
        if part > 255 { return nil }
      case UInt8(ascii: "."), UInt8(ascii: "/"):
        let isDot = byte == UInt8(ascii: ".")
        if digits == 0 || slashes > 0 || isDot != (dots < 3) { return nil }
        raw = raw << 8 | part
        part = 0
        digits = 0
        if isDot { dots += 1 } else { slashes += 1 }
      default: return nil
      }
    }
    guard slashes == 1, digits > 0, part <= 32 else { return nil }
    self.init(IPv4Address(raw: raw), prefixLength: Int(part))
  }

  /// The subnet that the address is in.
  public var subnet: IPv4Subnet { IPv4Subnet(containing: address, prefixLength: prefixLength) }
  /// The address in CIDR notation, such as `10.0.1.2/24`.
  public var description: String {
    let raw = address.raw
    return "\(raw >> 24).\(raw >> 16 & 255).\(raw >> 8 & 255).\(raw & 255)/\(prefixLength)"
  }
}

extension IPv4Subnet {
  /// The subnet's addresses as a range of integers.
  var range: ClosedRange<UInt32> { base.raw...last.raw }
}
