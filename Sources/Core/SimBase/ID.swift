/// The ID of a Swarm object: 25 characters of `[0-9a-z]`, stored as a typed 128-bit value.
///
/// IDs sort like their text. `Tag` only keeps the ID types distinct: a `NodeID` is not a `TaskID`.
///
/// Source: `control-plane.md` §1.1 (moby/swarmkit `identity/randomid.go`). **Differs from Docker:** the last character is
/// one of `0…e`, so that an ID fits 128 bits; nothing reads meaning into it.
public struct ID<Tag>: Hashable, Comparable, Sendable {
  /// The ID as a 128-bit number. In the ID's text, the last character is a base-15 digit of this number, and the others
  /// are base-36 digits.
  public let raw: UInt128

  /// Creates an ID from its numeric form, when decoding.
  public init(raw: UInt128) { self.raw = raw }

  /// Generates a random ID.
  public init(drawnFrom rng: inout SeededRNG) {
    var number: UInt128 = 0
    for _ in 0..<24 { number = number * 36 + UInt128(rng.nextBelow(36)) }
    raw = number * 15 + UInt128(rng.nextBelow(15))
  }

  /// Parses an ID; nil unless the simulator could have generated it.
  public init?(_ text: String) {
    let bytes = Array(text.utf8)
    guard bytes.count == 25 else { return nil }
    var number: UInt128 = 0
    for (index, byte) in bytes.enumerated() {
      let digit: UInt8
      switch byte {
      case UInt8(ascii: "0")...UInt8(ascii: "9"): digit = byte - UInt8(ascii: "0")
      case UInt8(ascii: "a")...UInt8(ascii: "z"): digit = byte - UInt8(ascii: "a") + 10
      default: return nil
      }
      if index == 24 && digit >= 15 { return nil }
      number = number * (index == 24 ? 15 : 36) + UInt128(digit)
    }
    raw = number
  }

  /// The smallest ID with this prefix, for prefix scans of a sorted map; nil if the prefix is invalid.
  public init?(leastWithPrefix prefix: String) {
    let missing = 25 - prefix.utf8.count
    guard missing >= 0 else { return nil }
    self.init(prefix + String(repeating: "0", count: missing))
  }

  /// Compares numerically, which matches the order of the text.
  @inlinable
  public static func < (a: ID, b: ID) -> Bool { a.raw < b.raw }
}

extension ID: CustomStringConvertible {
  /// The ID as 25 base-36 characters.
  public var description: String {
    // Two 64-bit halves of twelve digits each: 128-bit division is slow, and lists print many IDs.
    let twelve: UInt128 = 4_738_381_338_321_616_896  // 36^12
    let (digits, last) = raw.quotientAndRemainder(dividingBy: 15)
    let halves = digits.quotientAndRemainder(dividingBy: twelve)
    var upper = UInt64(halves.quotient)
    var lower = UInt64(halves.remainder)
    return String(unsafeUninitializedCapacity: 25) { text in
      for index in stride(from: 11, through: 0, by: -1) {
        text[index] = base36Digits[Int(upper % 36)]
        text[index + 12] = base36Digits[Int(lower % 36)]
        upper /= 36
        lower /= 36
      }
      text[24] = base36Digits[Int(last)]
      return 25
    }
  }

  /// The first twelve characters, as Docker's listings show them.
  public var short: String { String(description.prefix(12)) }
}
