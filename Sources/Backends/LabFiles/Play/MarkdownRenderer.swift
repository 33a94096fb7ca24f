import DockerCLI
import SimBase

/// Renders a lab's Markdown for a terminal: wraps paragraphs, aligns tables, and turns markup into styles.
struct MarkdownRenderer {
  private typealias StyledCharacter = (character: Character, style: PresenterTerminal.Style)

  let stage: PresenterTerminal
  /// The wrapping width in columns. It is at most 100, because longer lines are hard to read.
  private var width: Int { min(stage.columns, 100) }

  /// Renders blocks as terminal lines, without leading or trailing empty lines.
  func renderLines(of blocks: [MarkdownNode]) -> [String] { renderLines(of: blocks, width: width) }

  private func renderLines(of blocks: [MarkdownNode], width: Int) -> [String] {
    var shown: [String] = []
    for block in blocks {
      let lines = renderBlock(block, width: width)
      if block.followsBlankLine, !shown.isEmpty, !lines.isEmpty { shown.append("") }
      shown += lines
    }
    return shown
  }

  private func renderBlock(_ block: MarkdownNode, width: Int) -> [String] {
    switch block.kind {
    case .element(.paragraph), .element(.summary): return wrap(styledCharacters(of: block.children), width: width)
    case .heading:
      let title = styledCharacters(of: block.children, style: .strong)
      return wrap(title, width: width) + [String(repeating: "─", count: max(0, min(width, columnWidth(of: title))))]
    case .codeBlock(let lines, let info):
      let caption = info.hasPrefix("file ") ? [stage.styledText(info.dropFirst(5) + ":", style: .strong)] : []
      return caption + lines.map { "    " + stage.styledText($0, style: .code) }
    case .element(.item):
      let indent = "".padded(to: block.source.count)
      return renderLines(of: block.children, width: width - indent.count).enumerated().map { index, line in
        line.isEmpty ? "" : (index == 0 ? block.source : indent) + line
      }
    case .element(.quote): return renderLines(of: block.children, width: width - 2).map { "> " + $0 }
    case .element(.table): return renderTable(block.children)
    case .element(.rule): return [block.source]
    default: return renderLines(of: block.children, width: width)
    }
  }

  private func wrap(_ characters: [StyledCharacter], width: Int) -> [String] {
    let words = characters.split { $0.character == " " }.map(Array.init)
    return words.wrapped(toWidth: width, widthOfWord: columnWidth).map { row in
      renderStyledText(Array(row.flatMap { [(" ", $0[0].style)] + $0 }.dropFirst()))
    }
  }

  private func renderTable(_ table: [MarkdownNode]) -> [String] {
    let rows = table.enumerated().map { index, row in
      row.children.map { styledCharacters(of: $0.children, style: index == 0 ? .strong : .plain) }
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

  private func styledCharacters(of spans: [MarkdownNode], style: PresenterTerminal.Style = .plain) -> [StyledCharacter]
  {
    spans.flatMap { node -> [StyledCharacter] in
      switch node.kind {
      case .text(let text): text.map { ($0, style) }
      case .code(let code): code.map { ($0, .code) }
      case .picture(let description, let target):
        "(picture: \(description.isEmpty ? target : description))".map { ($0, style) }
      // A fold that holds commands ends in a later passage.
      case .tag("details"), .element(.lineBreak): [(" ", style)]
      case .tag: node.source.map { ($0, style) }
      case .element(.strong): styledCharacters(of: node.children, style: .strong)
      case .element(.emphasis): styledCharacters(of: node.children, style: .stressed)
      case .element(.code): styledCharacters(of: node.children, style: .code)
      // Without its marks, text that is struck out would seem to hold on a terminal without styles.
      case .element(.deletion): [("~", style)] + styledCharacters(of: node.children, style: style) + [("~", style)]
      default: styledCharacters(of: node.children, style: style)
      }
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
