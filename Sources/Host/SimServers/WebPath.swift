/// A path with parts that may be anything: `/accounts/{id}`, `/static/*`.
///
/// `{name}` stands for one part, which templates then know by this name; a `*` at the end for all that follows, or nothing.
public struct WebPath: Hashable, Sendable, ExpressibleByStringLiteral {
  private enum Part: Hashable, Sendable {
    case exactly([UInt8])
    case any(String)
  }

  /// The whole path where nothing in it is free: most are so, and compare at once.
  private let plain: [UInt8]?
  private let parts: [Part]
  private let isOpen: Bool

  /// Reads a path.
  public init(_ text: String) {
    var words = text.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false).map {
      String(Substring($0))
    }
    isOpen = words.last == "*"
    if isOpen { words.removeLast() }
    parts = words.map { word in
      word.hasPrefix("{") && word.hasSuffix("}") && word.utf8.count > 2
        ? .any(String(word.dropFirst().dropLast())) : .exactly(Array(word.utf8))
    }
    let isPlain = !isOpen && parts.allSatisfy { if case .exactly = $0 { true } else { false } }
    plain = isPlain ? Array(text.utf8) : nil
  }

  /// Reads a literal.
  public init(stringLiteral text: String) { self.init(text) }

  /// What the free parts are; nil if the path is another.
  func match(_ path: [UInt8]) -> [NamedBytes]? {
    if let plain { return plain == path ? [] : nil }
    var found: [NamedBytes] = []
    let words = path.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
    guard words.count == parts.count || (isOpen && words.count > parts.count) else { return nil }
    for (part, word) in zip(parts, words) {
      switch part {
      case .exactly(let bytes): if !bytes.elementsEqual(word) { return nil }
      case .any(let name):
        if word.isEmpty { return nil }
        found.append(NamedBytes(name: name, bytes: Array(word)))
      }
    }
    return found
  }
}
