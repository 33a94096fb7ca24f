import SimBase

extension MarkdownReader {
  private typealias Match = (kind: MarkdownNode.Kind, end: Int)

  /// The longest element in bytes. It bounds the cost of a mark that is never closed.
  private static let maximumLength = 2_000

  /// Splits a paragraph into code, links, pictures, tags, comments and the text between them. Their sources, joined,
  /// are the paragraph. Emphasis, escapes and entities are left to `spans`.
  func elements(of text: String, line firstLine: Int = 1) -> [MarkdownNode] {
    let bytes = Array(text.utf8)
    var elements: [MarkdownNode] = []
    var line = firstLine
    var textStart = 0
    var index = 0
    func append(_ kind: MarkdownNode.Kind?, source: ArraySlice<UInt8>) {
      if source.isEmpty { return }
      var element = MarkdownNode(kind: kind ?? .text(decode(source)), line: line, source: decode(source))
      if case .link = kind {
        element.children =
          contents(at: source, between: "[", and: "]").map { self.elements(of: decode($0), line: line) } ?? []
      }
      elements.append(element)
      line += Array(source).count(of: "\n")
    }
    while index < bytes.count {
      guard Self.isMark(bytes[index]) else {
        index += 1
        continue
      }
      guard let (kind, end) = parseElement(at: bytes[index...].prefix(Self.maximumLength)) else {
        let backticks = bytes[index...].prefix { $0 == UInt8(ascii: "`") }
        index += bytes[index] == UInt8(ascii: "\\") ? 2 : max(1, backticks.count)
        continue
      }
      append(nil, source: bytes[textStart..<index])
      append(kind, source: bytes[index..<end])
      index = end
      textStart = end
    }
    append(nil, source: bytes[textStart...])
    return elements
  }

  /// Returns whether a byte is a backtick, `<`, `[`, `!` or a backslash.
  private static func isMark(_ byte: UInt8) -> Bool {
    byte == 0x60 || byte == 0x3C || byte == 0x5B || byte == 0x21 || byte == 0x5C
  }

  private func parseElement(at bytes: ArraySlice<UInt8>) -> Match? {
    switch bytes.first {
    case UInt8(ascii: "`"): parseCode(at: bytes)
    case UInt8(ascii: "<"): parseTag(at: bytes)
    case UInt8(ascii: "["): parseLink(at: bytes).map { (.link(target: $0.target), $0.end) }
    case UInt8(ascii: "!"):
      parseLink(at: bytes.dropFirst()).map { (.picture(description: $0.label, target: $0.target), $0.end) }
    default: nil
    }
  }

  private func parseCode(at bytes: ArraySlice<UInt8>) -> Match? {
    let backtick = UInt8(ascii: "`")
    let opening = bytes.prefix { $0 == backtick }
    var index = opening.endIndex
    while let start = bytes[index...].firstIndex(of: backtick) {
      let closing = bytes[start...].prefix { $0 == backtick }
      index = closing.endIndex
      if closing.count == opening.count { return (.code(decode(bytes[opening.endIndex..<start]).trimmed()), index) }
    }
    return nil
  }

  private func parseTag(at bytes: ArraySlice<UInt8>) -> Match? {
    if bytes.starts(with: "<!--".utf8) { return parseComment(at: bytes) }
    let inside = bytes.dropFirst().prefix { $0 != UInt8(ascii: ">") && $0 != UInt8(ascii: "<") }
    guard bytes[inside.endIndex...].first == UInt8(ascii: ">") else { return nil }
    if LinkTarget(decode(inside)).isWebURL, !inside.contains(where: { $0 <= UInt8(ascii: " ") }) {
      return (.link(target: decode(inside)), inside.endIndex + 1)
    }
    let name = decode(inside).drop { $0 == "/" }.prefix { !$0.isWhitespace && $0 != "/" }.lowercased()
    return Self.htmlElements.contains(name) ? (.tag(name), inside.endIndex + 1) : nil
  }

  private func parseComment(at bytes: ArraySlice<UInt8>) -> Match? {
    for index in bytes.indices.dropFirst() {
      if bytes[index...].starts(with: "-->".utf8) { return (.comment, index + 3) }
      if bytes[index...].starts(with: "<!--".utf8) { break }
    }
    return nil
  }

  private func parseLink(at bytes: ArraySlice<UInt8>) -> (label: String, target: String, end: Int)? {
    guard let label = contents(at: bytes, between: "[", and: "]") else { return nil }
    let rest = bytes[(label.endIndex + 1)...]
    if let destination = contents(at: rest, between: "(", and: ")") {
      let text = decode(destination).trimmed()
      let titleStart = text.firstRange(of: " \"")?.lowerBound ?? text.endIndex
      return (decode(label), text[..<titleStart].trimmed(), destination.endIndex + 1)
    }
    // A reference is written `[label][name]`, `[name][]` or `[name]`.
    let reference = contents(at: rest, between: "[", and: "]") ?? label
    let target = linkTargets[Self.linkName(decode(reference.isEmpty ? label : reference))]
    return target.map { (decode(label), $0, reference.endIndex + 1) }
  }

  /// Returns what stands between the opening bracket at the start and the bracket that matches it.
  private func contents(at bytes: ArraySlice<UInt8>, between open: Unicode.Scalar, and close: Unicode.Scalar)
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

  private func decode(_ bytes: ArraySlice<UInt8>) -> String { String(decoding: bytes, as: UTF8.self) }

  /// Only these names count as tags, because tutorials also write placeholders such as `<token>`.
  private static let htmlElements: Set<String> = [
    "a", "audio", "b", "blockquote", "br", "button", "center", "code", "del", "details", "div", "em", "embed",
    "figcaption", "figure", "font", "form", "h1", "h2", "h3", "h4", "h5", "h6", "hr", "i", "iframe", "img", "input",
    "kbd", "li", "mark", "marquee", "ol", "p", "pre", "s", "script", "section", "small", "span", "strong", "style",
    "sub",
    "summary", "sup", "svg", "table", "tbody", "td", "th", "thead", "tr", "tt", "u", "ul", "video",
  ]
}
