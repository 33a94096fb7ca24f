/// A user's text file, decoded into lines whatever its encoding and line endings.
///
/// A byte-order mark is skipped, and LF, CRLF and CR endings are accepted. A line that is not valid UTF-8 is read as
/// Latin-1; strict callers check `firstGuessedLine` and reject the file. Each line keeps its original bytes, so editing
/// one line leaves the others unchanged.
public struct DecodedTextFile: Sendable, Equatable {
  /// One line of the file.
  public struct Line: Sendable, Equatable {
    /// The decoded text, without the line ending.
    public let text: String
    /// The line's original bytes.
    public let bytes: [UInt8]
    /// The line ending: `\n`, `\r\n` or `\r`. The last line may have none.
    fileprivate var end: String
  }

  /// The file's detected encoding.
  public let encoding: TextEncoding
  /// The file's lines. A trailing line ending does not add an empty line.
  public private(set) var lines: [Line] = []
  /// The 1-based number of the first line that is not valid Unicode and was therefore decoded by guessing; nil if all
  /// lines are valid.
  public private(set) var firstGuessedLine: Int?
  private let mark: [UInt8]

  /// Detects the encoding of a file's bytes and decodes them into lines.
  public init(_ bytes: [UInt8]) {
    let (form, mark) = TextEncoding.detectEncoding(of: bytes)
    self.mark = mark
    for (saved, end) in DecodedTextFile.splitLines(bytes[mark.count...], encoding: form) {
      var text = form.decodeText(of: saved)
      if form.encodeText(text) != saved {
        firstGuessedLine = firstGuessedLine ?? lines.count + 1
        if form == .utf8 { text = TextEncoding.latin1.decodeText(of: saved) }
      }
      lines.append(Line(text: text, bytes: saved, end: end))
    }
    encoding = form == .utf8 && mark.isEmpty && firstGuessedLine != nil ? .latin1 : form
  }

  /// Splits an already decoded string into lines.
  public static func lines(of text: String) -> [String] { DecodedTextFile(Array(text.utf8)).lines.map(\.text) }

  /// The whole text with LF line endings and no byte-order mark.
  public var text: String { lines.map { $0.end.isEmpty ? $0.text : $0.text + "\n" }.joined() }

  /// The file's bytes.
  public var bytes: [UInt8] { mark + lines.flatMap { $0.bytes + (encoding.encodeText($0.end) ?? []) } }

  /// Replaces a 0-based range of lines, using the file's encoding and the preceding line's ending. Returns false and
  /// changes nothing if the encoding cannot represent the new text.
  public mutating func tryReplaceLines(_ range: Range<Int>, with texts: [String]) -> Bool {
    let end = lines.prefix(max(range.lowerBound, 1)).last { !$0.end.isEmpty }?.end ?? "\n"
    let others = texts.compactMap { text in encoding.encodeText(text).map { Line(text: text, bytes: $0, end: end) }
    }
    if others.count < texts.count { return false }
    if range.lowerBound > 0, !others.isEmpty { lines[range.lowerBound - 1].end = end }
    lines.replaceSubrange(range, with: others)
    return true
  }

  /// Splits text into lines. It works on bytes, because Swift treats `\r\n` as a single `Character` that is not equal
  /// to `\n`.
  private static func splitLines(_ bytes: ArraySlice<UInt8>, encoding form: TextEncoding) -> [(
    bytes: [UInt8], end: String
  )] {
    let feed = form.encodeText("\n") ?? []
    let back = form.encodeText("\r") ?? []
    let width = feed.count
    func byteOffsets(ofCodeUnit unit: [UInt8]) -> [Int] {
      stride(from: bytes.startIndex, through: bytes.endIndex - width, by: width).filter {
        bytes[$0] == unit[0] && bytes[$0 + width - 1] == unit[width - 1]
      }
    }
    let feeds = byteOffsets(ofCodeUnit: feed)
    var lines: [(bytes: [UInt8], end: String)] = []
    var start = bytes.startIndex
    for index in (feeds.isEmpty ? byteOffsets(ofCodeUnit: back) : feeds) + [bytes.endIndex] where start < bytes.endIndex
    {
      var line = bytes[start..<index]
      var end = if index == bytes.endIndex { "" } else if feeds.isEmpty { "\r" } else { "\n" }
      while line.suffix(width).elementsEqual(back) {
        line.removeLast(width)
        end = "\r" + end
      }
      lines.append((Array(line), end))
      start = index + width
    }
    return lines
  }
}

/// The character encoding of a text file.
public enum TextEncoding: Sendable, Equatable {
  case utf8
  /// UTF-16 in either byte order. Windows calls it Unicode, and PowerShell's `>` writes it.
  case utf16(isBigEndian: Bool)
  /// Latin-1 with the additions of Windows code page 1252: one byte for each character.
  case latin1

  /// Whether the encoding is UTF-16 of either byte order.
  public var isUTF16: Bool { self != .utf8 && self != .latin1 }

  private static let latinCharacters: [Unicode.Scalar] = {
    var all = (UInt8.min...UInt8.max).map { Unicode.Scalar($0) }
    all.replaceSubrange(0x80..<0xA0, with: "€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8D}Ž\u{8F}\u{90}‘’“”•–—˜™š›œ\u{9D}žŸ".unicodeScalars)
    return all
  }()

  /// Detects the encoding from the byte-order mark, or from the zero bytes of ASCII characters in UTF-16.
  fileprivate static func detectEncoding(of bytes: [UInt8]) -> (TextEncoding, mark: [UInt8]) {
    for form in [TextEncoding.utf8, .utf16(isBigEndian: false), .utf16(isBigEndian: true)] {
      if let mark = form.encodeText("\u{FEFF}"), bytes.starts(with: mark) { return (form, mark) }
    }
    let zeros = bytes.prefix(4).map { $0 == 0 }
    let alternate = zeros == [true, false, true, false] || zeros == [false, true, false, true]
    return (alternate ? .utf16(isBigEndian: zeros[0]) : .utf8, [])
  }

  fileprivate func decodeText(of bytes: [UInt8]) -> String {
    switch self {
    case .utf8: return String(decoding: bytes, as: UTF8.self)
    case .latin1: return String(String.UnicodeScalarView(bytes.map { Self.latinCharacters[Int($0)] }))
    case .utf16(let isBigEndian):
      let units = stride(from: 1, to: bytes.count, by: 2).map { index -> UInt16 in
        let unit = UInt16(bytes[index - 1]) << 8 | UInt16(bytes[index])
        return isBigEndian ? unit : unit.byteSwapped
      }
      return String(decoding: units, as: UTF16.self)
    }
  }

  /// Encodes a text; nil if this encoding cannot represent one of its characters.
  public func encodeText(_ text: String) -> [UInt8]? {
    switch self {
    case .utf8: return Array(text.utf8)
    case .latin1:
      let codes = text.unicodeScalars.compactMap { Self.latinCharacters.firstIndex(of: $0) }
      return codes.count == text.unicodeScalars.count ? codes.map { UInt8($0) } : nil
    case .utf16(let isBigEndian):
      return text.utf16.flatMap { unit -> [UInt8] in
        let (high, low) = (UInt8(unit >> 8), UInt8(unit & 0xFF))
        return isBigEndian ? [high, low] : [low, high]
      }
    }
  }
}
