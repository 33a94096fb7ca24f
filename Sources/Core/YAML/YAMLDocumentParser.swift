import SimBase

/// Parses YAML 1.1 and 1.2 one document at a time, with the same behaviour as go-yaml, which Docker uses.
///
/// Source: go-yaml v3 `parserc.go`, `decode.go`.
public struct YAMLDocumentParser {
  /// The maximum nesting depth.
  public static let depthLimit = InputLimits.nesting

  private var scanner: YAMLScanner
  private var isAtStart = true
  private var depth = 0
  /// The prefix of each tag handle in the current document.
  private var tagPrefixes = SortedMap<String, String>()
  /// The anchored nodes by name. `node` is nil while the node is still being parsed.
  private var anchors = SortedMap<String, (number: Int, node: YAMLNode?)>()
  private var anchorCount = 0
  /// A semantic error, deferred until the whole document has been checked for syntax errors.
  private var deferredError: YAMLError?
  /// The number of nodes parsed so far, and how many of them came from expanding aliases.
  private var (weight, repeatedWeight) = (0, 0)

  /// Creates a parser for YAML text in UTF-8 or UTF-16.
  public init(_ bytes: [UInt8]) throws(YAMLError) { scanner = YAMLScanner(try YAMLSourceReader(bytes)) }

  /// Parses only the first YAML document, as Docker does; nil if the text has no document.
  public static func firstDocument(in bytes: [UInt8]) throws(YAMLError) -> YAMLNode? {
    var stream = try YAMLDocumentParser(bytes)
    return try stream.next()
  }

  // MARK: Documents

  /// Parses the next document and resolves its merge keys; nil at the end of the text.
  public mutating func next() throws(YAMLError) -> YAMLNode? {
    var token = try scanner.peek()
    while !isAtStart, token.kind == .documentEnd { token = try advanceAndPeek() }
    if token.kind == .streamEnd { return nil }
    var hasMark = false
    tagPrefixes = ["!": "!", "!!": "tag:yaml.org,2002:"]
    anchors = [:]
    switch token.kind {
    case .version, .tagPrefix, .documentStart:
      try parseDirectives()
      _ = try advanceAndPeek()
      hasMark = true
    default: if !isAtStart { throw YAMLError(parsing: "did not find expected <document start>", at: token.start) }
    }
    isAtStart = false
    let isEmpty = try isAtDocumentEnd()
    let root = try hasMark && isEmpty ? emptyNode(at: token.start) : parseNode()
    if try scanner.peek().kind == .documentEnd { scanner.discardPeekedToken() }
    if let failureOfMeaning = deferredError { throw failureOfMeaning }
    return try MergeKeyResolver.resolve(root)
  }

  private mutating func isAtDocumentEnd() throws(YAMLError) -> Bool {
    switch try scanner.peek().kind {
    case .version, .tagPrefix, .documentStart, .documentEnd, .streamEnd: true
    default: false
    }
  }

  /// Parses the `%` directives up to the `---` that must follow them.
  private mutating func parseDirectives() throws(YAMLError) {
    var hasVersion = false
    var handles: [String] = []
    var token = try scanner.peek()
    while token.kind != .documentStart {
      switch token.kind {
      case .version(let major, let minor):
        if hasVersion { throw YAMLError(parsing: "found duplicate %YAML directive", at: token.start) }
        if (major, minor) != (1, 1) { throw YAMLError(parsing: "found incompatible YAML document", at: token.start) }
        hasVersion = true
      case .tagPrefix(let handle, let prefix):
        if handles.contains(handle) { throw YAMLError(parsing: "found duplicate %TAG directive", at: token.start) }
        handles.append(handle)
        tagPrefixes[handle] = prefix
      default: throw YAMLError(parsing: "did not find expected <document start>", at: token.start)
      }
      token = try advanceAndPeek()
    }
  }

  /// Consumes the current token and returns the next one.
  private mutating func advanceAndPeek() throws(YAMLError) -> YAMLToken {
    scanner.discardPeekedToken()
    return try scanner.peek()
  }

  private mutating func emptyNode(at mark: YAMLPosition) -> YAMLNode { YAMLNode(.scalar("", isPlain: true), at: mark) }

  // MARK: Values

  /// Parses a YAML node with its anchor and tag. If `allowsIndentlessSequence` is true, the node may be a list that is
  /// indented no deeper than its mapping key.
  private mutating func parseNode(inFlow: Bool = false, allowsIndentlessSequence: Bool = false) throws(YAMLError)
    -> YAMLNode
  {
    depth += 1
    defer { depth -= 1 }
    var token = try scanner.peek()
    let start = token.start
    if depth > YAMLDocumentParser.depthLimit {
      throw YAMLError(parsing: "exceeded max depth of \(YAMLDocumentParser.depthLimit)", at: start)
    }
    if case .alias(let name) = token.kind {
      scanner.discardPeekedToken()
      return try resolveAlias(of: name, at: start)
    }
    var (anchor, tag): (String?, String?)
    while true {
      if case .anchor(let name) = token.kind, anchor == nil {
        anchor = name
      } else if case .tag(let handle, let suffix) = token.kind, tag == nil {
        guard let prefix = handle.isEmpty ? "" : tagPrefixes[handle] else {
          throw YAMLError(parsing: "found undefined tag handle", since: start, at: token.start)
        }
        tag = YAMLDocumentParser.abbreviatedTag(prefix + suffix)
      } else {
        break
      }
      token = try advanceAndPeek()
    }
    anchorCount += 1
    let number = anchorCount
    if let anchor { anchors[anchor] = (number, nil) }
    let content = try parseContent(
      token, start: start, inFlow: inFlow, allowsIndentlessSequence: allowsIndentlessSequence,
      mayBeEmpty: anchor != nil || tag != nil)
    let node = YAMLNode(content, tag: tag, at: start)
    weight += 1
    if let anchor, anchors[anchor]?.number == number { anchors[anchor] = (number, node) }
    return node
  }

  private static func abbreviatedTag(_ tag: String) -> String {
    let prefix = "tag:yaml.org,2002:"
    return tag.hasPrefix(prefix) ? "!!" + tag.dropFirst(prefix.count) : tag
  }

  private mutating func parseContent(
    _ token: YAMLToken, start: YAMLPosition, inFlow: Bool, allowsIndentlessSequence: Bool, mayBeEmpty: Bool
  ) throws(YAMLError) -> YAMLNode.Content {
    switch token.kind {
    case .blockEntry where allowsIndentlessSequence: return .sequence(try parseIndentlessSequence())
    case .scalar(let text, let isPlain):
      scanner.discardPeekedToken()
      return .scalar(text, isPlain: isPlain)
    case .flowSequenceStart: return .sequence(try parseFlowSequence(since: token.start))
    case .flowMappingStart: return .mapping(try parseFlowMapping(since: token.start))
    case .blockSequenceStart where !inFlow: return .sequence(try parseBlockSequence(since: token.start))
    case .blockMappingStart where !inFlow: return .mapping(try parseBlockMapping(since: token.start))
    default:
      if mayBeEmpty { return .scalar("", isPlain: true) }
      throw YAMLError(parsing: "did not find expected node content", since: start, at: token.start)
    }
  }

  /// Resolves an alias. Expansion is limited, because a few nested aliases could exhaust memory.
  private mutating func resolveAlias(of name: String, at mark: YAMLPosition) throws(YAMLError) -> YAMLNode {
    guard let anchor = anchors[name] else {
      throw YAMLError("unknown anchor '\(name)' referenced", line: mark.line + 1)
    }
    guard let node = anchor.node else {
      deferredError = deferredError ?? YAMLError("anchor '\(name)' value contains itself", line: mark.line + 1)
      return emptyNode(at: mark)
    }
    if depth + node.height > YAMLDocumentParser.depthLimit {
      throw YAMLError("exceeded max depth of \(YAMLDocumentParser.depthLimit)", line: mark.line + 1)
    }
    weight += node.weight
    repeatedWeight += node.weight
    let share = 0.99 - 0.89 * min(max(Double(weight - 400_000) / 3_600_000, 0), 1)
    if repeatedWeight > 100, weight > 1000, Double(repeatedWeight) > share * Double(weight) {
      throw YAMLError("document contains excessive aliasing", line: mark.line + 1)
    }
    return node
  }

  // MARK: Blocks

  private mutating func parseBlockSequence(since start: YAMLPosition) throws(YAMLError) -> [YAMLNode] {
    var elements: [YAMLNode] = []
    var token = try advanceAndPeek()
    while token.kind == .blockEntry {
      let dash = token.end
      token = try advanceAndPeek()
      let isEmpty = token.kind == .blockEntry || token.kind == .blockEnd
      elements.append(try isEmpty ? emptyNode(at: dash) : parseNode())
      token = try scanner.peek()
    }
    if token.kind != .blockEnd {
      throw YAMLError(parsing: "did not find expected '-' indicator", since: start, at: token.start)
    }
    scanner.discardPeekedToken()
    return elements
  }

  /// Parses a sequence at the same indentation as its key, which has no start or end token.
  private mutating func parseIndentlessSequence() throws(YAMLError) -> [YAMLNode] {
    var elements: [YAMLNode] = []
    var token = try scanner.peek()
    while token.kind == .blockEntry {
      let dash = token.end
      token = try advanceAndPeek()
      let isEmpty = [.blockEntry, .key, .value, .blockEnd].contains(token.kind)
      elements.append(try isEmpty ? emptyNode(at: dash) : parseNode())
      token = try scanner.peek()
    }
    return elements
  }

  private mutating func parseBlockMapping(since start: YAMLPosition) throws(YAMLError) -> [YAMLNode.Pair] {
    var pairs: [YAMLNode.Pair] = []
    var token = try advanceAndPeek()
    while token.kind == .key {
      let key = try parseBlockKeyOrValue(after: token)
      token = try scanner.peek()
      pairs.append(
        .init(
          key: key, value: try token.kind == .value ? parseBlockKeyOrValue(after: token) : emptyNode(at: token.start)))
      token = try scanner.peek()
    }
    if token.kind != .blockEnd {
      throw YAMLError(parsing: "did not find expected key", since: start, at: token.start)
    }
    scanner.discardPeekedToken()
    return pairs
  }

  /// Parses the possibly empty key or value that follows a key or value token.
  private mutating func parseBlockKeyOrValue(after token: YAMLToken) throws(YAMLError) -> YAMLNode {
    let isEmpty = [.key, .value, .blockEnd].contains(try advanceAndPeek().kind)
    return try isEmpty ? emptyNode(at: token.end) : parseNode(allowsIndentlessSequence: true)
  }

  // MARK: Brackets

  private mutating func parseFlowSequence(since start: YAMLPosition) throws(YAMLError) -> [YAMLNode] {
    var elements: [YAMLNode] = []
    var token = try advanceAndPeek()
    while token.kind != .flowSequenceEnd {
      if !elements.isEmpty {
        if token.kind != .flowEntry {
          throw YAMLError(parsing: "did not find expected ',' or ']'", since: start, at: token.start)
        }
        token = try advanceAndPeek()
        if token.kind == .flowSequenceEnd { break }
      }
      if token.kind == .key {
        // `[a: b]`: a mapping of one key that needs no braces.
        elements.append(YAMLNode(.mapping([try parseFlowPair(token, end: .flowSequenceEnd)]), at: token.start))
      } else {
        elements.append(try parseNode(inFlow: true))
      }
      token = try scanner.peek()
    }
    scanner.discardPeekedToken()
    return elements
  }

  private mutating func parseFlowMapping(since start: YAMLPosition) throws(YAMLError) -> [YAMLNode.Pair] {
    var pairs: [YAMLNode.Pair] = []
    var token = try advanceAndPeek()
    while token.kind != .flowMappingEnd {
      if !pairs.isEmpty {
        if token.kind != .flowEntry {
          throw YAMLError(parsing: "did not find expected ',' or '}'", since: start, at: token.start)
        }
        token = try advanceAndPeek()
        if token.kind == .flowMappingEnd { break }
      }
      if token.kind == .key {
        pairs.append(try parseFlowPair(token, end: .flowMappingEnd))
      } else {
        let key = try parseNode(inFlow: true)
        pairs.append(.init(key: key, value: emptyNode(at: try scanner.peek().start)))
      }
      token = try scanner.peek()
    }
    scanner.discardPeekedToken()
    return pairs
  }

  private mutating func parseFlowPair(_ key: YAMLToken, end: YAMLToken.Kind) throws(YAMLError) -> YAMLNode.Pair {
    var token = try advanceAndPeek()
    let isBare = [.value, .flowEntry, end].contains(token.kind)
    let name = try isBare ? emptyNode(at: token.start) : parseNode(inFlow: true)
    token = try scanner.peek()
    guard token.kind == .value else { return .init(key: name, value: emptyNode(at: token.start)) }
    token = try advanceAndPeek()
    let isEmpty = token.kind == .flowEntry || token.kind == end
    return .init(key: name, value: try isEmpty ? emptyNode(at: token.start) : parseNode(inFlow: true))
  }
}
