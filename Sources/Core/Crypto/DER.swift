import SimBase

/// Encodes the ASN.1 DER types that certificates and keys need. Source: ITU-T X.690; RFC 5280.
public enum DER {
  /// The OID of the common name (CN) attribute.
  public static let commonName = oid(0x55, 4, 3)
  /// The OID of the X.509 key usage extension, which says what a key may be used for.
  public static let keyUsage = oid(0x55, 0x1D, 15)
  /// The OID of the X.509 extension that lists a server's host names and addresses.
  public static let subjectAlternativeName = oid(0x55, 0x1D, 17)
  /// The OID of the X.509 extension that says whether a certificate may sign other certificates.
  public static let basicConstraints = oid(0x55, 0x1D, 19)
  /// The OID of the X.509 extension that identifies a certificate's own key.
  public static let subjectKeyIdentifier = oid(0x55, 0x1D, 14)
  /// The OID of the X.509 extension that identifies the key that signed a certificate.
  public static let authorityKeyIdentifier = oid(0x55, 0x1D, 35)
  /// The OID of the X.509 extension that lists a certificate's purposes.
  public static let extendedKeyUsage = oid(0x55, 0x1D, 37)
  /// The OID of the extended key usage that allows TLS client authentication.
  public static let clientAuthentication = oid(0x2B, 6, 1, 5, 5, 7, 3, 2)
  /// The OID of an elliptic-curve public key.
  public static let ecPublicKey = oid(0x2A, 0x86, 0x48, 0xCE, 0x3D, 2, 1)
  /// The OID of the curve P-256.
  public static let prime256v1 = oid(0x2A, 0x86, 0x48, 0xCE, 0x3D, 3, 1, 7)
  /// The signature algorithm ECDSA with SHA-256.
  public static let ecdsaWithSHA256 = oid(0x2A, 0x86, 0x48, 0xCE, 0x3D, 4, 3, 2)

  /// Encodes an object identifier.
  public static func oid(_ bytes: UInt8...) -> [UInt8] { [0x06, UInt8(bytes.count)] + bytes }
  /// Encodes a SEQUENCE.
  public static func sequence(_ parts: [UInt8]...) -> [UInt8] { encodeValue(tag: 0x30, content: parts.flatMap { $0 }) }
  /// Encodes a SET. The caller must sort the values.
  public static func encodeSet(_ parts: [UInt8]...) -> [UInt8] { encodeValue(tag: 0x31, content: parts.flatMap { $0 }) }
  /// Encodes a PrintableString.
  public static func printableString(_ text: String) -> [UInt8] { encodeValue(tag: 0x13, content: Array(text.utf8)) }
  /// Encodes an OCTET STRING.
  public static func octetString(_ bytes: [UInt8]) -> [UInt8] { encodeValue(tag: 0x04, content: bytes) }
  /// The encoding of the BOOLEAN true.
  public static let booleanTrue: [UInt8] = [0x01, 1, 0xFF]
  /// Encodes a BIT STRING whose last `unusedBits` bits are padding.
  public static func bitString(_ bytes: [UInt8], unusedBits: UInt8 = 0) -> [UInt8] {
    encodeValue(tag: 0x03, content: [unusedBits] + bytes)
  }

  /// Encodes a non-negative INTEGER from its big-endian bytes.
  public static func integer(_ bytes: [UInt8]) -> [UInt8] {
    let digits = Array(bytes.drop { $0 == 0 })
    let needsSign = digits.first.map { $0 > 0x7F } ?? true
    return encodeValue(tag: 0x02, content: (needsSign ? [0] : []) + digits)
  }

  /// Encodes a date as UTCTime before 2050 and as GeneralizedTime from then on.
  public static func encodeTime(_ date: Timestamp) -> [UInt8] {
    let text = date.dateAndTime(separator: "").filter { $0 != "-" && $0 != ":" } + "Z"
    return date.calendar.year < 2050
      ? encodeValue(tag: 0x17, content: Array(text.utf8.dropFirst(2)))
      : encodeValue(tag: 0x18, content: Array(text.utf8))
  }

  /// Encodes a tag, a length and the content.
  public static func encodeValue(tag: UInt8, content: [UInt8]) -> [UInt8] {
    let length: [UInt8]
    switch content.count {
    case ..<128: length = [UInt8(content.count)]
    case ..<256: length = [0x81, UInt8(content.count)]
    default: length = [0x82, UInt8(content.count >> 8), UInt8(content.count & 255)]
    }
    return [tag] + length + content
  }
}

/// One parsed DER value.
public struct DERValue {
  /// The ASN.1 tag.
  public let tag: UInt8
  /// The content bytes of the DER value, without its tag and length.
  public let content: ArraySlice<UInt8>
  /// The value with its tag and length.
  public let encoding: ArraySlice<UInt8>

  /// The children of a sequence, set or tagged value, up to the first malformed one.
  public var parts: [DERValue] {
    var rest = content
    var parts: [DERValue] = []
    while let value = DERValue(takingFrom: &rest) { parts.append(value) }
    return parts
  }

  /// Parses the first DER value in the bytes; nil if it is malformed.
  public init?(_ bytes: [UInt8]) {
    var rest = bytes[...]
    self.init(takingFrom: &rest)
  }

  private init?(takingFrom rest: inout ArraySlice<UInt8>) {
    let start = rest.startIndex
    guard rest.count >= 2 else { return nil }
    tag = rest[start]
    var length = Int(rest[start + 1])
    var offset = start + 2
    if length > 0x80 {
      let digits = length - 0x80
      guard digits <= 3, rest.endIndex - offset >= digits else { return nil }
      length = rest[offset..<offset + digits].reduce(0) { $0 << 8 | Int($1) }
      offset += digits
    }
    guard rest.endIndex - offset >= length else { return nil }
    content = rest[offset..<offset + length]
    encoding = rest[start..<offset + length]
    rest = rest[(offset + length)...]
  }

  /// The value as a UTCTime or GeneralizedTime; nil if it is neither.
  public var time: Timestamp? {
    var text = String(decoding: content, as: UTF8.self)
    if tag == 0x17, let year = Int(text.prefix(2)) { text = (year < 50 ? "20" : "19") + text }
    let digits = Array(text.utf8)
    guard digits.count == 15, digits[14] == UInt8(ascii: "Z") else { return nil }
    func parseDigits(at from: Int, count: Int) -> Int {
      Int(String(decoding: digits[from..<from + count], as: UTF8.self)) ?? 0
    }
    return Timestamp(
      year: parseDigits(at: 0, count: 4), month: parseDigits(at: 4, count: 2), day: parseDigits(at: 6, count: 2),
      hour: parseDigits(at: 8, count: 2), minute: parseDigits(at: 10, count: 2),
      second: parseDigits(at: 12, count: 2))
  }
}
