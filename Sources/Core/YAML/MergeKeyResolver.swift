import SimBase

/// Resolves `<<` merge keys in a YAML document and detects duplicate keys.
struct MergeKeyResolver {
  private var repeated: [(key: String, line: Int, first: Int)] = []

  /// Returns the document with its merge keys resolved. Throws an error that lists all duplicate keys.
  static func resolve(_ root: YAMLNode) throws(YAMLError) -> YAMLNode {
    var merging = MergeKeyResolver()
    let node = try merging.resolve(root)
    if !merging.repeated.isEmpty { throw YAMLError(repeated: merging.repeated) }
    return node
  }

  private mutating func resolve(_ node: YAMLNode) throws(YAMLError) -> YAMLNode {
    var node = node
    switch node.content {
    case .scalar: break
    case .sequence(var elements):
      for index in elements.indices { elements[index] = try resolve(elements[index]) }
      node.content = .sequence(elements)
    case .mapping(let pairs):
      if recordDuplicateKeysAndCheckUnique(pairs) { node.content = .mapping(try applyMergeKeys(pairs)) }
    }
    return node
  }

  private mutating func recordDuplicateKeysAndCheckUnique(_ pairs: [YAMLNode.Pair]) -> Bool {
    var lines = SortedMap<String, Int>()
    for pair in pairs { if let key = pair.key.text { lines[key] = pair.key.line } }
    if lines.count == pairs.count { return true }
    let count = repeated.count
    for (index, first) in pairs.enumerated() {
      guard let key = first.key.text else { continue }
      for pair in pairs[(index + 1)...] where pair.key.text == key {
        repeated.append((key, pair.key.line, first.key.line))
        // Limit the report for a file that repeats a key thousands of times.
        if repeated.count > 1000 { return false }
      }
    }
    return repeated.count == count
  }

  private mutating func applyMergeKeys(_ pairs: [YAMLNode.Pair]) throws(YAMLError) -> [YAMLNode.Pair] {
    var own: [YAMLNode.Pair] = []
    var sources: [YAMLNode] = []
    for var pair in pairs {
      if case .scalar("<<", isPlain: true) = pair.key.content, pair.key.tag == nil || pair.key.tag == "!!merge" {
        if case .sequence(let several) = pair.value.content { sources = several } else { sources = [pair.value] }
      } else {
        pair.value = try resolve(pair.value)
        own.append(pair)
      }
    }
    if sources.isEmpty { return own }
    var known = SortedMap<String, Bool>()
    for pair in own { if let key = pair.key.text { known[key] = true } }
    for source in sources {
      guard case .mapping(let others) = try resolve(source).content else {
        throw YAMLError("map merge requires map or sequence of maps as the value", line: source.line)
      }
      for pair in others where pair.key.text.map({ known[$0] == nil }) ?? true {
        if let key = pair.key.text { known[key] = true }
        own.append(pair)
      }
    }
    return own
  }
}
