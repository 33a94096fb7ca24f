import SimBase

extension Template {
  /// Who fills a text: which names it may use.
  public struct Scope: Sendable {
    /// Parts of the path, and what calls bring.
    public var names: [String]
    /// Whether there is a request; a worker has none.
    public var hasRequest: Bool

    /// A text in an answer, where these names are known.
    public init(names: [String] = [], hasRequest: Bool = true) {
      self.names = names
      self.hasRequest = hasRequest
    }
  }

  /// What a text has between braces where nobody will put anything: `{hostnam}`.
  public struct Slip: Hashable, Sendable {
    /// The word.
    public var word: String
    /// What may have been meant.
    public var suggestion: String?
  }

  /// The first place that looks as if it were to be filled and names nothing in this scope.
  public func slip(in scope: Scope) -> Slip? {
    for piece in pieces {
      switch piece {
      case .value(let values, _, _):
        for value in values { if let slip = Template.slip(value, in: scope) { return slip } }
      case .text(let text): if let slip = Template.slip(in: text) { return slip }
      }
    }
    return nil
  }

  private static func slip(_ value: Value, in scope: Scope) -> Slip? {
    switch value {
    case .named(let name), .field(of: let name, _):
      if scope.names.contains(name) { return nil }
      // Short names are near to everything.
      return Slip(word: name, suggestion: name.utf8.count > 3 ? nearest(to: name, among: scope.names + words) : nil)
    case .header(let name): return scope.hasRequest ? nil : Slip(word: "header:\(name)")
    case .query(let name): return scope.hasRequest ? nil : Slip(word: "query:\(name)")
    case .form(let name): return scope.hasRequest ? nil : Slip(word: "form:\(name)")
    case .cookie(let name): return scope.hasRequest ? nil : Slip(word: "cookie:\(name)")
    default:
      guard !scope.hasRequest, let word = value.word, requestWords.contains(word) else { return nil }
      return scope.names.contains(word) ? nil : Slip(word: word)
    }
  }

  /// `{hedaer:Host}`: braces that stay as they are, but look like a value. A style sheet's `{color:red}` does not.
  private static func slip(in text: [UInt8]) -> Slip? {
    for part in text.split(separator: UInt8(ascii: "{")).dropFirst(text.first == UInt8(ascii: "{") ? 0 : 1) {
      guard let end = part.firstIndex(of: UInt8(ascii: "}")), let colon = part[..<end].firstIndex(of: UInt8(ascii: ":"))
      else { continue }
      let word = String(decoding: part[..<colon], as: UTF8.self)
      let isShuffled = prefixes.first { $0.utf8.sorted() == word.utf8.sorted() }
      guard word.utf8.count > 3, let near = isShuffled ?? nearest(to: word, among: prefixes, within: 1), near != word
      else { continue }
      let name = String(decoding: part[colon..<end], as: UTF8.self)
      return Slip(word: word + name, suggestion: near + name)
    }
    return nil
  }

  private static let prefixes = ["argument", "cookie", "env", "form", "header", "html", "json", "query"]
  private static let requestWords: Set<String> = [
    "method", "path", "target", "remote", "remote-ip", "body", "request-line", "status", "size", "request-back",
    "request-back-json", "filler",
  ]
}
