/// Encodes and decodes base64. Source: RFC 4648.
public enum Base64 {
  private static let standard = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)

  /// Encodes bytes in the standard alphabet, padded with `=` by default.
  public static func encode(_ bytes: some Collection<UInt8>, padded: Bool = true) -> String {
    var text: [UInt8] = []
    text.reserveCapacity((bytes.count + 2) / 3 * 4)
    var (word, bits): (UInt32, UInt32) = (0, 0)
    for byte in bytes {
      word = word << 8 | UInt32(byte)
      bits += 8
      while bits >= 6 {
        bits -= 6
        text.append(standard[Int(word >> bits & 63)])
      }
    }
    if bits > 0 { text.append(standard[Int(word << (6 - bits) & 63)]) }
    while padded && text.count % 4 != 0 { text.append(UInt8(ascii: "=")) }
    return String(decoding: text, as: UTF8.self)
  }

  /// Decodes standard or URL-safe base64, with or without padding; nil if the text is invalid.
  public static func decode(_ text: String) -> [UInt8]? {
    var bytes: [UInt8] = []
    var (word, bits): (UInt32, UInt32) = (0, 0)
    var digits = text.utf8[...]
    while digits.last == UInt8(ascii: "=") { digits.removeLast() }
    if digits.count % 4 == 1 { return nil }
    for digit in digits {
      guard let value = sextetValue(of: digit) else { return nil }
      word = word << 6 | UInt32(value)
      bits += 6
      if bits >= 8 {
        bits -= 8
        bytes.append(UInt8(truncatingIfNeeded: word >> bits))
      }
    }
    return bytes
  }

  /// A base64 decoding error.
  public struct CorruptInputError: Error, Equatable {
    /// The byte offset of the invalid input.
    public let byteOffset: Int
  }

  /// Decodes padded base64 in the standard alphabet only, skipping line breaks. Truncated input is reported at the
  /// start of its last group of four characters.
  ///
  /// Source: Go `encoding/base64` (`decodeQuantum`).
  public static func decodeStrictly(_ text: String) throws(CorruptInputError) -> [UInt8] {
    let isBreak = { (byte: UInt8) in byte == UInt8(ascii: "\n") || byte == UInt8(ascii: "\r") }
    let text = Array(text.utf8)
    let pad = UInt8(ascii: "=")
    var bytes: [UInt8] = []
    bytes.reserveCapacity(text.count / 4 * 3)
    var word = UInt32(0)
    var held = 0
    var next = 0
    while next < text.count {
      let digit = text[next]
      next += 1
      if isBreak(digit) { continue }
      if let value = sextetValue(of: digit), digit != UInt8(ascii: "-"), digit != UInt8(ascii: "_") {
        word = word << 6 | UInt32(value)
        held += 1
        if held == 4 {
          for shift in [UInt32(16), 8, 0] { bytes.append(UInt8(truncatingIfNeeded: word >> shift)) }
          word = 0
          held = 0
        }
        continue
      }
      guard digit == pad, held >= 2 else { throw CorruptInputError(byteOffset: next - 1) }
      if held == 2 {
        while next < text.count, isBreak(text[next]) { next += 1 }
        if next == text.count { throw CorruptInputError(byteOffset: next) }
        if text[next] != pad { throw CorruptInputError(byteOffset: next - 1) }
        next += 1
      }
      while next < text.count, isBreak(text[next]) { next += 1 }
      if next < text.count { throw CorruptInputError(byteOffset: next) }
      bytes.append(UInt8(truncatingIfNeeded: held == 2 ? word >> 4 : word >> 10))
      if held == 3 { bytes.append(UInt8(truncatingIfNeeded: word >> 2)) }
      return bytes
    }
    if held > 0 { throw CorruptInputError(byteOffset: next - held) }
    return bytes
  }

  private static func sextetValue(of digit: UInt8) -> UInt8? {
    switch digit {
    case UInt8(ascii: "A")...UInt8(ascii: "Z"): digit - UInt8(ascii: "A")
    case UInt8(ascii: "a")...UInt8(ascii: "z"): digit - UInt8(ascii: "a") + 26
    case UInt8(ascii: "0")...UInt8(ascii: "9"): digit - UInt8(ascii: "0") + 52
    case UInt8(ascii: "+"), UInt8(ascii: "-"): 62
    case UInt8(ascii: "/"), UInt8(ascii: "_"): 63
    default: nil
    }
  }
}
