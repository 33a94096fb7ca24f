/// Tokenizes an `awk` program, one token ahead. A slash is an operator unless the parser asks for a regex literal.
///
/// The parser backtracks by restoring a copy of the lexer.
///
/// Source: POSIX.1-2017, `awk`, lexical conventions.
struct AwkLexer {
  typealias ParseError = AwkParser.ParseError

  enum Token: Equatable {
    case number(Double)
    case text(String)
    case name(String)
    /// A name directly followed by `(`, which starts a function call.
    case callName(String)
    case sign(String)
    case newline
    case end
  }

  private let bytes: [UInt8]
  private let isBusybox: Bool
  private var at = 0
  private(set) var token = Token.newline

  init(_ text: String, isBusybox: Bool) {
    bytes = Array(text.utf8)
    self.isBusybox = isBusybox
  }

  mutating func advanceToNextToken() throws(ParseError) {
    while at < bytes.count {
      if bytes[at] == 32 || bytes[at] == 9 || bytes[at] == 13 {
        at += 1
      } else if bytes[at] == UInt8(ascii: "\\"), at + 1 < bytes.count, bytes[at + 1] == newlineByte {
        at += 2
      } else if bytes[at] == UInt8(ascii: "#") {
        while at < bytes.count, bytes[at] != newlineByte { at += 1 }
      } else {
        break
      }
    }
    guard at < bytes.count else {
      token = .end
      return
    }
    let byte = bytes[at]
    if byte == newlineByte {
      at += 1
      token = .newline
    } else if byte == UInt8(ascii: "\"") {
      token = .text(try readStringLiteral())
    } else if isDigit(byte) || (byte == UInt8(ascii: ".") && at + 1 < bytes.count && isDigit(bytes[at + 1])) {
      token = .number(readNumberLiteral())
    } else if canStartVariableName(byte) {
      let start = at
      while at < bytes.count, isVariableNameByte(bytes[at]) { at += 1 }
      let name = String(decoding: bytes[start..<at], as: UTF8.self)
      token = at < bytes.count && bytes[at] == UInt8(ascii: "(") ? .callName(name) : .name(name)
    } else {
      token = .sign(try readOperator())
    }
  }

  private mutating func readOperator() throws(ParseError) -> String {
    let signs = [
      "&&", "||", "!~", "==", "<=", ">=", "!=", "++", "--", "+=", "-=", "*=", "/=", "%=", "^=", ">>", "{", "}", "(",
      ")",
      "[", "]", ";", ",", "+", "-", "*", "/", "%", "^", "!", ">", "<", "|", "?", ":", "~", "$", "=",
    ]
    for sign in signs where bytes[at...].starts(with: sign.utf8) {
      at += sign.utf8.count
      return sign
    }
    throw ParseError(message: "Unexpected token")
  }

  private mutating func readNumberLiteral() -> Double {
    let start = at
    at = AwkValue.endOfNumber(in: bytes, from: start)
    return Double(String(decoding: bytes[start..<at], as: UTF8.self)) ?? 0
  }

  private mutating func readStringLiteral() throws(ParseError) -> String {
    at += 1
    let start: Int = at
    while at < bytes.count, bytes[at] != UInt8(ascii: "\"") { at += bytes[at] == UInt8(ascii: "\\") ? 2 : 1 }
    guard at < bytes.count else { throw ParseError(message: "Unexpected end of string") }
    at += 1
    return AwkEscapes.string(Array(bytes[start..<at - 1]), isBusybox: isBusybox)
  }

  /// Reads a regex literal whose opening slash was already read as an operator token.
  mutating func readRegexLiteral() throws(ParseError) -> PosixRegex {
    if token == .sign("/=") { at -= 1 }
    var text: [UInt8] = []
    var isInBracket = false
    while at < bytes.count, bytes[at] != UInt8(ascii: "/") || isInBracket {
      if bytes[at] == UInt8(ascii: "\\"), at + 1 < bytes.count {
        if bytes[at + 1] != UInt8(ascii: "/") { text.append(bytes[at]) }
        at += 1
      } else if bytes[at] == UInt8(ascii: "[") {
        isInBracket = true
      } else if bytes[at] == UInt8(ascii: "]") {
        isInBracket = false
      }
      text.append(bytes[at])
      at += 1
    }
    guard at < bytes.count else { throw ParseError(message: "Unexpected end of input in regex") }
    at += 1
    try advanceToNextToken()
    do throws(PosixRegex.CompileError) {
      return try AwkEscapes.regex(text)
    } catch {
      throw ParseError(message: "bad regex: \(error.message)")
    }
  }
}
