// Scanning of plain, quoted and block scalars.

/// The whitespace between two words of a YAML scalar. A single line break becomes a space. Several consecutive line
/// breaks become one fewer.
private struct YAMLFoldedWhitespace {
  var blanks: [UInt8] = []
  var firstBreak: [UInt8] = []
  var moreBreaks: [UInt8] = []
  var hasBreak = false

  mutating func consume(from source: inout YAMLSourceReader) {
    if source.isLineBreak() {
      if hasBreak {
        moreBreaks += source.consumeLineBreak()
      } else {
        blanks = []
        firstBreak = source.consumeLineBreak()
        hasBreak = true
      }
    } else if hasBreak {
      source.skipCharacter()
    } else {
      source.copyCharacter(to: &blanks)
    }
  }

  /// The bytes that the whitespace folds to.
  var folded: [UInt8] {
    if !hasBreak { return blanks }
    if firstBreak != [0x0A] { return firstBreak + moreBreaks }
    return moreBreaks.isEmpty ? [0x20] : moreBreaks
  }
}

extension YAMLScanner {
  // MARK: Plain

  /// Scans an unquoted scalar. `endsLine` tells whether the next token is on a new line.
  mutating func scanPlainScalar() throws(YAMLError) -> (token: YAMLToken, endsLine: Bool) {
    let start = source.mark
    var end = start
    var text: [UInt8] = []
    var gap = YAMLFoldedWhitespace()
    while !source.isAtDocumentMarker(madeOf: "-"), !source.isAtDocumentMarker(madeOf: "."),
      source[0] != UInt8(ascii: "#")
    {
      while !source.isBlankOrLineEnd(), !endsPlainScalar {
        text += gap.folded
        gap = YAMLFoldedWhitespace()
        source.copyCharacter(to: &text)
        end = source.mark
      }
      guard source.isBlank() || source.isLineBreak() else { break }
      while source.isBlank() || source.isLineBreak() {
        if gap.hasBreak, source.mark.column <= indent, source[0] == UInt8(ascii: "\t") {
          throw scanError("found a tab character that violates indentation", since: start)
        }
        gap.consume(from: &source)
      }
      if !isInFlow, source.mark.column <= indent { break }
    }
    return (
      YAMLToken(kind: .scalar(String(decoding: text, as: UTF8.self), isPlain: true), start: start, end: end),
      gap.hasBreak
    )
  }

  private var endsPlainScalar: Bool {
    switch Unicode.Scalar(source[0]) {
    case ":": source.isBlankOrLineEnd(ahead: 1)
    case ",", "?", "[", "]", "{", "}": isInFlow
    default: false
    }
  }

  // MARK: In quotes

  mutating func scanQuotedScalar() throws(YAMLError) -> YAMLToken {
    let start = source.mark
    let quote = source[0]
    source.skipCharacter()
    var text: [UInt8] = []
    while true {
      if source.isAtDocumentMarker(madeOf: "-") || source.isAtDocumentMarker(madeOf: ".") {
        throw scanError("found unexpected document indicator", since: start)
      }
      if source.isAtEnd { throw scanError("found unexpected end of stream", since: start) }
      var gap = YAMLFoldedWhitespace()
      while !source.isBlankOrLineEnd() {
        if source[0] == quote {
          guard quote == UInt8(ascii: "'"), source[1] == quote else { break }
          source.skipCharacter()
          source.copyCharacter(to: &text)
        } else if source[0] == UInt8(ascii: "\\"), quote == UInt8(ascii: "\"") {
          if source.isLineBreak(ahead: 1) {
            // An escaped line break joins the lines without a space.
            source.skipCharacter()
            source.consumeLineBreak()
            gap.hasBreak = true
            break
          }
          try scanEscape(to: &text, since: start)
        } else {
          source.copyCharacter(to: &text)
        }
      }
      if source[0] == quote { break }
      while source.isBlank() || source.isLineBreak() { gap.consume(from: &source) }
      text += gap.folded
    }
    source.skipCharacter()
    return YAMLToken(
      kind: .scalar(String(decoding: text, as: UTF8.self), isPlain: false), start: start, end: source.mark)
  }

  private static let escapes: [Unicode.Scalar: Unicode.Scalar] = [
    "0": "\0", "a": "\u{07}", "b": "\u{08}", "t": "\t", "\t": "\t", "n": "\n", "v": "\u{0B}", "f": "\u{0C}", "r": "\r",
    "e": "\u{1B}", " ": " ", "\"": "\"", "'": "'", "\\": "\\", "N": "\u{85}", "_": "\u{A0}", "L": "\u{2028}",
    "P": "\u{2029}",
  ]

  private mutating func scanEscape(to text: inout [UInt8], since start: YAMLPosition) throws(YAMLError) {
    let letter = Unicode.Scalar(source[1])
    if let meaning = YAMLScanner.escapes[letter] {
      text += Array(String(meaning).utf8)
      source.skipCharacter()
      source.skipCharacter()
      return
    }
    guard let length = ["x": 2, "u": 4, "U": 8][letter] else {
      throw scanError("found unknown escape character", since: start)
    }
    source.skipCharacter()
    source.skipCharacter()
    var value: UInt32 = 0
    for index in 0..<length {
      guard let digit = source.digitValue(ahead: index, radix: 16) else {
        throw scanError("did not find expected hexdecimal number", since: start)
      }
      value = value << 4 | UInt32(digit)
    }
    guard let character = Unicode.Scalar(value) else {
      throw scanError("found invalid Unicode character escape code", since: start)
    }
    text += Array(String(character).utf8)
    for _ in 0..<length { source.skipCharacter() }
  }

  // MARK: In blocks

  /// Scans a block scalar: `|` keeps line breaks and `>` folds them. The header may have `-` or `+` to strip or keep
  /// trailing breaks, and a digit for the indentation.
  mutating func scanBlockScalar(foldsLineBreaks folds: Bool) throws(YAMLError) -> YAMLToken {
    let start = source.mark
    source.skipCharacter()
    let (chomping, depth) = try scanBlockHeader(since: start)
    var column = depth.map { max(indent, 0) + $0 }
    var text: [UInt8] = []
    var firstBreak: [UInt8] = []
    var (moreBreaks, end) = try scanBlockScalarLineBreaks(column: &column, since: start)
    var wasIndented = false
    while source.mark.column == column, !source.isAtEnd {
      let isIndented = source.isBlank()
      if folds, !wasIndented, !isIndented, firstBreak == [0x0A] {
        if moreBreaks.isEmpty { text.append(0x20) }
      } else {
        text += firstBreak
      }
      text += moreBreaks
      wasIndented = isIndented
      while !source.isLineEnd() { source.copyCharacter(to: &text) }
      firstBreak = source.consumeLineBreak()
      (moreBreaks, end) = try scanBlockScalarLineBreaks(column: &column, since: start)
    }
    if chomping != UInt8(ascii: "-") { text += firstBreak }
    if chomping == UInt8(ascii: "+") { text += moreBreaks }
    return YAMLToken(kind: .scalar(String(decoding: text, as: UTF8.self), isPlain: false), start: start, end: end)
  }

  private mutating func scanBlockHeader(since start: YAMLPosition) throws(YAMLError) -> (chomping: UInt8?, depth: Int?)
  {
    var chomping: UInt8?
    var depth: Int?
    for _ in 0..<2 {
      if chomping == nil, source[0] == UInt8(ascii: "+") || source[0] == UInt8(ascii: "-") {
        chomping = source[0]
      } else if depth == nil, let digit = source.digitValue() {
        if digit == 0 { throw scanError("found an indentation indicator equal to 0", since: start) }
        depth = digit
      } else {
        break
      }
      source.skipCharacter()
    }
    source.skipBlanks()
    source.skipComment()
    if !source.isLineEnd() { throw scanError("did not find expected comment or line break", since: start) }
    source.consumeLineBreak()
    return (chomping, depth)
  }

  /// Skips the indentation and empty lines in a block scalar. If the indentation `column` is nil, it is set from the
  /// first non-empty line.
  private mutating func scanBlockScalarLineBreaks(
    column: inout Int?, since start: YAMLPosition
  ) throws(YAMLError) -> (breaks: [UInt8], end: YAMLPosition) {
    var breaks: [UInt8] = []
    var end = source.mark
    var deepest = 0
    while true {
      while source[0] == UInt8(ascii: " "), source.mark.column < column ?? .max { source.skipCharacter() }
      deepest = max(deepest, source.mark.column)
      if source[0] == UInt8(ascii: "\t"), source.mark.column < column ?? .max {
        throw scanError("found a tab character where an indentation space is expected", since: start)
      }
      guard source.isLineBreak() else { break }
      breaks += source.consumeLineBreak()
      end = source.mark
    }
    if column == nil { column = max(deepest, indent + 1, 1) }
    return (breaks, end)
  }
}
