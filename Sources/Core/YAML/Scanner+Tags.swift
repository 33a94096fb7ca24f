// Scanning of anchors, aliases, tags and `%` directives.

extension Scanner {
  /// Scans an anchor (`&name`) or an alias (`*name`).
  mutating func anchor() throws(YAMLError) -> Token {
    let start = source.mark
    let isAlias = source[0] == UInt8(ascii: "*")
    source.skip()
    let name = word()
    guard !name.isEmpty, source.isBlankOrLineEnd() || "?:,]}%@`".utf8.contains(source[0]) else {
      throw scanError("did not find expected alphabetic or numeric character", since: start)
    }
    return Token(kind: isAlias ? .alias(name) : .anchor(name), start: start, end: source.mark)
  }

  private mutating func word() -> String {
    var text: [UInt8] = []
    while source.isWordCharacter { source.copy(to: &text) }
    return String(decoding: text, as: UTF8.self)
  }

  // MARK: Tags

  /// Scans a YAML tag: `!suffix`, `!handle!suffix` or `!<uri>`.
  mutating func tag() throws(YAMLError) -> Token {
    let start = source.mark
    var handle = ""
    var suffix: String
    if source[1] == UInt8(ascii: "<") {
      source.skip()
      source.skip()
      suffix = try tagURI(since: start)
      if source[0] != UInt8(ascii: ">") { throw scanError("did not find the expected '>'", since: start) }
      source.skip()
    } else {
      handle = try tagHandle(since: start)
      if handle.count > 1, handle.hasSuffix("!") {
        suffix = try tagURI(since: start)
      } else {
        suffix = try tagURI(after: String(handle.dropFirst()), isOptional: true, since: start)
        (handle, suffix) = suffix.isEmpty ? ("", "!") : ("!", suffix)
      }
    }
    if !source.isBlankOrLineEnd() { throw scanError("did not find expected whitespace or line break", since: start) }
    return Token(kind: .tag(handle: handle, suffix: suffix), start: start, end: source.mark)
  }

  private mutating func tagHandle(since start: Mark) throws(YAMLError) -> String {
    if source[0] != UInt8(ascii: "!") { throw scanError("did not find expected '!'", since: start) }
    source.skip()
    let name = word()
    guard source[0] == UInt8(ascii: "!") else { return "!" + name }
    source.skip()
    return "!\(name)!"
  }

  /// Scans a tag URI, decoding percent escapes.
  private mutating func tagURI(
    after head: String = "", isOptional: Bool = false, since start: Mark
  ) throws(YAMLError) -> String {
    var text = Array(head.utf8)
    while source.isWordCharacter || ";/?:@&=+$,.!~*'()[]%".utf8.contains(source[0]), source[0] != 0 {
      guard source[0] == UInt8(ascii: "%") else {
        source.copy(to: &text)
        continue
      }
      guard let high = source.digit(1, radix: 16), let low = source.digit(2, radix: 16) else {
        throw scanError("did not find URI escaped octet", since: start)
      }
      text.append(UInt8(high << 4 | low))
      for _ in 0..<3 { source.skip() }
    }
    if text.isEmpty, !isOptional { throw scanError("did not find expected tag URI", since: start) }
    return String(decoding: text, as: UTF8.self)
  }

  // MARK: Directives

  /// Scans a YAML directive: `%YAML 1.1` or `%TAG handle prefix`.
  mutating func directive() throws(YAMLError) -> Token {
    let start = source.mark
    source.skip()
    let name = word()
    if name.isEmpty { throw scanError("could not find expected directive name", since: start) }
    if !source.isBlankOrLineEnd() { throw scanError("found unexpected non-alphabetical character", since: start) }
    source.skipBlanks()
    let kind: Token.Kind
    switch name {
    case "YAML":
      let major = try version(since: start)
      if source[0] != UInt8(ascii: ".") {
        throw scanError("did not find expected digit or '.' character", since: start)
      }
      source.skip()
      kind = .version(major: major, minor: try version(since: start))
    case "TAG":
      let handle = try tagHandle(since: start)
      if handle != "!", !handle.hasSuffix("!") { throw scanError("did not find expected '!'", since: start) }
      if !source.isBlank() { throw scanError("did not find expected whitespace", since: start) }
      source.skipBlanks()
      kind = .tagPrefix(handle: handle, prefix: try tagURI(since: start))
      if !source.isBlankOrLineEnd() { throw scanError("did not find expected whitespace or line break", since: start) }
    default: throw scanError("found unknown directive name", since: start)
    }
    let end = source.mark
    source.skipBlanks()
    source.skipComment()
    if !source.isLineEnd() { throw scanError("did not find expected comment or line break", since: start) }
    source.skipBreak()
    return Token(kind: kind, start: start, end: end)
  }

  private mutating func version(since start: Mark) throws(YAMLError) -> Int {
    var number = 0
    var length = 0
    while let digit = source.digit() {
      length += 1
      if length > 2 { throw scanError("found extremely long version number", since: start) }
      number = number * 10 + digit
      source.skip()
    }
    if length == 0 { throw scanError("did not find expected version number", since: start) }
    return number
  }
}
