import SimBase

/// A piece of a line of Markdown. The sources of a line's elements, joined, are the line.
struct InlineElement: Equatable {
  enum Kind: Equatable {
    case text
    case code(String)
    case link(label: String, target: String)
    case picture(description: String, target: String)
    /// An opening or closing HTML tag, with its name in lower case.
    case tag(String)
  }

  var kind: Kind
  var source: String

  /// The longest element in bytes. It bounds the cost of a mark that is never closed.
  private static let maximumLength = 2_000

  static func split(_ line: String) -> [InlineElement] {
    let bytes = Array(line.utf8)
    var elements: [InlineElement] = []
    var textStart = 0
    var index = 0
    while index < bytes.count {
      guard let (kind, end) = parseElement(at: bytes[index...].prefix(maximumLength)) else {
        index += bytes[index] == UInt8(ascii: "\\") ? 2 : 1
        continue
      }
      if textStart < index { elements.append(InlineElement(kind: .text, source: decode(bytes[textStart..<index]))) }
      elements.append(InlineElement(kind: kind, source: decode(bytes[index..<end])))
      index = end
      textStart = end
    }
    if textStart < bytes.count { elements.append(InlineElement(kind: .text, source: decode(bytes[textStart...]))) }
    return elements
  }

  private static func parseElement(at bytes: ArraySlice<UInt8>) -> (kind: Kind, end: Int)? {
    switch bytes.first {
    case UInt8(ascii: "`"): parseCode(at: bytes)
    case UInt8(ascii: "<"): parseTag(at: bytes)
    case UInt8(ascii: "["): parseLink(at: bytes).map { (.link(label: $0.label, target: $0.target), $0.end) }
    case UInt8(ascii: "!"):
      parseLink(at: bytes.dropFirst()).map { (.picture(description: $0.label, target: $0.target), $0.end) }
    default: nil
    }
  }

  private static func parseCode(at bytes: ArraySlice<UInt8>) -> (kind: Kind, end: Int) {
    let backtick = UInt8(ascii: "`")
    let opening = bytes.prefix { $0 == backtick }
    var index = opening.endIndex
    while let start = bytes[index...].firstIndex(of: backtick) {
      let closing = bytes[start...].prefix { $0 == backtick }
      index = closing.endIndex
      if closing.count == opening.count { return (.code(decode(bytes[opening.endIndex..<start]).trimmed()), index) }
    }
    return (.text, opening.endIndex)
  }

  private static func parseTag(at bytes: ArraySlice<UInt8>) -> (kind: Kind, end: Int)? {
    if bytes.starts(with: "<!--".utf8) { return parseComment(at: bytes) }
    let inside = bytes.dropFirst().prefix { $0 != UInt8(ascii: ">") && $0 != UInt8(ascii: "<") }
    guard bytes[inside.endIndex...].first == UInt8(ascii: ">") else { return nil }
    let name = decode(inside).drop { $0 == "/" }.prefix { !$0.isWhitespace && $0 != "/" }.lowercased()
    return htmlElements.contains(name) ? (.tag(name), inside.endIndex + 1) : nil
  }

  /// A comment is text in which no other element is found.
  private static func parseComment(at bytes: ArraySlice<UInt8>) -> (kind: Kind, end: Int)? {
    for index in bytes.indices.dropFirst() {
      if bytes[index...].starts(with: "-->".utf8) { return (.text, index + 3) }
      if bytes[index...].starts(with: "<!--".utf8) { break }
    }
    return nil
  }

  private static func parseLink(at bytes: ArraySlice<UInt8>) -> (label: String, target: String, end: Int)? {
    guard let label = contents(at: bytes, between: "[", and: "]"),
      let destination = contents(at: bytes[(label.endIndex + 1)...], between: "(", and: ")")
    else { return nil }
    let text = decode(destination).trimmed()
    let titleStart = text.firstRange(of: " \"")?.lowerBound ?? text.endIndex
    return (decode(label), text[..<titleStart].trimmed(), destination.endIndex + 1)
  }

  /// Returns what stands between the opening bracket at the start and the bracket that matches it.
  private static func contents(at bytes: ArraySlice<UInt8>, between open: Unicode.Scalar, and close: Unicode.Scalar)
    -> ArraySlice<UInt8>?
  {
    guard bytes.first == UInt8(ascii: open) else { return nil }
    let maximumDepth = 4
    var depth = 0
    for index in bytes.indices {
      if bytes[index] == UInt8(ascii: open) { depth += 1 }
      if bytes[index] == UInt8(ascii: close) { depth -= 1 }
      if depth == 0 { return bytes[(bytes.startIndex + 1)..<index] }
      if depth > maximumDepth { break }
    }
    return nil
  }

  private static func decode(_ bytes: ArraySlice<UInt8>) -> String { String(decoding: bytes, as: UTF8.self) }

  /// Only these names count as tags, because tutorials also write placeholders such as `<token>`.
  private static let htmlElements: Set<String> = [
    "a", "audio", "b", "blockquote", "br", "button", "center", "code", "del", "details", "div", "em", "embed",
    "figcaption", "figure", "font", "form", "h1", "h2", "h3", "h4", "h5", "h6", "hr", "i", "iframe", "img", "input",
    "kbd", "li", "mark", "marquee", "ol", "p", "pre", "s", "script", "section", "small", "span", "strong", "style",
    "sub",
    "summary", "sup", "svg", "table", "tbody", "td", "th", "thead", "tr", "tt", "u", "ul", "video",
  ]
}
