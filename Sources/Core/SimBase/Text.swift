// String helpers that avoid a dependency on Foundation: hexadecimal, base 36, trimming and searching.

/// The bytes as lower-case hexadecimal digits.
public func hexText(_ bytes: some Sequence<UInt8>) -> String {
  var text: [UInt8] = []
  text.reserveCapacity(2 * bytes.underestimatedCount)
  for byte in bytes {
    text.append(hexDigits[Int(byte >> 4)])
    text.append(hexDigits[Int(byte & 15)])
  }
  return String(decoding: text, as: UTF8.self)
}

/// The bytes as one big-endian number in base 36 (digits, then lower-case letters), zero-padded on the left to `width`.
public func base36Text(_ bytes: [UInt8], width: Int) -> String {
  var number = bytes
  var digits: [UInt8] = []
  while number.contains(where: { $0 != 0 }) {
    var remainder = 0
    for i in number.indices {
      let value = remainder << 8 | Int(number[i])
      number[i] = UInt8(value / 36)
      remainder = value % 36
    }
    digits.append(base36Digits[remainder])
  }
  while digits.count < width { digits.append(UInt8(ascii: "0")) }
  digits.reverse()
  return String(decoding: digits, as: UTF8.self)
}

let hexDigits = Array("0123456789abcdef".utf8)
let base36Digits = Array("0123456789abcdefghijklmnopqrstuvwxyz".utf8)

extension StringProtocol {
  /// The text without white space at its ends.
  public func trimmed() -> String {
    var rest = self[...]
    while let first = rest.first, first.isWhitespace { rest = rest.dropFirst() }
    while let last = rest.last, last.isWhitespace { rest = rest.dropLast() }
    return String(rest)
  }

  /// Where `needle` first occurs, or nil. An empty needle is found at the start.
  public func firstRange(of needle: String) -> Range<Index>? {
    if needle.isEmpty { return startIndex..<startIndex }
    let pattern = Array(needle.utf8)
    let bytes = Substring(self).utf8
    let found =
      bytes.withContiguousStorageIfAvailable { $0.firstOffset(of: pattern) }
      ?? Array(bytes).withUnsafeBufferPointer { $0.firstOffset(of: pattern) }
    guard let found else { return nil }
    let start = bytes.index(bytes.startIndex, offsetBy: found)
    return start..<bytes.index(start, offsetBy: pattern.count)
  }

  /// Whether `needle` occurs anywhere.
  public func includes(_ needle: String) -> Bool { firstRange(of: needle) != nil }

  /// Returns the string with every occurrence of `needle` replaced.
  public func replacing(_ needle: String, with other: String) -> String {
    var result = ""
    var rest = String(self)[...]
    while !needle.isEmpty, let hit = rest.firstRange(of: needle) {
      result += rest[..<hit.lowerBound] + other
      rest = rest[hit.upperBound...]
    }
    return result + rest
  }

  /// The text in quotes, as Go's `%q` writes it in errors.
  public var goQuoted: String {
    var result: [UInt8] = []
    result.reserveCapacity(utf8.count + 8)
    result.append(UInt8(ascii: "\""))
    for byte in utf8 {
      switch Unicode.Scalar(byte) {
      case "\"": result += "\\\"".utf8
      case "\\": result += "\\\\".utf8
      case "\n": result += "\\n".utf8
      case "\r": result += "\\r".utf8
      case "\t": result += "\\t".utf8
      case "\u{07}": result += "\\a".utf8
      case "\u{08}": result += "\\b".utf8
      case "\u{0B}": result += "\\v".utf8
      case "\u{0C}": result += "\\f".utf8
      case "\0"..<" ", "\u{7F}": result += "\\x\(hexText([byte]))".utf8
      default: result.append(byte)
      }
    }
    result.append(UInt8(ascii: "\""))
    return String(decoding: result, as: UTF8.self)
  }

  /// Pads the string on the right with spaces to `width` characters.
  public func padded(to width: Int) -> String {
    let missing = width - count
    return missing > 0 ? self + String(repeating: " ", count: missing) : String(self)
  }

  /// Pads the string on the left to `width` characters.
  public func leftPadded(to width: Int, with filler: Character = " ") -> String {
    String(repeating: filler, count: Swift.max(0, width - count)) + self
  }

  /// The decimal number without the zeros at the end of its fraction, and without a point that is then last.
  public var withoutTrailingZeros: String {
    guard contains("."), let last = lastIndex(where: { $0 != "0" }) else { return String(self) }
    return String(self[last] == "." ? self[..<last] : self[...last])
  }
}

/// Returns the first of the `known` words that is closest to `word`, ignoring case; nil if none is within the given
/// edit distance.
public func closestMatch(to word: String, among known: [String], within maxEditDistance: Int = 2) -> String? {
  let near = known.map { (distance: editDistance(from: $0.lowercased(), to: word.lowercased()), word: $0) }
  return near.min { $0.distance < $1.distance }.flatMap { $0.distance <= maxEditDistance ? $0.word : nil }
}

/// Returns the Levenshtein distance: the number of insertions, deletions and substitutions between two strings.
private func editDistance(from a: String, to b: String) -> Int {
  let other = Array(b.utf8)
  var row = Array(0...other.count)
  for (i, byte) in a.utf8.enumerated() {
    var diagonal = row[0]
    row[0] = i + 1
    for (j, there) in other.enumerated() {
      let cost = diagonal + (byte == there ? 0 : 1)
      diagonal = row[j + 1]
      row[j + 1] = min(cost, row[j] + 1, row[j + 1] + 1)
    }
  }
  return row[other.count]
}

extension [UInt8] {
  /// Returns whether the bytes contain the UTF-8 encoding of `needle`.
  public func includes(_ needle: String) -> Bool {
    withUnsafeBufferPointer { $0.firstOffset(of: Array(needle.utf8)) != nil }
  }
}

extension UnsafeBufferPointer<UInt8> {
  fileprivate func firstOffset(of pattern: [UInt8]) -> Int? {
    guard let first = pattern.first else { return 0 }
    return indices.first { self[$0] == first && self[$0...].starts(with: pattern) }
  }
}

/// Returns the path without repeated slashes, `.` and `..`. It cannot leave its root.
public func cleanPath(_ path: String) -> String {
  var parts: [Substring] = []
  for part in path.split(separator: "/") where part != "." {
    if part == ".." { _ = parts.popLast() } else { parts.append(part) }
  }
  return (path.hasPrefix("/") ? "/" : "") + parts.joined(separator: "/")
}
