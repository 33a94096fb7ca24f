import SimBase

/// A value in a YAML document, with its line number.
public struct YAMLNode: Sendable, Equatable {
  /// A node's content: a scalar, a sequence or a mapping.
  public enum Content: Sendable, Equatable {
    /// A scalar as written. A plain (unquoted) scalar may resolve to a number or Boolean.
    case scalar(String, isPlain: Bool)
    /// A list.
    case sequence([YAMLNode])
    /// Keys with values, in the order of the document.
    case mapping([Pair])
  }

  /// A key with its value.
  public struct Pair: Sendable, Equatable {
    /// The key: usually a scalar, though YAML allows any node.
    public var key: YAMLNode
    public var value: YAMLNode
  }

  public var content: Content
  /// The node's explicit tag, such as `!!str`; nil if it has none.
  public var tag: String?
  /// The 1-based line number at which the node begins.
  public var line: Int
  /// The number of YAML nodes in this subtree. The parser uses it to limit how much aliases can expand a document.
  let weight: Int
  /// The depth of this subtree.
  let height: Int

  init(_ content: Content, tag: String? = nil, at mark: YAMLPosition) {
    self.content = content
    self.tag = tag == "!" ? nil : tag
    line = mark.line + 1
    height =
      switch content {
      case .scalar: 1
      case .sequence(let elements): 1 + elements.reduce(0) { max($0, $1.height) }
      case .mapping(let pairs): 1 + pairs.reduce(0) { max($0, $1.key.height, $1.value.height) }
      }
    weight =
      switch content {
      case .scalar: 1
      case .sequence(let elements): elements.reduce(1) { $0 + $1.weight }
      case .mapping(let pairs): pairs.reduce(1) { $0 + $1.key.weight + $1.value.weight }
      }
  }

  /// The scalar's text; nil for a sequence or mapping.
  public var text: String? { if case .scalar(let text, _) = content { text } else { nil } }

  /// Resolves a scalar to a typed value; nil for a sequence or mapping. Throws if the value does not match its tag.
  public func resolvedScalar() throws(YAMLError) -> YAMLScalar? {
    guard case .scalar(let text, let isPlain) = content else { return nil }
    guard let tag else { return isPlain ? YAMLScalar(plain: text) : .text(text) }
    guard let value = YAMLScalar(text, tag: tag) else {
      let problem =
        tag == "!!binary"
        ? "!!binary value contains invalid base64 data"
        : "cannot decode \(YAMLScalar(plain: text).tag) `\(text)` as a \(tag)"
      throw YAMLError(problem, line: line)
    }
    return value
  }
}
