/// The `%XX` escapes of URLs, forms and gRPC messages. Source: RFC 3986, 2.1.
public enum PercentEncoding {
  /// Escapes every byte except letters, digits, `-._~` and the characters in `allowed`.
  public static func encode(_ bytes: some Sequence<UInt8>, allowing allowed: String = "") -> String {
    var result = ""
    for byte in bytes {
      if isUnreserved(byte) || allowed.utf8.contains(byte) {
        result.unicodeScalars.append(Unicode.Scalar(byte))
      } else {
        result += "%" + hexText([byte]).uppercased()
      }
    }
    return result
  }

  /// Escapes a string so that it can be any one component of a URL.
  public static func encode(_ text: String) -> String { encode(text.utf8) }

  /// Decodes escapes such as `%2F`, and leaves invalid ones unchanged. In queries and forms, `+` stands for a space.
  public static func decode(_ bytes: some Collection<UInt8>, plusIsSpace: Bool = false) -> [UInt8] {
    var result: [UInt8] = []
    result.reserveCapacity(bytes.count)
    var rest = bytes[...]
    while let byte = rest.popFirst() {
      if byte == UInt8(ascii: "%") {
        let digits = rest.prefix(2).compactMap { Character(Unicode.Scalar($0)).hexDigitValue }
        if digits.count == 2 {
          result.append(UInt8(digits[0] * 16 + digits[1]))
          rest = rest.dropFirst(2)
          continue
        }
      }
      result.append(plusIsSpace && byte == UInt8(ascii: "+") ? UInt8(ascii: " ") : byte)
    }
    return result
  }

  /// Decodes the escapes in a string, and reads the result as UTF-8.
  public static func decodeText(_ text: some StringProtocol, plusIsSpace: Bool = false) -> String {
    String(decoding: decode(text.utf8, plusIsSpace: plusIsSpace), as: UTF8.self)
  }

  private static func isUnreserved(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "a")...UInt8(ascii: "z"),
      UInt8(ascii: "0")...UInt8(ascii: "9"):
      true
    default: "-._~".utf8.contains(byte)
    }
  }
}
