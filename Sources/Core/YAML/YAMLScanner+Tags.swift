// Scanning of anchors, aliases, tags and `%` directives.

extension YAMLScanner {
  /// Scans an anchor (`&name`) or an alias (`*name`).
  mutating func scanAnchorOrAlias() throws(YAMLError) -> YAMLToken {
    let start = source.mark
    let isAlias = source[0] == UInt8(ascii: "*")
    source.skipCharacter()
    let name = scanWord()
    guard !name.isEmpty, source.isBlankOrLineEnd() || "?:,]}%@`".utf8.contains(source[0]) else {
      throw scanError("did not find expected alphabetic or numeric character", since: start)
    }
    return YAMLToken(kind: isAlias ? .alias(name) : .anchor(name), start: start, end: source.mark)
  }

  private mutating func scanWord() -> String {
    var text: [UInt8] = []
    while source.isWordCharacter { source.copyCharacter(to: &text) }
    return String(decoding: text, as: UTF8.self)
  }

  // MARK: Tags

  /// Scans a YAML tag: `!suffix`, `!handle!suffix` or `!<uri>`.
  mutating func scanTag() throws(YAMLError) -> YAMLToken {
    let start = source.mark
    var handle = ""
    var suffix: String
    if source[1] == UInt8(ascii: "<") {
      source.skipCharacter()
      source.skipCharacter()
      suffix = try scanTagURI(since: start)
      if source[0] != UInt8(ascii: ">") { throw scanError("did not find the expected '>'", since: start) }
      source.skipCharacter()
    } else {
      handle = try scanTagHandle(since: start)
      if handle.count > 1, handle.hasSuffix("!") {
        suffix = try scanTagURI(since: start)
      } else {
        suffix = try scanTagURI(prefix: String(handle.dropFirst()), isOptional: true, since: start)
        (handle, suffix) = suffix.isEmpty ? ("", "!") : ("!", suffix)
      }
    }
    if !source.isBlankOrLineEnd() { throw scanError("did not find expected whitespace or line break", since: start) }
    return YAMLToken(kind: .tag(handle: handle, suffix: suffix), start: start, end: source.mark)
  }

  private mutating func scanTagHandle(since start: YAMLPosition) throws(YAMLError) -> String {
    if source[0] != UInt8(ascii: "!") { throw scanError("did not find expected '!'", since: start) }
    source.skipCharacter()
    let name = scanWord()
    guard source[0] == UInt8(ascii: "!") else { return "!" + name }
    source.skipCharacter()
    return "!\(name)!"
  }

  /// Scans a tag URI, decoding percent escapes.
  private mutating func scanTagURI(
    prefix head: String = "", isOptional: Bool = false, since start: YAMLPosition
  ) throws(YAMLError) -> String {
    var text = Array(head.utf8)
    while source.isWordCharacter || ";/?:@&=+$,.!~*'()[]%".utf8.contains(source[0]), source[0] != 0 {
      guard source[0] == UInt8(ascii: "%") else {
        source.copyCharacter(to: &text)
        continue
      }
      guard let high = source.digitValue(ahead: 1, radix: 16), let low = source.digitValue(ahead: 2, radix: 16) else {
        throw scanError("did not find URI escaped octet", since: start)
      }
      text.append(UInt8(high << 4 | low))
      for _ in 0..<3 { source.skipCharacter() }
    }
    if text.isEmpty, !isOptional { throw scanError("did not find expected tag URI", since: start) }
    return String(decoding: text, as: UTF8.self)
  }

  // MARK: Directives

  /// Scans a YAML directive: `%YAML 1.1` or `%TAG handle prefix`.
  mutating func scanDirective() throws(YAMLError) -> YAMLToken {
    let start = source.mark
    source.skipCharacter()
    let name = scanWord()
    if name.isEmpty { throw scanError("could not find expected directive name", since: start) }
    if !source.isBlankOrLineEnd() { throw scanError("found unexpected non-alphabetical character", since: start) }
    source.skipBlanks()
    let kind: YAMLToken.Kind
    switch name {
    case "YAML":
      let major = try scanVersionNumber(since: start)
      if source[0] != UInt8(ascii: ".") {
        throw scanError("did not find expected digit or '.' character", since: start)
      }
      source.skipCharacter()
      kind = .version(major: major, minor: try scanVersionNumber(since: start))
    case "TAG":
      let handle = try scanTagHandle(since: start)
      if handle != "!", !handle.hasSuffix("!") { throw scanError("did not find expected '!'", since: start) }
      if !source.isBlank() { throw scanError("did not find expected whitespace", since: start) }
      source.skipBlanks()
      kind = .tagPrefix(handle: handle, prefix: try scanTagURI(since: start))
      if !source.isBlankOrLineEnd() { throw scanError("did not find expected whitespace or line break", since: start) }
    default: throw scanError("found unknown directive name", since: start)
    }
    let end = source.mark
    source.skipBlanks()
    source.skipComment()
    if !source.isLineEnd() { throw scanError("did not find expected comment or line break", since: start) }
    source.consumeLineBreak()
    return YAMLToken(kind: kind, start: start, end: end)
  }

  private mutating func scanVersionNumber(since start: YAMLPosition) throws(YAMLError) -> Int {
    var number = 0
    var length = 0
    while let digit = source.digitValue() {
      length += 1
      if length > 2 { throw scanError("found extremely long version number", since: start) }
      number = number * 10 + digit
      source.skipCharacter()
    }
    if length == 0 { throw scanError("did not find expected version number", since: start) }
    return number
  }
}
