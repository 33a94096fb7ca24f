import DockerCLI
import SimBase

/// Renders a lab's Markdown for a terminal: wraps paragraphs, aligns tables, and turns markup into styles.
struct MarkdownRenderer {
  private typealias StyledCharacter = (character: Character, style: PresenterTerminal.Style)

  let stage: PresenterTerminal
  /// The wrapping width in columns. It is at most 100, because longer lines are hard to read.
  private var width: Int { min(stage.columns, 100) }

  /// Renders a passage as terminal lines, without leading or trailing empty lines.
  func renderLines(of passage: [String]) -> [String] {
    var shown: [String] = []
    var rest = passage[...]
    func consumeLines(while predicate: (String) -> Bool) -> [String] {
      let taken = rest.prefix(while: predicate)
      rest.removeFirst(taken.count)
      return Array(taken)
    }
    while let line = rest.popFirst() {
      if line.trimmed().isEmpty {
        if shown.last?.isEmpty == false { shown.append("") }
      } else if line.hasPrefix("```") {
        let marks = line.prefix { $0 == "`" }
        let kind = line.dropFirst(marks.count).trimmed()
        if kind.hasPrefix("file ") { shown.append(stage.styledText(kind.dropFirst(5) + ":", style: .strong)) }
        shown += consumeLines { !$0.hasPrefix(marks) }.map { "    " + stage.styledText($0, style: .code) }
        _ = rest.popFirst()
      } else if Self.isHeading(line) {
        let title = parseInlineMarkup(line.drop { $0 == "#" }.trimmed(), style: .strong)
        shown += wrapParagraph(title) + [String(repeating: "─", count: min(width, columnWidth(of: title)))]
      } else if line.hasPrefix("|") {
        shown += renderTable([line] + consumeLines { $0.hasPrefix("|") })
      } else {
        let bullet = Self.listMarker(of: line)
        let paragraph = [String(line.dropFirst(bullet.count))] + consumeLines(while: Self.continuesParagraph)
        shown += wrapParagraph(
          parseInlineMarkup(paragraph.map { $0.trimmed() }.joined(separator: " ")), afterMarker: bullet)
      }
    }
    return shown.last == "" ? shown.dropLast() : shown
  }

  private static func isHeading(_ line: String) -> Bool { line.hasPrefix("#") && line.drop { $0 == "#" }.first == " " }

  /// Returns the marker of a list item or quotation, such as `  - `, `1. ` or `> `. Returns "" for other lines.
  private static func listMarker(of line: String) -> String {
    let indent = line.prefix { $0 == " " }
    let mark = line.dropFirst(indent.count).prefix { $0 != " " }
    let isBullet = ["-", "*", ">"].contains(mark) || (mark.hasSuffix(".") && UInt8(mark.dropLast()) != nil)
    return isBullet ? "\(indent)\(mark) " : ""
  }

  private static func continuesParagraph(_ line: String) -> Bool {
    !(line.trimmed().isEmpty || line.hasPrefix("```") || line.hasPrefix("|") || isHeading(line))
      && listMarker(of: line).isEmpty
  }

  private func wrapParagraph(_ characters: [StyledCharacter], afterMarker bullet: String = "") -> [String] {
    var rows: [[StyledCharacter]] = []
    for word in characters.split(whereSeparator: { $0.character == " " }).map(Array.init) {
      if let row = rows.last, bullet.count + columnWidth(of: row) + 1 + columnWidth(of: word) <= width {
        rows[rows.count - 1] += [(" ", word[0].style)] + word
      } else {
        rows.append(word)
      }
    }
    return rows.enumerated().map {
      ($0.offset == 0 ? bullet : "".padded(to: bullet.count)) + renderStyledText($0.element)
    }
  }

  private func renderTable(_ lines: [String]) -> [String] {
    let rows = lines.filter { !$0.allSatisfy("|-: ".contains) }.enumerated().map { row, line in
      line.trimmed().split(separator: "|").map { parseInlineMarkup($0.trimmed(), style: row == 0 ? .strong : .plain) }
    }
    let widths = (0..<(rows.map(\.count).max() ?? 0)).map { column in
      rows.map { column < $0.count ? columnWidth(of: $0[column]) : 0 }.max() ?? 0
    }
    return rows.map { cells in
      let padded = zip(cells.dropLast(), widths).map { cell, width -> String in
        let gap: Int = width - columnWidth(of: cell) + 3
        return renderStyledText(cell) + "".padded(to: gap)
      }
      return padded.joined() + renderStyledText(cells.last ?? [])
    }
  }

  /// Parses inline Markdown into styled characters. Unclosed markup stays literal, and a link becomes its text.
  private func parseInlineMarkup(_ text: String, style: PresenterTerminal.Style = .plain) -> [StyledCharacter] {
    var found: [StyledCharacter] = []
    var rest = InlineElement.split(text).map(Self.terminalSource).joined()[...]
    func enclosedText(between opening: String, and closing: String) -> String? {
      let inside = rest.dropFirst(opening.count)
      guard rest.hasPrefix(opening), inside.first != " ", let end = inside.firstRange(of: closing) else { return nil }
      rest = inside[end.upperBound...]
      return String(inside[..<end.lowerBound])
    }
    while !rest.isEmpty {
      if let code = enclosedText(between: "`", and: "`") {
        found += code.map { ($0, .code) }
      } else if let strong = enclosedText(between: "**", and: "**") {
        found += parseInlineMarkup(strong, style: .strong)
      } else if let stressed = enclosedText(between: "*", and: "*") {
        found += parseInlineMarkup(stressed, style: .stressed)
      } else if rest.first == "[", rest.drop(while: { $0 != "]" }).hasPrefix("]("),
        let linkText = enclosedText(between: "[", and: "](")
      {
        found += parseInlineMarkup(linkText, style: style)
        rest = rest.drop { $0 != ")" }.dropFirst()
      } else {
        found.append((rest.removeFirst(), style))
      }
    }
    return found
  }

  /// Returns an element's Markdown without what only the dashboard can show.
  private static func terminalSource(of element: InlineElement) -> String {
    switch element.kind {
    case .picture(let description, let target): "(picture: \(description.isEmpty ? target : description))"
    case .tag(let name) where MarkdownLinter.renderedTags.contains(name): name == "kbd" ? "" : " "
    case .text, .code, .link, .tag: element.source
    }
  }

  private func columnWidth(of characters: [StyledCharacter]) -> Int {
    displayWidth(String(characters.map(\.character)))
  }

  private func renderStyledText(_ characters: [StyledCharacter]) -> String {
    var text = ""
    var rest = characters[...]
    while let style = rest.first?.style {
      let run = rest.prefix { $0.style == style }
      text += stage.styledText(String(run.map(\.character)), style: style)
      rest.removeFirst(run.count)
    }
    return text
  }
}
