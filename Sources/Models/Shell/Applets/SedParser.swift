import SimBase

/// Parses a `sed` script.
struct SedParser {
  struct ParseError: Error { var message: String }

  private let bytes: [UInt8]
  private var at = 0
  private let isExtended: Bool
  private let isBusybox: Bool
  private let directory: String
  private var escapes: CharacterEscapes { isBusybox ? .busyboxSed : .gnuSed }

  init(_ text: String, isExtended: Bool, isBusybox: Bool, directory: String) {
    self.isBusybox = isBusybox
    bytes = Array(text.utf8)
    self.isExtended = isExtended
    self.directory = directory
  }

  mutating func parseCommands() throws(ParseError) -> [SedFilter.Command] {
    var commands: [SedFilter.Command] = []
    var depth = 0
    while true {
      skipWhile { $0 == 32 || (9...13).contains($0) || $0 == UInt8(ascii: ";") }
      guard at < bytes.count else { break }
      if bytes[at] == UInt8(ascii: "#") {
        skipWhile { $0 != newlineByte }
        continue
      }
      let command = try parseCommand()
      if case .open = command.action { depth += 1 }
      if case .close = command.action { depth -= 1 }
      if depth < 0 { throw ParseError(message: "unexpected '}'") }
      commands.append(command)
    }
    if depth > 0 { throw ParseError(message: "unmatched '{'") }
    return commands
  }

  private mutating func parseCommand() throws(ParseError) -> SedFilter.Command {
    var first = try parseAddress()
    var second: SedFilter.Address?
    // `0,/re/` is the range that may end on the first line; starting at line 1 differs only if that line matches.
    if case .line(0)? = first { first = .line(1) }
    if first != nil, peek == UInt8(ascii: ",") {
      at += 1
      skipBlanks()
      if peek == UInt8(ascii: "+") {
        at += 1
        second = .following(parseNumber() ?? 0)
      } else {
        second = try parseAddress()
        if second == nil { throw ParseError(message: "unexpected ','") }
      }
    }
    skipBlanks()
    var isNegated = false
    while peek == UInt8(ascii: "!") {
      isNegated = true
      at += 1
      skipBlanks()
    }
    guard let letter = peek else { throw ParseError(message: "missing command") }
    at += 1
    return SedFilter.Command(first: first, second: second, isNegated: isNegated, action: try parseAction(letter))
  }

  private mutating func parseAddress() throws(ParseError) -> SedFilter.Address? {
    skipBlanks()
    switch peek {
    case UInt8(ascii: "$"):
      at += 1
      return .last
    case UInt8(ascii: "/"), UInt8(ascii: "\\"):
      if peek == UInt8(ascii: "\\") { at += 1 }
      let delimiter = bytes[min(at, bytes.count - 1)]
      at += 1
      let text = try readUntilDelimiter(delimiter, isRegex: true)
      let ignoresCase = peek == UInt8(ascii: "I")
      if ignoresCase { at += 1 }
      return .regex(text.isEmpty ? nil : try compileRegex(text, ignoresCase: ignoresCase))
    default:
      guard let line = parseNumber() else { return nil }
      if peek == UInt8(ascii: "~") {
        at += 1
        return .step(first: line, by: parseNumber() ?? 0)
      }
      return .line(line)
    }
  }

  private mutating func parseAction(_ letter: UInt8) throws(ParseError) -> SedFilter.Action {
    switch Character(UnicodeScalar(letter)) {
    case "{": return .open
    case "}": return .close
    case "s": return .substitute(try parseSubstitution())
    case "y": return .translate(try parseTranslation())
    case "d": return .delete
    case "D": return .deleteFirst
    case "p": return .print
    case "P": return .printFirst
    case "=": return .printNumber
    case "q", "Q":
      skipBlanks()
      return .quit(parseNumber() ?? 0, prints: letter == UInt8(ascii: "q"))
    case "a": return .append(parseTextArgument())
    case "i": return .insert(parseTextArgument())
    case "c": return .change(parseTextArgument())
    case "n": return .next
    case "N": return .appendNext
    case "h": return .hold
    case "H": return .holdAppend
    case "g": return .get
    case "G": return .getAppend
    case "x": return .exchange
    case ":": return .label(parseLabel())
    case "b": return .branch(parseLabel())
    case "t": return .branchIfChanged(parseLabel())
    case "w": return .write(FileTree.absolutePath(parseLabel(), from: directory))
    default: throw ParseError(message: "unsupported command \(Character(UnicodeScalar(letter)))")
    }
  }

  // MARK: Pieces

  private var peek: UInt8? { at < bytes.count ? bytes[at] : nil }

  private mutating func skipWhile(_ predicate: (UInt8) -> Bool) { while let byte = peek, predicate(byte) { at += 1 } }
  private mutating func skipBlanks() { skipWhile { $0 == 32 || $0 == 9 } }

  private mutating func parseNumber() -> Int? {
    let start = at
    skipWhile(isDigit)
    return Int(String(decoding: bytes[start..<at], as: UTF8.self))
  }

  private mutating func parseLabel() -> String {
    skipBlanks()
    let start = at
    skipWhile { $0 != newlineByte && $0 != UInt8(ascii: ";") && $0 != UInt8(ascii: "}") }
    return String(decoding: bytes[start..<at], as: UTF8.self).trimmed()
  }

  /// Parses the text argument of `a`, `i` or `c`, from the same line or from the lines after a backslash.
  /// Blanks after the backslash belong to the text, which is how an indented line is inserted.
  private mutating func parseTextArgument() -> String {
    skipBlanks()
    if peek == UInt8(ascii: "\\") {
      at += 1
      if peek == newlineByte { at += 1 }
    }
    let start: Int = at
    while let byte = peek, byte != newlineByte { at += byte == UInt8(ascii: "\\") && at + 1 < bytes.count ? 2 : 1 }
    return String(decoding: escapes.decode(Array(bytes[start..<at])) { [$0] }, as: UTF8.self)
  }

  /// Reads up to the delimiter and consumes it. A backslash before the delimiter is dropped.
  private mutating func readUntilDelimiter(_ delimiter: UInt8, isRegex: Bool) throws(ParseError) -> [UInt8] {
    var text: [UInt8] = []
    var isInBracket = false
    while let byte = peek, byte != delimiter || isInBracket {
      at += 1
      if byte == UInt8(ascii: "\\"), let next = peek, !isInBracket || next != UInt8(ascii: "]") {
        at += 1
        if next == delimiter { text.append(next) } else { text += [byte, next] }
        continue
      }
      if isRegex && byte == UInt8(ascii: "[") && !isInBracket {
        isInBracket = true
        text.append(byte)
        // A `]` directly after `[` or `[^` is a literal member of the bracket expression.
        if peek == UInt8(ascii: "^") { _ = (text.append(bytes[at]), at += 1) }
        if peek == UInt8(ascii: "]") { _ = (text.append(bytes[at]), at += 1) }
        continue
      }
      if byte == UInt8(ascii: "]") { isInBracket = false }
      text.append(byte)
    }
    guard at < bytes.count else { throw ParseError(message: "unmatched '\(Character(UnicodeScalar(delimiter)))'") }
    at += 1
    return text
  }

  private func compileRegex(_ text: [UInt8], ignoresCase: Bool) throws(ParseError) -> PosixRegex {
    do throws(PosixRegex.CompileError) {
      return try PosixRegex(
        bytes: escapes.decode(text) { [UInt8(ascii: "\\"), $0] }, isExtended: isExtended, ignoresCase: ignoresCase,
        hasPerlEscapes: isBusybox)
    } catch {
      throw ParseError(message: "bad regex '\(String(decoding: text, as: UTF8.self))': \(error.message)")
    }
  }

  private mutating func parseSubstitution() throws(ParseError) -> SedFilter.Substitution {
    guard let delimiter = peek else { throw ParseError(message: "bad option in substitution expression") }
    at += 1
    let pattern = try readUntilDelimiter(delimiter, isRegex: true)
    let replacement = try readUntilDelimiter(delimiter, isRegex: false)
    var substitution = SedFilter.Substitution(regex: nil, replacement: parseReplacement(replacement))
    var ignoresCase = false
    flags: while let byte = peek {
      switch byte {
      case UInt8(ascii: "g"): substitution.isGlobal = true
      case UInt8(ascii: "p"): substitution.prints = true
      case UInt8(ascii: "i"), UInt8(ascii: "I"): ignoresCase = true
      case UInt8(ascii: "0")...UInt8(ascii: "9"):
        substitution.occurrence = max(1, parseNumber() ?? 1)
        continue flags
      case UInt8(ascii: "w"):
        at += 1
        substitution.file = FileTree.absolutePath(parseLabel(), from: directory)
        break flags
      case newlineByte, 32, 9, UInt8(ascii: ";"), UInt8(ascii: "}"), UInt8(ascii: "#"): break flags
      default: throw ParseError(message: "bad option in substitution expression")
      }
      at += 1
    }
    if !pattern.isEmpty { substitution.regex = try compileRegex(pattern, ignoresCase: ignoresCase) }
    if let groupCount = substitution.regex?.groupCount, !isBusybox {
      for case .group(let number) in substitution.replacement where number > groupCount {
        throw ParseError(message: "invalid reference \\\(number) on `s' command's RHS")
      }
    }
    return substitution
  }

  /// Parses the replacement of an `s` command, with `&`, `\1`, `\n` and GNU's case conversions.
  private func parseReplacement(_ bytes: [UInt8]) -> [SedFilter.ReplacementPiece] {
    var pieces: [SedFilter.ReplacementPiece] = []
    var plain: [UInt8] = []
    func flushLiteralText() {
      if !plain.isEmpty { pieces.append(.text(plain)) }
      plain = []
    }
    var at = 0
    while at < bytes.count {
      let byte = bytes[at]
      at += 1
      if byte == UInt8(ascii: "&") {
        flushLiteralText()
        pieces.append(.group(0))
      } else if byte == UInt8(ascii: "\\"), at < bytes.count {
        if let decoded = escapes.read(bytes, at: &at) {
          plain.append(decoded)
          continue
        }
        let next = bytes[at]
        at += 1
        switch next {
        case UInt8(ascii: "0")...UInt8(ascii: "9"):
          flushLiteralText()
          pieces.append(.group(Int(next - 48)))
        case _ where isBusybox: plain.append(next)
        case UInt8(ascii: "U"): _ = (flushLiteralText(), pieces.append(.change(.upper)))
        case UInt8(ascii: "L"): _ = (flushLiteralText(), pieces.append(.change(.lower)))
        case UInt8(ascii: "u"): _ = (flushLiteralText(), pieces.append(.change(.upperNext)))
        case UInt8(ascii: "l"): _ = (flushLiteralText(), pieces.append(.change(.lowerNext)))
        case UInt8(ascii: "E"): _ = (flushLiteralText(), pieces.append(.change(.end)))
        default: plain.append(next)
        }
      } else {
        plain.append(byte)
      }
    }
    flushLiteralText()
    return pieces
  }

  private mutating func parseTranslation() throws(ParseError) -> [UInt8: [UInt8]] {
    guard let delimiter = peek else { throw ParseError(message: "strings for y command are different lengths") }
    at += 1
    let from: [UnicodeScalar] = try readCharacters(upTo: delimiter)
    let to: [UnicodeScalar] = try readCharacters(upTo: delimiter)
    guard from.count == to.count, from.allSatisfy(\.isASCII) else {
      throw ParseError(message: "strings for y command are different lengths")
    }
    var map: [UInt8: [UInt8]] = [:]
    for (one, other) in zip(from, to) where map[UInt8(one.value)] == nil {
      map[UInt8(one.value)] = Array(String(Character(other)).utf8)
    }
    return map
  }

  private mutating func readCharacters(upTo delimiter: UInt8) throws(ParseError) -> [UnicodeScalar] {
    let written: [UInt8] = try readUntilDelimiter(delimiter, isRegex: false)
    return Array(String(decoding: escapes.decode(written) { [$0] }, as: UTF8.self).unicodeScalars)
  }
}
