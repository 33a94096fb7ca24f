import SimBase
import YAML

/// A setting in a lab file's front matter, with its value as text or as a collection.
///
/// Front matter is YAML, except that a title and a prompt need no quotes.
struct FrontMatterSetting {
  /// An element of a mapping. An element of a list has an empty value.
  typealias Entry = (key: String, value: String)

  /// The 1-based line of the key.
  let line: Int
  let key: String
  /// The value if it is a scalar; empty if it is null or a collection.
  let text: String
  let entries: [Entry]

  /// Reads the lines between the two `---`. Their indices are those in the file.
  static func readAll(in lines: ArraySlice<String>) throws(LabFileError) -> [FrontMatterSetting] {
    let root: YAMLNode?
    do {
      root = try YAMLDocumentParser.firstDocument(in: Array(quotingFreeText(in: lines).joined(separator: "\n").utf8))
    } catch {
      let line: Int = min(lines.startIndex + (error.line ?? 1), lines.endIndex)
      throw LabFileError(line: line, "the settings are not valid YAML: \(error.problem)")
    }
    guard let root, root.text != "" else { return [] }
    guard case .mapping(let pairs) = root.content else {
      throw LabFileError(line: lines.startIndex + root.line, "a setting is `key: value`, with a space after the colon")
    }
    var settings: [FrontMatterSetting] = []
    for pair in pairs {
      let line: Int = lines.startIndex + pair.key.line
      let entries: [Entry] = pair.value.text == nil ? entries(of: pair.value) : []
      // To YAML, `{managers:1}` has a key with a colon, and no value.
      if let joined = entries.first(where: { $0.value.isEmpty && $0.key.contains(":") }) {
        throw LabFileError(line: line, "\(joined.key) needs a space after its colon")
      }
      settings.append(
        FrontMatterSetting(line: line, key: pair.key.text ?? "", text: text(of: pair.value), entries: entries))
    }
    return settings
  }

  private static func text(of node: YAMLNode) -> String {
    (try? node.resolvedScalar()) == .null ? "" : node.text ?? ""
  }

  private static func entries(of node: YAMLNode) -> [Entry] {
    switch node.content {
    case .scalar(let text, _): [(text, "")]
    case .sequence(let elements): elements.flatMap(entries)
    case .mapping(let pairs): pairs.map { ($0.key.text ?? "", text(of: $0.value)) }
    }
  }

  /// Puts a title of one line, and each prompt, in quotes if they have none.
  private static func quotingFreeText(in lines: ArraySlice<String>) -> [String] {
    func quoted(_ text: Substring) -> String { "'" + text.replacing("'", with: "''") + "'" }
    var result: [String] = []
    var isInPrompts: Bool = false
    for (line, next) in zip(lines, lines.dropFirst() + [""]) {
      if line.first?.isLetter == true { isInPrompts = line.hasPrefix("prompts:") }
      let isContinued: Bool = next.hasPrefix(" ") && !next.trimmed().isEmpty && !next.trimmed().hasPrefix("#")
      if line.hasPrefix("title: "), !isContinued, let title = unquotedTitle(line.dropFirst("title:".count)) {
        result.append("title: " + quoted(title))
      } else if isInPrompts, let match = line.wholeMatch(of: /(\s+)(?!# |["'{])(\S.*?)\s*(: +[\w.-]+\s*(?:#.*)?)/) {
        result.append(String(match.1) + quoted(match.2) + String(match.3))
      } else {
        result.append(line)
      }
    }
    return result
  }

  /// Returns a title without its comment; nil if it is a quoted string of YAML. `#3`, `# 3` and `#tag` are no comments.
  private static func unquotedTitle(_ value: Substring) -> Substring? {
    let text: String = value.trimmed()
    // Inside a list, YAML refuses any text after the closing quote.
    let list: YAMLNode? = try? YAMLDocumentParser.firstDocument(in: Array("[\(text)\n]".utf8))
    if text.hasPrefix("\"") || text.hasPrefix("'"), case .sequence(let elements) = list?.content,
      elements.count == 1, elements[0].text != nil
    {
      return nil
    }
    let comment: Range<String.Index>? = text.firstRange(of: /(?:^|\s)#(?:$|\s+[^\d\s])|\s\s#\s/)
    return removingQuotes(text[..<(comment?.lowerBound ?? text.endIndex)].trimmed())[...]
  }

  static func removingQuotes(_ text: String) -> String {
    guard text.count > 1, let quote = text.first, quote == "\"" || quote == "'", text.last == quote else { return text }
    return String(text.dropFirst().dropLast())
  }
}
