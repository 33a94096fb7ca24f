/// An IPv4 or IPv6 address, stored in 128 bits as Go stores it. An IPv4 address is held in IPv4-mapped form.
///
/// Source: Go `net.ParseIP`, which takes `::ffff:10.0.0.1` and `10.0.0.1` for the same address.
public struct DualStackIPAddress: Equatable, Sendable {
  /// The address as a 128-bit number. An IPv4 address is mapped into `::ffff:0:0/96`.
  public let bits: UInt128
  /// Whether the address was written in IPv4 dotted notation.
  public let isDotted: Bool

  /// Reads an IPv4 or IPv6 address; nil for anything else, zones included.
  public init?(_ text: String) {
    if let four = DualStackIPAddress.parseIPv4(text) {
      bits = DualStackIPAddress.mappedPrefix | UInt128(four)
      isDotted = true
    } else if let six = DualStackIPAddress.parseIPv6(text) {
      bits = six
      isDotted = false
    } else {
      return nil
    }
  }

  /// Compares the addresses, ignoring their notation.
  public static func == (a: DualStackIPAddress, b: DualStackIPAddress) -> Bool { a.bits == b.bits }

  /// The address in IPv6 notation, with the longest run of zeros shortened to `::`. Source: RFC 5952.
  public var ipv6Text: String {
    let groups = (0..<8).map { (place: Int) in String(UInt16(truncatingIfNeeded: bits >> (112 - 16 * place)), radix: 16)
    }
    let runs = groups.indices.map { groups[$0...].prefix { $0 == "0" } }
    guard let run = runs.max(by: { $0.count < $1.count }), run.count > 1 else { return groups.joined(separator: ":") }
    return groups[..<run.startIndex].joined(separator: ":") + "::" + groups[run.endIndex...].joined(separator: ":")
  }

  /// Whether this is an IPv4 or IPv4-mapped address.
  public var isMapped: Bool { bits >> 32 == DualStackIPAddress.mappedPrefix >> 32 }

  /// Returns the address with its lowest `hostBits` bits cleared.
  func masked(hostBits: Int) -> DualStackIPAddress {
    DualStackIPAddress(bits: hostBits == 128 ? 0 : (bits >> hostBits) << hostBits, isDotted: isDotted)
  }

  fileprivate init(bits: UInt128, isDotted: Bool) {
    self.bits = bits
    self.isDotted = isDotted
  }

  private static let mappedPrefix: UInt128 = 0xFFFF_0000_0000

  private static func parseIPv4(_ text: String) -> UInt32? {
    let parts = text.split(separator: ".", omittingEmptySubsequences: false)
    guard parts.count == 4 else { return nil }
    var address: UInt32 = 0
    for part in parts {
      // Leading zeros once meant octal, so Go refuses them.
      guard let byte = parseUnsigned(part, radix: 10, maxDigits: 3), byte < 256, part.count == 1 || part.first != "0"
      else {
        return nil
      }
      address = address << 8 | byte
    }
    return address
  }

  private static func parseIPv6(_ text: String) -> UInt128? {
    guard let gap = doubleColonRange(in: text) else {
      guard let groups = parseIPv6Groups(text), groups.count == 8 else { return nil }
      return combineGroups(groups)
    }
    guard let left = parseIPv6Groups(String(text[..<gap.lowerBound])),
      let right = parseIPv6Groups(String(text[gap.upperBound...])),
      left.count + right.count < 8
    else { return nil }
    return combineGroups(left + Array(repeating: 0, count: 8 - left.count - right.count) + right)
  }

  /// Returns the range of `::` in the text.
  private static func doubleColonRange(in text: String) -> Range<String.Index>? {
    var last: String.Index?
    for index in text.indices {
      if text[index] == ":", let last { return last..<text.index(after: index) }
      last = text[index] == ":" ? index : nil
    }
    return nil
  }

  /// Parses an IPv6 address's 16-bit groups. The last two may be in IPv4 notation, and empty text gives no groups.
  private static func parseIPv6Groups(_ text: String) -> [UInt32]? {
    if text.isEmpty { return [] }
    var parts = text.split(separator: ":", omittingEmptySubsequences: false)
    var tail: [UInt32] = []
    if let last = parts.last, last.contains(".") {
      guard let four = parseIPv4(String(last)) else { return nil }
      tail = [four >> 16, four & 0xFFFF]
      parts.removeLast()
    }
    var groups: [UInt32] = []
    for part in parts {
      guard let group = parseUnsigned(part, radix: 16, maxDigits: 4) else { return nil }
      groups.append(group)
    }
    return groups + tail
  }

  private static func parseUnsigned(_ text: Substring, radix: Int, maxDigits digits: Int) -> UInt32? {
    guard (1...digits).contains(text.utf8.count), text.first != "+" else { return nil }
    return UInt32(text, radix: radix)
  }

  private static func combineGroups(_ groups: [UInt32]) -> UInt128 { groups.reduce(0) { $0 << 16 | UInt128($1) } }
}

/// An IPv4 or IPv6 subnet in CIDR form.
///
/// Source: Go `net.ParseCIDR`, `net.IPNet.Contains`.
public struct DualStackSubnet: Sendable {
  private let base: DualStackIPAddress
  private let hostBits: Int

  /// Reads `address/length`; nil for anything else.
  public init?(_ text: String) {
    let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    guard parts.count == 2, let address = DualStackIPAddress(String(parts[0])), parts[1].utf8.count <= 3,
      parts[1].utf8.allSatisfy({ $0 >= 0x30 && $0 <= 0x39 }), let length = Int(parts[1])
    else { return nil }
    let width = address.isDotted ? 32 : 128
    if length > width { return nil }
    hostBits = width - length
    base = address.masked(hostBits: hostBits)
  }

  /// The prefix length in bits.
  public var length: Int { (base.isDotted ? 32 : 128) - hostBits }

  /// Returns the address at an offset from the subnet's first address.
  public func address(at offset: Int) -> DualStackIPAddress {
    DualStackIPAddress(bits: base.bits &+ UInt128(offset), isDotted: base.isDotted)
  }

  /// Returns whether the subnet contains the address. An IPv4 address matches only an IPv4 or IPv4-mapped subnet.
  public func contains(_ address: DualStackIPAddress) -> Bool {
    address.isMapped == base.isMapped && address.masked(hostBits: hostBits) == base
  }

  /// Whether the subnets share an address.
  public func overlaps(_ other: DualStackSubnet) -> Bool { contains(other.base) || other.contains(base) }
}
