import SimBase

/// A position in the YAML text. Lines and columns are 0-based and count characters.
struct YAMLPosition: Sendable, Equatable {
  /// The offset from the start of the text, in characters.
  var index = 0
  var line = 0
  var column = 0
}

/// The YAML input and the scanner's position in it.
struct YAMLSourceReader {
  /// Validated UTF-8, padded with zeros to allow lookahead.
  private let bytes: [UInt8]
  private let end: Int
  private var offset = 0
  private(set) var mark = YAMLPosition()

  /// Decodes and validates YAML input in UTF-8, or in UTF-16 as Windows editors save it.
  init(_ raw: [UInt8]) throws(YAMLError) {
    guard let converted = raw.convertedFromMarkedUTF16 else { throw YAMLError("incomplete UTF-16 character", line: 1) }
    guard let decoded = String(validating: converted, as: UTF8.self) else {
      // go-yaml has a distinct message for each kind of encoding error.
      try YAMLSourceReader.validateCharacters(converted)
      throw YAMLError("invalid length of a UTF-8 sequence", line: 1)
    }
    let text = Array(decoded.withUnixLineEnds.utf8)
    try YAMLSourceReader.validateCharacters(text)
    end = text.count
    bytes = text + [0, 0, 0, 0]
  }

  /// The byte at an offset from the current position; zero past the end.
  subscript(ahead: Int) -> UInt8 { bytes[min(offset + ahead, end)] }

  var isAtEnd: Bool { offset >= end }

  // MARK: Lookahead

  /// Returns whether the byte that is `ahead` bytes after the current position is a space or tab.
  func isBlank(ahead: Int = 0) -> Bool { self[ahead] == UInt8(ascii: " ") || self[ahead] == UInt8(ascii: "\t") }

  /// Returns whether a line break starts `ahead` bytes after the current position. YAML 1.1's Unicode line breaks count
  /// too.
  func isLineBreak(ahead: Int = 0) -> Bool {
    switch self[ahead] {
    case 0x0A, 0x0D: true
    case 0xC2: self[ahead + 1] == 0x85
    case 0xE2: self[ahead + 1] == 0x80 && (self[ahead + 2] == 0xA8 || self[ahead + 2] == 0xA9)
    default: false
    }
  }

  /// Returns whether the line or the whole text ends `ahead` bytes after the current position.
  func isLineEnd(ahead: Int = 0) -> Bool { self[ahead] == 0 || isLineBreak(ahead: ahead) }

  /// Returns whether the byte that is `ahead` bytes after the current position is a space, a tab, a line break or the
  /// end of the text.
  func isBlankOrLineEnd(ahead: Int = 0) -> Bool { isBlank(ahead: ahead) || isLineEnd(ahead: ahead) }

  /// Whether the current character is a letter, a digit, `_` or `-`.
  var isWordCharacter: Bool {
    switch self[0] {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
      UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"), UInt8(ascii: "-"):
      true
    default: false
    }
  }

  /// Returns the value of the digit that is `ahead` bytes after the current position; nil if it is not a digit in this
  /// radix.
  func digitValue(ahead: Int = 0, radix: Int = 10) -> Int? {
    Character(Unicode.Scalar(self[ahead])).hexDigitValue.flatMap { $0 < radix ? $0 : nil }
  }

  /// Returns whether the current line starts with a document marker: `---` or `...`, depending on `character`.
  func isAtDocumentMarker(madeOf character: Unicode.Scalar) -> Bool {
    let byte = UInt8(ascii: character)
    return mark.column == 0 && self[0] == byte && self[1] == byte && self[2] == byte && isBlankOrLineEnd(ahead: 3)
  }

  // MARK: Advancing

  /// Skips one character, which must not be a line break.
  mutating func skipCharacter() {
    offset += YAMLSourceReader.utf8SequenceLength(leadByte: bytes[offset])
    mark.index += 1
    mark.column += 1
  }

  /// Consumes and copies one character, which must not be a line break.
  mutating func copyCharacter(to text: inout [UInt8]) {
    let width = YAMLSourceReader.utf8SequenceLength(leadByte: bytes[offset])
    text += bytes[offset..<offset + width]
    skipCharacter()
  }

  /// Skips a line break and returns its normalized bytes.
  @discardableResult
  mutating func consumeLineBreak() -> [UInt8] {
    guard isLineBreak() else { return [] }
    let width = YAMLSourceReader.utf8SequenceLength(leadByte: self[0])
    let meaning = width == 3 ? Array(bytes[offset..<offset + 3]) : [0x0A]
    offset += width
    mark = YAMLPosition(index: mark.index + 1, line: mark.line + 1, column: 0)
    return meaning
  }

  mutating func skipBlanks() { while isBlank() { skipCharacter() } }

  /// Skips to the end of the line if a comment starts here.
  mutating func skipComment() {
    if self[0] == UInt8(ascii: "#") { while !isLineEnd() { skipCharacter() } }
  }

  /// Moves to the next line, as if the text ended with a line break.
  mutating func advancePastFinalLine() {
    if mark.column != 0 { mark = YAMLPosition(index: mark.index, line: mark.line + 1, column: 0) }
  }

  // MARK: Bytes

  private static func utf8SequenceLength(leadByte lead: UInt8) -> Int {
    switch lead {
    case ..<0x80: 1
    case ..<0xE0: 2
    case ..<0xF0: 3
    default: 4
    }
  }

  /// Throws at the first invalid UTF-8 sequence or character that YAML forbids.
  private static func validateCharacters(_ bytes: [UInt8]) throws(YAMLError) {
    var line = 1
    var offset = 0
    while offset < bytes.count {
      let lead = bytes[offset]
      if lead & 0xC0 == 0x80 || lead >= 0xF8 { throw YAMLError("invalid leading UTF-8 octet", line: line) }
      let width = utf8SequenceLength(leadByte: lead)
      if offset + width > bytes.count { throw YAMLError("incomplete UTF-8 octet sequence", line: line) }
      var value = width == 1 ? UInt32(lead) : UInt32(lead) & (0x7F >> UInt32(width))
      for octet in bytes[offset + 1..<offset + width] {
        if octet & 0xC0 != 0x80 { throw YAMLError("invalid trailing UTF-8 octet", line: line) }
        value = value << 6 | UInt32(octet & 0x3F)
      }
      switch value {
      case 0x0A: line += 1
      case 0x09, 0x0D, 0x20...0x7E, 0x85, 0xA0...0xD7FF, 0xE000...0xFFFD, 0x10000...0x10FFFF: break
      default: throw YAMLError("control characters are not allowed", line: line)
      }
      offset += width
    }
  }
}
