import SimBase

/// A value in a YAML document, with the line where it stands.
public struct YAMLNode: Sendable, Equatable {
  /// What it is: a text, a list or keys with values.
  public enum Content: Sendable, Equatable {
    /// A text as written; a plain one, without quotes, may stand for a number or a truth.
    case scalar(String, isPlain: Bool)
    /// A list.
    case sequence([YAMLNode])
    /// Keys with values, in the order of the document.
    case mapping([Pair])
  }

  /// A key with its value.
  public struct Pair: Sendable, Equatable {
    /// Mostly a text, but YAML lets it be anything.
    public var key: YAMLNode
    /// What it holds.
    public var value: YAMLNode
  }

  /// What it is.
  public var content: Content
  /// The tag before it, as `!!str`; nil where there is none.
  public var tag: String?
  /// The line where it begins, counted from 1.
  public var line: Int
  /// How many values it is made of, itself among them: what it costs to write it out where an alias stands.
  let weight: Int
  /// How many levels it has.
  let height: Int

  init(_ content: Content, tag: String? = nil, at mark: Mark) {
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

  /// The text, or nil for anything else.
  public var text: String? { if case .scalar(let text, _) = content { text } else { nil } }

  /// What a text stands for; nil for a list or a mapping. Throws where its tag says what it is not.
  public func scalar() throws(YAMLTrouble) -> YAMLScalar? {
    guard case .scalar(let text, let isPlain) = content else { return nil }
    guard let tag else { return isPlain ? YAMLScalar(plain: text) : .text(text) }
    guard let value = YAMLScalar(text, tag: tag) else {
      let problem =
        tag == "!!binary"
        ? "!!binary value contains invalid base64 data"
        : "cannot decode \(YAMLScalar(plain: text).tag) `\(text)` as a \(tag)"
      throw YAMLTrouble(problem, line: line)
    }
    return value
  }
}
