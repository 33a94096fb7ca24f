/// The backslash escapes that stand for one byte in a text tool. Each tool has its own, and GNU's differ from BusyBox's.
///
/// Source: runs of the real tools, in `Tests/Data/Sentences/escapes.txt`.
struct CharacterEscapes: Sendable {
  /// The letters of its control characters, such as `r` for a carriage return.
  private let controls: String
  /// The letters that begin a number: `x` a hexadecimal one, `o` an octal one and `d` a decimal one.
  private var numbers: String = ""
  /// Whether digits directly after the backslash are an octal number.
  private var hasOctal: Bool = false
  /// Whether `\cA` is Ctrl+A, and a number's letter without digits is that letter.
  private var isOfGNUSed: Bool = false

  static let gnuSed: Self = Self(controls: "afnrtv", numbers: "dox", isOfGNUSed: true)
  static let busyboxSed: Self = Self(controls: "nrt")
  static let gnuTr: Self = Self(controls: "abfnrtv", hasOctal: true)
  static let awk: Self = Self(controls: "abfnrtv", numbers: "x", hasOctal: true)
  /// Those of BusyBox's `tr` and `awk`.
  static let busybox: Self = Self(controls: "abefnrtv", numbers: "x", hasOctal: true)
  /// Source: musl `src/regex/regcomp.c`.
  static let muslRegex: Self = Self(controls: "aefnrt", numbers: "x")

  private static let controlBytes: KeyValuePairs<Character, UInt8> = [
    "a": 7, "b": 8, "t": 9, "n": 10, "v": 11, "f": 12, "r": 13, "e": 27,
  ]

  /// Consumes the escape whose backslash is just before `offset`. Returns nil and consumes nothing if it is none of these.
  func read(_ bytes: [UInt8], at offset: inout Int) -> UInt8? {
    guard offset < bytes.count else { return nil }
    let letter: Character = Character(UnicodeScalar(bytes[offset]))
    if controls.contains(letter) {
      offset += 1
      return Self.controlBytes.first { $0.key == letter }?.value
    }
    if isOfGNUSed, letter == "c", offset + 1 < bytes.count {
      offset += 2
      let key: UInt8 = bytes[offset - 1]
      return ((97...122).contains(key) ? key - 32 : key) ^ 64
    }
    guard numbers.contains(letter) else { return hasOctal ? Self.readNumber(bytes, at: &offset, base: 8) : nil }
    var end: Int = offset + 1
    let number: UInt8? = Self.readNumber(bytes, at: &end, base: letter == "x" ? 16 : letter == "o" ? 8 : 10)
    guard let byte = number ?? (isOfGNUSed ? bytes[offset] : nil) else { return nil }
    offset = end
    return byte
  }

  /// Decodes these escapes in a text. `other` gives what becomes of a backslash and any other byte.
  func decode(_ bytes: [UInt8], other: (UInt8) -> [UInt8]) -> [UInt8] {
    var decoded: [UInt8] = []
    var offset: Int = 0
    while offset < bytes.count {
      offset += 1
      if bytes[offset - 1] != UInt8(ascii: "\\") || offset == bytes.count {
        decoded.append(bytes[offset - 1])
      } else if let byte = read(bytes, at: &offset) {
        decoded.append(byte)
      } else {
        decoded += other(bytes[offset])
        offset += 1
      }
    }
    return decoded
  }

  private static func readNumber(_ bytes: [UInt8], at offset: inout Int, base: Int) -> UInt8? {
    let digits: [Int] = bytes[offset...].prefix(base == 16 ? 2 : 3)
      .map { Character(UnicodeScalar($0)).hexDigitValue ?? base }.prefix { $0 < base }
    if digits.isEmpty { return nil }
    offset += digits.count
    return UInt8(truncatingIfNeeded: digits.reduce(0) { $0 * base + $1 })
  }
}
