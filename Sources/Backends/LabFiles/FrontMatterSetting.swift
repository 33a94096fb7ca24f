import SimBase
import YAML

/// A setting in a lab file's front matter, with its value as text or as a collection.
///
/// Front matter is YAML. Released lab files may also hold lines that YAML refuses or cuts short, such as
/// `title: Part 2: lesson #3`. Such a line means what it literally says.
struct FrontMatterSetting {
  /// An element of a mapping. An element of a list has an empty value.
  typealias Entry = (key: String, value: String)

  /// The 1-based line of the key.
  var line: Int
  var key: String
  /// The value if it is a scalar; empty if it is null or a collection.
  var text = ""
  var entries: [Entry] = []

  /// Reads the lines between the two `---`. Their indices are those in the file.
  static func readAll(in lines: ArraySlice<String>) throws(LabFileError) -> [FrontMatterSetting] {
    var settings: [FrontMatterSetting] = []
    var rest = lines.drop(while: isBlankOrComment)
    while !rest.isEmpty {
      let end = rest.dropFirst().prefix { isBlankOrComment($0) || " -]}".contains($0.prefix(1)) }.endIndex
      if let found = readYAML(rest[..<end]), !found.contains(where: { $0.isLiteral(in: rest[..<end]) }) {
        settings += found
        rest = rest[end...]
      } else {
        settings.append(try readLiteralSetting(from: &rest))
      }
      rest = rest.drop(while: isBlankOrComment)
    }
    return settings
  }

  /// Reads a setting that stands on a line of its own, outside front matter.
  init?(_ text: String, line: Int) {
    guard let (key, value) = Self.splitLiteral(text) else { return nil }
    self.init(line: line, key: key, literalValue: value)
  }

  static func removingQuotes(_ text: String) -> String {
    guard text.count > 1, let quote = text.first, quote == "\"" || quote == "'", text.last == quote else { return text }
    return String(text.dropFirst().dropLast())
  }

  private static func isBlankOrComment(_ line: String) -> Bool { line.trimmed().isEmpty || line.hasPrefix("#") }

  // MARK: YAML

  private init(line: Int, key: String, value: YAMLNode) {
    self.line = line
    self.key = key
    text = Self.text(of: value)
    if value.text == nil { entries = Self.entries(of: value) }
  }

  private static func parse(_ text: String) -> YAMLNode? { try? YAMLDocumentParser.firstDocument(in: Array(text.utf8)) }

  private static func readYAML(_ lines: ArraySlice<String>) -> [FrontMatterSetting]? {
    guard case .mapping(let pairs) = parse(lines.joined(separator: "\n"))?.content else { return nil }
    return pairs.map {
      FrontMatterSetting(line: lines.startIndex + $0.key.line, key: $0.key.text ?? "", value: $0.value)
    }
  }

  private static func text(of node: YAMLNode) -> String {
    (try? node.resolvedScalar()) == .null ? "" : node.text ?? ""
  }

  private static func entries(of node: YAMLNode) -> [Entry] {
    switch node.content {
    case .scalar(let text, _): [(text, "")]
    case .sequence(let elements): elements.flatMap(entries)
    case .mapping(let pairs):
      pairs.map { pair in
        let key = pair.key.text ?? ""
        // To YAML, `{managers:1}` has a key with a colon, and no value.
        if pair.value.text == "", let literal = splitLiteral(key) { return literal }
        return (key, text(of: pair.value))
      }
    }
  }

  // MARK: Literal lines

  /// Returns whether YAML would lose something that the lines of this setting say.
  private func isLiteral(in lines: ArraySlice<String>) -> Bool {
    let filled = lines.filter { !Self.isBlankOrComment($0.trimmed()) }
    let isBlock = Self.splitLiteral(filled.first ?? "")?.value.isEmpty == true
    switch key {
    case "title", "personas": return filled.count == 1 && !filled[0].hasPrefix("{")
    case "nodes", "engine-version": return text.contains(":") || text.hasPrefix("[")
    case "dockerd": return isBlock && (entries.isEmpty || entries.contains { $0.value.count { $0 == "\"" } % 2 == 1 })
    case "prompts": return isBlock && (entries.isEmpty || lines.contains { $0.includes("#:") })
    default: return key.contains(":")
    }
  }

  private init(line: Int, key: String, literalValue value: String) {
    self.line = line
    self.key = key
    let isCollection = !["title", "personas"].contains(key) && (value.hasPrefix("[") || value.hasPrefix("{"))
    if isCollection, let node = Self.parse(value) { entries = Self.entries(of: node) } else { text = value }
  }

  private static func readLiteralSetting(from lines: inout ArraySlice<String>) throws(LabFileError)
    -> FrontMatterSetting
  {
    func takeEntry() throws(LabFileError) -> Entry {
      let line = lines.removeFirst().trimmed()
      if line.hasPrefix("- ") { return (literalScalar(line.dropFirst(2)), "") }
      if let entry = splitLiteral(line) { return entry }
      throw LabFileError(line: lines.startIndex, "not a `key: value`: \(line)")
    }
    let (key, value) = try takeEntry()
    var setting = FrontMatterSetting(line: lines.startIndex, key: key, literalValue: value)
    while value.isEmpty, let next = lines.first, next.hasPrefix(" ") || next.hasPrefix("- ") {
      if next.trimmed().isEmpty || next.trimmed().hasPrefix("# ") {
        lines.removeFirst()
      } else {
        setting.entries.append(try takeEntry())
      }
    }
    return setting
  }

  /// Splits `key: value` at the first colon outside a quoted key.
  private static func splitLiteral(_ line: String) -> Entry? {
    let quote = line.first.flatMap { "\"'".contains($0) ? $0 : nil }
    let keyEnd = quote.flatMap { line.dropFirst().firstIndex(of: $0) } ?? line.startIndex
    guard let colon = line[keyEnd...].firstIndex(of: ":") else { return nil }
    return (removingQuotes(line[..<colon].trimmed()), literalScalar(line[colon...].dropFirst()))
  }

  /// Returns a value without its quotes and its comment. `#3`, `# 3` and `#tag` are no comments.
  private static func literalScalar(_ source: Substring) -> String {
    let text = source.trimmed()
    // Inside a list, YAML refuses any text after the closing quote.
    if text.hasPrefix("\"") || text.hasPrefix("'"), case .sequence(let elements) = parse("[\(text)\n]")?.content,
      elements.count == 1, let quoted = elements[0].text
    {
      return quoted
    }
    let comment = text.firstRange(of: /(?:^|\s)#(?:$|\s+[^\d\s])|\s\s#\s/)
    let value = text[..<(comment?.lowerBound ?? text.endIndex)].trimmed()
    return YAMLScalar(plain: value) == .null ? "" : removingQuotes(value)
  }
}
