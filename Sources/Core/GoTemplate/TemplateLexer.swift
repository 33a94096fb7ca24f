import SimBase

/// One token of a template.
struct TemplateToken: Sendable, Equatable {
  enum Kind: Sendable, Equatable {
    case text, leftDelimiter, rightDelimiter, space, comment, error, end
    case assign, declare, pipe, leftParen, rightParen
    case character, boolean, characterConstant, dot, field, identifier, keyword, null, number, rawString, string
    case variable
  }

  var kind: Kind
  var text: String
  /// The byte offset of the token's start.
  var offset: Int

  /// The token as error messages quote it.
  var quoted: String {
    switch kind {
    case .end: "EOF"
    case .error: text
    case .keyword, .null, .dot: "<\(text)>"
    default: text.unicodeScalars.count > 10 ? cutText.goQuoted + "..." : text.goQuoted
    }
  }

  private var cutText: String {
    var cut = String.UnicodeScalarView()
    cut.append(contentsOf: text.unicodeScalars.prefix(10))
    return String(cut)
  }
}

/// Splits a template into tokens on demand, so that the earliest error in the text is the one reported.
///
/// Source: Go `text/template/parse/lex.go`.
struct TemplateLexer: Sendable {
  private let bytes: [UInt8]
  private var offset = 0
  private var start = 0
  private var isInAction = false
  private var parenDepth = 0
  private var hasFailed = false

  static let keywords: Set<String> = [
    "block", "break", "continue", "define", "else", "end", "if", "range", "template", "with",
  ]

  init(_ text: String) { bytes = Array(text.utf8) }

  /// Returns the next token. At the end of the text, keeps returning `.end`.
  mutating func next() -> TemplateToken {
    if hasFailed { return TemplateToken(kind: .end, text: "", offset: offset) }
    while true {
      start = offset
      if let token = isInAction ? scanActionToken() : scanText() { return token }
    }
  }

  /// Returns the 1-based line number of a byte offset.
  func lineNumber(at byteOffset: Int) -> Int {
    1 + bytes[..<min(byteOffset, bytes.count)].count { $0 == UInt8(ascii: "\n") }
  }

  // MARK: Text

  /// Scans plain template text, or the `{{` that opens an action. Returns nil if there is no token, for example when
  /// whitespace trimming leaves no text.
  private mutating func scanText() -> TemplateToken? {
    guard !nextBytesMatch("{{") else { return scanLeftDelimiter() }
    while offset < bytes.count, !nextBytesMatch("{{") { offset += 1 }
    if offset >= bytes.count, start == offset { return makeToken(.end) }
    var end = offset
    if hasLeftTrimMarker(after: offset + 2) { while end > start, isSpace(bytes[end - 1]) { end -= 1 } }
    guard end > start else { return nil }
    return TemplateToken(kind: .text, text: text(in: start..<end), offset: start)
  }

  private func hasLeftTrimMarker(after byteOffset: Int) -> Bool {
    byteOffset + 1 < bytes.count && bytes[byteOffset] == UInt8(ascii: "-") && isSpace(bytes[byteOffset + 1])
  }

  private mutating func scanLeftDelimiter() -> TemplateToken? {
    let marker = hasLeftTrimMarker(after: offset + 2) ? 2 : 0
    let inside = offset + 2 + marker
    if bytes[min(inside, bytes.count)...].starts(with: "/*".utf8) {
      offset = inside + 2
      while offset < bytes.count, !nextBytesMatch("*/") { offset += 1 }
      guard offset < bytes.count else { return errorToken("unclosed comment") }
      offset += 2
      guard let trims = upcomingRightDelimiterTrimsSpace() else {
        return errorToken("comment ends before closing delimiter")
      }
      consumeRightDelimiter(trimsWhitespace: trims)
      return nil
    }
    offset += 2
    let token = makeToken(.leftDelimiter)
    offset = inside
    isInAction = true
    parenDepth = 0
    return token
  }

  /// Returns whether the closing `}}` at the current position has a `-` marker that trims the following whitespace; nil
  /// if there is no closing delimiter here.
  private func upcomingRightDelimiterTrimsSpace() -> Bool? {
    if offset + 1 < bytes.count, isSpace(bytes[offset]), bytes[offset + 1] == UInt8(ascii: "-"),
      bytes[min(offset + 2, bytes.count)...].starts(with: "}}".utf8)
    {
      return true
    }
    return nextBytesMatch("}}") ? false : nil
  }

  private mutating func consumeRightDelimiter(trimsWhitespace trimming: Bool) {
    offset += trimming ? 4 : 2
    if trimming { while offset < bytes.count, isSpace(bytes[offset]) { offset += 1 } }
    isInAction = false
  }

  // MARK: Actions

  private mutating func scanActionToken() -> TemplateToken? {
    if let trims = upcomingRightDelimiterTrimsSpace() {
      guard parenDepth == 0 else { return errorToken("unclosed left paren") }
      let token = TemplateToken(kind: .rightDelimiter, text: "}}", offset: trims ? offset + 2 : offset)
      consumeRightDelimiter(trimsWhitespace: trims)
      return token
    }
    guard offset < bytes.count else { return errorToken("unclosed action") }
    let byte = bytes[offset]
    switch byte {
    case _ where isSpace(byte): return scanSpace()
    case _ where isLetter(byte): return scanIdentifier()
    case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "+"), UInt8(ascii: "-"): return scanNumber()
    default: break
    }
    offset += 1
    switch byte {
    case UInt8(ascii: "="): return makeToken(.assign)
    case UInt8(ascii: ":"):
      guard nextBytesMatch("=") else { return errorToken("expected :=") }
      offset += 1
      return makeToken(.declare)
    case UInt8(ascii: "|"): return makeToken(.pipe)
    case UInt8(ascii: "\""):
      return scanQuoted(quote: byte, kind: .string, unterminatedMessage: "unterminated quoted string")
    case UInt8(ascii: "'"):
      return scanQuoted(quote: byte, kind: .characterConstant, unterminatedMessage: "unterminated character constant")
    case UInt8(ascii: "`"):
      while offset < bytes.count, bytes[offset] != byte { offset += 1 }
      guard offset < bytes.count else { return errorToken("unterminated raw quoted string") }
      offset += 1
      return makeToken(.rawString)
    case UInt8(ascii: "$"): return scanFieldOrVariable(.variable, kindIfUnnamed: .variable)
    case UInt8(ascii: "."):
      // A dot that is not followed by a digit is a field or a lone dot, except at the end of the text.
      if offset < bytes.count, !(48...57).contains(bytes[offset]) {
        return scanFieldOrVariable(.field, kindIfUnnamed: .dot)
      }
      offset -= 1
      return scanNumber()
    case UInt8(ascii: "("):
      parenDepth += 1
      return makeToken(.leftParen)
    case UInt8(ascii: ")"):
      parenDepth -= 1
      return parenDepth < 0 ? errorToken("unexpected right paren") : makeToken(.rightParen)
    case 32..<127: return makeToken(.character)
    default: return errorToken("unrecognized character in action: \(describeCodePoint(at: start))")
    }
  }

  private mutating func scanSpace() -> TemplateToken? {
    while offset < bytes.count, isSpace(bytes[offset]) {
      // The space before `-}}` is part of that delimiter.
      if offset + 1 < bytes.count, bytes[offset + 1] == UInt8(ascii: "-"), upcomingRightDelimiterTrimsSpace() == true {
        break
      }
      offset += 1
    }
    return offset > start ? makeToken(.space) : nil
  }

  private mutating func scanIdentifier() -> TemplateToken {
    skipName()
    guard isAtTerminator else { return errorToken("bad character \(describeCodePoint(at: offset))") }
    let word = text(in: start..<offset)
    if TemplateLexer.keywords.contains(word) { return makeToken(.keyword) }
    switch word {
    case "nil": return makeToken(.null)
    case "true", "false": return makeToken(.boolean)
    default: return makeToken(.identifier)
    }
  }

  // Scans the name after a dot or a dollar sign.
  private mutating func scanFieldOrVariable(_ kind: TemplateToken.Kind, kindIfUnnamed alone: TemplateToken.Kind)
    -> TemplateToken
  {
    if isAtTerminator { return makeToken(alone) }
    skipName()
    guard isAtTerminator else { return errorToken("bad character \(describeCodePoint(at: offset))") }
    return makeToken(kind)
  }

  private mutating func scanNumber() -> TemplateToken {
    tryConsumeCharacter(oneOf: "+-")
    var digits = "0123456789_"
    if tryConsumeCharacter(oneOf: "0") {
      if tryConsumeCharacter(oneOf: "xX") {
        digits = "0123456789abcdefABCDEF_"
      } else if tryConsumeCharacter(oneOf: "oO") {
        digits = "01234567_"
      } else if tryConsumeCharacter(oneOf: "bB") {
        digits = "01_"
      }
    }
    while tryConsumeCharacter(oneOf: digits) {}
    if tryConsumeCharacter(oneOf: ".") { while tryConsumeCharacter(oneOf: digits) {} }
    if digits.utf8.count == 11, tryConsumeCharacter(oneOf: "eE") {
      tryConsumeCharacter(oneOf: "+-")
      while tryConsumeCharacter(oneOf: "0123456789_") {}
    }
    tryConsumeCharacter(oneOf: "i")
    if offset < bytes.count, isLetter(bytes[offset]) {
      offset += 1
      return errorToken("bad number syntax: \(text(in: start..<offset).goQuoted)")
    }
    return makeToken(.number)
  }

  private mutating func scanQuoted(quote: UInt8, kind: TemplateToken.Kind, unterminatedMessage message: String)
    -> TemplateToken
  {
    while offset < bytes.count, bytes[offset] != quote, bytes[offset] != UInt8(ascii: "\n") {
      if bytes[offset] == UInt8(ascii: "\\"), offset + 1 < bytes.count, bytes[offset + 1] != UInt8(ascii: "\n") {
        offset += 1
      }
      offset += 1
    }
    guard offset < bytes.count, bytes[offset] == quote else { return errorToken(message) }
    offset += 1
    return makeToken(kind)
  }

  // MARK: Bytes

  private func makeToken(_ kind: TemplateToken.Kind) -> TemplateToken {
    TemplateToken(kind: kind, text: text(in: start..<offset), offset: start)
  }

  private mutating func errorToken(_ message: String) -> TemplateToken {
    hasFailed = true
    return TemplateToken(kind: .error, text: message, offset: start)
  }

  private func text(in range: Range<Int>) -> String { String(decoding: bytes[range], as: UTF8.self) }

  private func nextBytesMatch(_ text: String) -> Bool { bytes[min(offset, bytes.count)...].starts(with: text.utf8) }

  @discardableResult
  private mutating func tryConsumeCharacter(oneOf characters: String) -> Bool {
    guard offset < bytes.count, characters.utf8.contains(bytes[offset]) else { return false }
    offset += 1
    return true
  }

  private mutating func skipName() {
    while offset < bytes.count, isLetter(bytes[offset]) || (48...57).contains(bytes[offset]) { offset += 1 }
  }

  private var isAtTerminator: Bool {
    guard offset < bytes.count else { return true }
    return isSpace(bytes[offset]) || ".,|:()".utf8.contains(bytes[offset]) || nextBytesMatch("}}")
  }

  private func describeCodePoint(at byteOffset: Int) -> String {
    let rest = String(decoding: bytes[min(byteOffset, bytes.count)...], as: UTF8.self)
    guard let scalar = rest.unicodeScalars.first else { return "U+FFFFFFFFFFFFFFFF" }
    let digits = String(scalar.value, radix: 16, uppercase: true)
    return "U+" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits + " '\(Character(scalar))'"
  }

  private func isSpace(_ byte: UInt8) -> Bool { byte == 32 || byte == 9 || byte == 10 || byte == 13 }

  private func isLetter(_ byte: UInt8) -> Bool {
    byte == UInt8(ascii: "_") || (65...90).contains(byte) || (97...122).contains(byte) || byte >= 128
  }
}
