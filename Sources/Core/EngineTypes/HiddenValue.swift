import Crypto
import SimBase

/// What a captured swarm holds in place of a string that may contain a credential: the harmless part of the string,
/// and a marker with a salted digest of all of it. An example is `DATABASE_URL=postgres://db [hidden-5f1c09ab-3e7d1]`.
///
/// The digest has only 20 bits, on purpose. It misses one change in a million, and it also accepts one wrong guess in
/// a million, so trying all passwords does not single out a strong one. It does confirm a guess from a short list.
public struct HiddenValue: Sendable, Equatable {
  /// The part of the string that is still readable.
  public let kept: String
  private let salt: String
  private let digest: String

  private static let markerStart: String = "[hidden-"
  private static let saltDigits: Int = 8
  private static let digestDigits: Int = 5
  private static let markerLength: Int = markerStart.utf8.count + saltDigits + digestDigits + 2

  /// Hides a string or the content of a config. One that is hidden already keeps its marker.
  public init(hiding plain: some Collection<UInt8>, keeping kept: String = "", salt: UInt32) {
    let earlier = HiddenValue(bytes: plain)
    self.kept = kept
    self.salt = earlier?.salt ?? hexText([24, 16, 8, 0].map { (shift: UInt32) in UInt8((salt >> shift) & 255) })
    digest = earlier?.digest ?? Self.digest(of: plain, salt: self.salt)
  }

  /// Reads a string that ends with a marker; nil for any other.
  public init?(_ text: String) { self.init(bytes: text.utf8) }

  /// Reads content that ends with a marker; nil for any other.
  public init?(bytes: some Collection<UInt8>) {
    let marker = bytes.suffix(Self.markerLength)
    guard marker.count == Self.markerLength, marker.starts(with: Self.markerStart.utf8) else { return nil }
    let rest = String(decoding: marker.dropFirst(Self.markerStart.utf8.count), as: UTF8.self)
    salt = String(rest.prefix(Self.saltDigits))
    digest = String(rest.dropLast().suffix(Self.digestDigits))
    guard rest == "\(salt)-\(digest)]", (salt + digest).allSatisfy(\.isHexDigit) else { return nil }
    let start = String(decoding: bytes.dropLast(Self.markerLength), as: UTF8.self)
    kept = start.hasSuffix(" ") ? String(start.dropLast()) : start
  }

  /// The string that is stored: the readable part and the marker.
  public var text: String {
    let separator = kept.isEmpty || kept.hasSuffix("=") ? "" : " "
    return "\(kept)\(separator)\(Self.markerStart)\(salt)-\(digest)]"
  }

  /// Returns whether this is the string that was hidden. For a variable, that is the whole `NAME=value`.
  public func matches(_ plainText: String) -> Bool { matches(bytes: plainText.utf8) }

  /// Returns whether this is the content that was hidden.
  public func matches(bytes: some Collection<UInt8>) -> Bool { Self.digest(of: bytes, salt: salt) == digest }

  private static func digest(of plain: some Collection<UInt8>, salt: String) -> String {
    String(hexText(SHA256.digest(Array(salt.utf8) + plain)).prefix(digestDigits))
  }
}
