/// Splits YAML text into tokens, including those implied by indentation.
///
/// Like go-yaml, it scans two tokens ahead of the parser, so it reports the same first error as `docker stack deploy`.
/// Source: go-yaml v3 `scannerc.go`; YAML 1.2 §6–§8.
struct YAMLScanner {
  /// The start of a token that becomes a mapping key if a `:` follows.
  private struct CandidateMappingKey {
    var isPossible = false
    /// Whether the token must be a key because it starts at the block's indentation column.
    var isRequired = false
    /// The index of the candidate key's first token, counted from the start of the text.
    var token = 0
    var mark = YAMLPosition()
  }

  var source: YAMLSourceReader
  /// The scanned tokens. Those from index `head` on have not been consumed by the parser yet.
  private var tokens: [YAMLToken] = []
  private var head = 0
  private var taken = 0
  private var isReady = false
  /// The indentation column of the current block; -1 outside any block.
  private(set) var indent = -1
  private var outerIndents: [Int] = []
  /// The tokens that may turn out to be mapping keys. There is one entry for block context, and one more for each open
  /// `[` or `{`.
  private var possibleKeys = [CandidateMappingKey()]
  private var mayBeginKey = true

  var isInFlow: Bool { possibleKeys.count > 1 }

  init(_ source: YAMLSourceReader) { self.source = source }

  // MARK: For the parser

  /// Returns the next token without consuming it.
  mutating func peek() throws(YAMLError) -> YAMLToken {
    if !isReady { while try needsMoreTokens() { try scanNextToken() } }
    isReady = true
    return tokens[head]
  }

  /// Consumes the token that `peek` returned.
  mutating func discardPeekedToken() {
    isReady = false
    taken += 1
    head += 1
    if head == 64 {
      tokens.removeFirst(head)
      head = 0
    }
  }

  private mutating func needsMoreTokens() throws(YAMLError) -> Bool {
    if tokens.count - head <= 2 { return true }
    guard let index = possibleKeys.firstIndex(where: { $0.isPossible && $0.token == taken }) else { return false }
    return try isKeyStillPossible(atFlowLevel: index)
  }

  // MARK: Finding tokens

  private mutating func scanNextToken() throws(YAMLError) {
    let before = source.mark
    skipToToken()
    closeBlocks(indentedBeyond: source.mark.column, at: before)
    let next = source[0]
    if next == 0 {
      source.advancePastFinalLine()
      try closeAllBlocks()
      return tokens.append(YAMLToken(kind: .streamEnd, start: source.mark, end: source.mark))
    }
    if source.mark.column == 0, next == UInt8(ascii: "%") {
      try closeAllBlocks()
      return tokens.append(try scanDirective())
    }
    if source.isAtDocumentMarker(madeOf: "-") || source.isAtDocumentMarker(madeOf: ".") {
      try closeAllBlocks()
      return consumeToken(next == UInt8(ascii: "-") ? .documentStart : .documentEnd, length: 3)
    }
    switch Unicode.Scalar(next) {
    case "[": return try openFlowCollection(.flowSequenceStart)
    case "{": return try openFlowCollection(.flowMappingStart)
    case "]": return try closeFlowCollection(.flowSequenceEnd)
    case "}": return try closeFlowCollection(.flowMappingEnd)
    case ",":
      try dropCandidateMappingKey()
      mayBeginKey = true
      return consumeToken(.flowEntry)
    case "-" where source.isBlankOrLineEnd(ahead: 1): return try scanBlockEntry()
    case "?" where isInFlow || source.isBlankOrLineEnd(ahead: 1): return try scanExplicitKey()
    case ":" where isInFlow || source.isBlankOrLineEnd(ahead: 1): return try scanValueIndicator()
    case "*", "&", "!":
      try recordCandidateMappingKey()
      mayBeginKey = false
      return tokens.append(next == UInt8(ascii: "!") ? try scanTag() : try scanAnchorOrAlias())
    case "|" where !isInFlow, ">" where !isInFlow:
      try dropCandidateMappingKey()
      mayBeginKey = true
      return tokens.append(try scanBlockScalar(foldsLineBreaks: next == UInt8(ascii: ">")))
    case "'", "\"":
      try recordCandidateMappingKey()
      mayBeginKey = false
      return tokens.append(try scanQuotedScalar())
    default: break
    }
    guard beginsPlainScalar else {
      throw scanError("found character that cannot start any token", since: source.mark)
    }
    try recordCandidateMappingKey()
    mayBeginKey = false
    let (token, endsLine) = try scanPlainScalar()
    if endsLine { mayBeginKey = true }
    tokens.append(token)
  }

  /// Whether a plain scalar starts here. Indicators cannot start one, except `-`, `?` and `:` before a non-space.
  private var beginsPlainScalar: Bool {
    switch Unicode.Scalar(source[0]) {
    case "-": !source.isBlank(ahead: 1)
    case "?", ":": !isInFlow && !source.isBlankOrLineEnd(ahead: 1)
    case ",", "[", "]", "{", "}", "#", "&", "*", "!", "|", ">", "'", "\"", "%", "@", "`": false
    default: !source.isBlankOrLineEnd()
    }
  }

  /// Skips whitespace, comments and line breaks. A tab may not indent a block.
  private mutating func skipToToken() {
    while true {
      while source[0] == UInt8(ascii: " ") || source.isBlank() && (isInFlow || !mayBeginKey) { source.skipCharacter() }
      source.skipComment()
      guard source.isLineBreak() else { return }
      source.consumeLineBreak()
      if !isInFlow { mayBeginKey = true }
    }
  }

  private mutating func consumeToken(_ kind: YAMLToken.Kind, length: Int = 1) {
    let start = source.mark
    for _ in 0..<length { source.skipCharacter() }
    tokens.append(YAMLToken(kind: kind, start: start, end: source.mark))
  }

  /// Returns an error at the current position, within a construct that began at `context`.
  func scanError(_ problem: String, since context: YAMLPosition) -> YAMLError {
    YAMLError(scanning: problem, since: context, at: source.mark)
  }

  // MARK: Levels

  /// Opens a YAML block collection if the column is deeper than the current indentation. If a token index is given, the
  /// block's start token is inserted before that token.
  private mutating func openBlock(_ kind: YAMLToken.Kind, at mark: YAMLPosition, beforeTokenIndex token: Int? = nil) {
    guard !isInFlow, indent < mark.column else { return }
    outerIndents.append(indent)
    indent = mark.column
    let index = token.map { head + $0 - taken } ?? tokens.count
    tokens.insert(YAMLToken(kind: kind, start: mark, end: mark), at: index)
  }

  private mutating func closeBlocks(indentedBeyond column: Int, at mark: YAMLPosition) {
    while !isInFlow, indent > column {
      tokens.append(YAMLToken(kind: .blockEnd, start: mark, end: mark))
      indent = outerIndents.removeLast()
    }
  }

  private mutating func openFlowCollection(_ kind: YAMLToken.Kind) throws(YAMLError) {
    try recordCandidateMappingKey()
    possibleKeys.append(CandidateMappingKey())
    mayBeginKey = true
    consumeToken(kind)
  }

  private mutating func closeFlowCollection(_ kind: YAMLToken.Kind) throws(YAMLError) {
    try dropCandidateMappingKey()
    if isInFlow { possibleKeys.removeLast() }
    mayBeginKey = false
    consumeToken(kind)
  }

  /// Closes all open blocks and discards any candidate key.
  private mutating func closeAllBlocks() throws(YAMLError) {
    closeBlocks(indentedBeyond: -1, at: source.mark)
    try dropCandidateMappingKey()
    mayBeginKey = false
  }

  // MARK: Keys and entries

  /// Returns whether a candidate key is still valid: a key must fit on one line and within 1,024 characters.
  private mutating func isKeyStillPossible(atFlowLevel flowLevel: Int) throws(YAMLError) -> Bool {
    let key = possibleKeys[flowLevel]
    guard key.isPossible else { return false }
    if key.mark.line == source.mark.line, key.mark.index + 1024 >= source.mark.index { return true }
    if key.isRequired { throw scanError("could not find expected ':'", since: key.mark) }
    possibleKeys[flowLevel].isPossible = false
    return false
  }

  private mutating func recordCandidateMappingKey() throws(YAMLError) {
    guard mayBeginKey else { return }
    try dropCandidateMappingKey()
    possibleKeys[possibleKeys.count - 1] = CandidateMappingKey(
      isPossible: true, isRequired: !isInFlow && indent == source.mark.column,
      token: taken + tokens.count - head, mark: source.mark)
  }

  private mutating func dropCandidateMappingKey() throws(YAMLError) {
    let key = possibleKeys[possibleKeys.count - 1]
    if key.isPossible, key.isRequired { throw scanError("could not find expected ':'", since: key.mark) }
    possibleKeys[possibleKeys.count - 1].isPossible = false
  }

  private mutating func scanBlockEntry() throws(YAMLError) {
    if !isInFlow {
      if !mayBeginKey {
        throw scanError("block sequence entries are not allowed in this context", since: source.mark)
      }
      openBlock(.blockSequenceStart, at: source.mark)
    }
    try dropCandidateMappingKey()
    mayBeginKey = true
    consumeToken(.blockEntry)
  }

  private mutating func scanExplicitKey() throws(YAMLError) {
    if !isInFlow {
      if !mayBeginKey { throw scanError("mapping keys are not allowed in this context", since: source.mark) }
      openBlock(.blockMappingStart, at: source.mark)
    }
    try dropCandidateMappingKey()
    mayBeginKey = !isInFlow
    consumeToken(.key)
  }

  /// Scans a `:` and marks the preceding token as a mapping key.
  private mutating func scanValueIndicator() throws(YAMLError) {
    let index = possibleKeys.count - 1
    if try isKeyStillPossible(atFlowLevel: index) {
      let key = possibleKeys[index]
      tokens.insert(YAMLToken(kind: .key, start: key.mark, end: key.mark), at: head + key.token - taken)
      openBlock(.blockMappingStart, at: key.mark, beforeTokenIndex: key.token)
      possibleKeys[index].isPossible = false
      mayBeginKey = false
    } else {
      if !isInFlow {
        if !mayBeginKey { throw scanError("mapping values are not allowed in this context", since: source.mark) }
        openBlock(.blockMappingStart, at: source.mark)
      }
      mayBeginKey = !isInFlow
    }
    consumeToken(.value)
  }
}
