import SimBase

/// Reads Markdown into the tree that the page, the terminal and the linter show or check.
///
/// It knows CommonMark's blocks, GitHub's tables, and `<details>`. Any input gives a tree of bounded depth.
package struct MarkdownReader: Sendable, Equatable {
  struct Line {
    var number: Int
    var text: String
    /// Whether the line stands for something that is not Markdown. Only a fold can span it.
    var isPart = false

    var isBlank: Bool { text.last?.isWhitespace != false && text.allSatisfy(\.isWhitespace) }
  }

  typealias Lines = ArraySlice<Line>

  /// The targets that `[name]: target` defines, by `linkName`.
  private(set) var linkTargets: [String: String] = [:]

  private static let maximumDepth = 8
  /// The rest of a line is read again after each of its folds.
  private static let maximumFoldTagsInLine: Int = 64

  /// Creates the reader of a file, whose link definitions hold in all of its parts.
  init(linksDefinedIn lines: [String] = []) {
    let codeLines = CodeFence.indicesOfCodeBlocks(in: lines)
    for index in lines.indices.reversed() where !codeLines.contains(index) {
      if let (name, target) = Self.linkDefinition(in: lines[index]) { linkTargets[name] = target }
    }
  }

  package func blocks(of text: String) -> [MarkdownNode] {
    blocks(of: text.textLines.enumerated().map { Line(number: $0 + 1, text: $1) })
  }

  func blocks(of lines: [Line], depth: Int = 0) -> [MarkdownNode] {
    var rest = lines[...]
    var blocks: [MarkdownNode] = []
    while let line = rest.first {
      let followsBlankLine = rest.startIndex > 0 && lines[rest.startIndex - 1].isBlank
      if line.isPart {
        blocks.append(MarkdownNode(kind: .part, line: rest.removeFirst().number))
      } else if line.isBlank || Self.linkDefinition(in: line.text) != nil {
        rest.removeFirst()
      } else {
        blocks.append(depth < Self.maximumDepth ? readBlock(from: &rest, depth: depth + 1) : readParagraph(from: &rest))
        blocks[blocks.count - 1].followsBlankLine = followsBlankLine
      }
    }
    return blocks
  }

  private func readBlock(from rest: inout Lines, depth: Int) -> MarkdownNode {
    let line = rest[rest.startIndex]
    let text = line.text.trimmed()
    func node(_ kind: MarkdownNode.Kind, _ children: [MarkdownNode] = []) -> MarkdownNode {
      MarkdownNode(kind: kind, line: line.number, children: children, source: text)
    }
    if line.text.hasPrefix("    ") {
      let code = rest.takeLines { $0.text.hasPrefix("    ") }
      return node(.codeBlock(lines: code.map { String($0.text.dropFirst(4)) }, info: ""))
    }
    if let fence = CodeFence(text, allowsTildes: true) {
      rest.removeFirst()
      let code = rest.takeLines { !fence.isClosed(by: $0.text.trimmed()) }
      if rest.first?.isPart == false { rest.removeFirst() }
      return node(.codeBlock(lines: code.map(\.text), info: "\(fence.kind) \(fence.argument)"))
    }
    if let (level, title) = Self.heading(in: line.text) {
      return heading(title, level: level, line: rest.removeFirst().number)
    }
    if text.hasPrefix("<"), let tag = elements(of: text).first, tag.kind == .tag("details"), !tag.isClosingTag {
      let tagCount = elements(of: text).count { $0.kind == tag.kind }
      if tagCount > Self.maximumFoldTagsInLine { return readParagraph(from: &rest) }
      return readFold(openedBy: tag.source, from: &rest, depth: depth)
    }
    if text.hasPrefix("<!--"), !text.includes("-->") {
      _ = rest.takeText(through: "-->")
      return node(.comment)
    }
    if Self.isRule(text) {
      rest.removeFirst()
      return node(.element(.rule))
    }
    if text.hasPrefix(">") {
      let quoted = rest.takeLines { $0.text.trimmed().hasPrefix(">") }.map { line in
        let inside = line.text.drop { $0 != ">" }.dropFirst()
        return Line(number: line.number, text: String(inside.dropFirst(inside.hasPrefix(" ") ? 1 : 0)))
      }
      return node(.element(.quote), blocks(of: quoted, depth: depth))
    }
    if let next = rest.dropFirst().first?.text, text.contains("|"), next.contains("-"), next.allSatisfy("|-: ".contains)
    {
      let head = rest.removeFirst()
      rest.removeFirst()
      return node(.element(.table), ([head] + rest.takeLines { $0.text.contains("|") }).map(readRow))
    }
    guard let marker = ListMarker(line.text) else { return readParagraph(from: &rest) }
    return node(.list(start: marker.number), readItems(from: &rest, isNumbered: marker.number != nil, depth: depth))
  }

  private func readParagraph(from rest: inout Lines) -> MarkdownNode {
    let first = rest.removeFirst()
    var texts = [first.text.trimmed()]
    while let next = rest.first, !next.isPart {
      if let level = Self.level(ofUnderline: next.text) {
        rest.removeFirst()
        return heading(texts.joined(separator: " "), level: level, line: first.number)
      }
      if Self.endsParagraph(next.text, after: texts[texts.count - 1]) { break }
      texts.append(rest.removeFirst().text.trimmed())
    }
    let children = spans(of: texts.joined(separator: "\n"), line: first.number)
    return MarkdownNode(kind: .element(.paragraph), line: first.number, children: children)
  }

  private func heading(_ title: String, level: Int, line: Int) -> MarkdownNode {
    let kind = MarkdownNode.Kind.heading(level: level, anchor: LinkTarget.anchor(ofHeading: title))
    return MarkdownNode(kind: kind, line: line, children: spans(of: title, line: line))
  }

  private func readRow(_ line: Line) -> MarkdownNode {
    var cells = [""]
    for character in line.text.trimmed() {
      if character == "|", cells[cells.count - 1].hasSuffix("\\") {
        cells[cells.count - 1].removeLast()
      } else if character == "|" {
        cells.append("")
        continue
      }
      cells[cells.count - 1].append(character)
    }
    if cells.last == "" { cells.removeLast() }
    let children = cells.dropFirst(cells.first == "" ? 1 : 0).map {
      MarkdownNode(kind: .element(.cell), line: line.number, children: spans(of: $0.trimmed(), line: line.number))
    }
    return MarkdownNode(kind: .element(.row), line: line.number, children: children)
  }

  private func readItems(from rest: inout Lines, isNumbered: Bool, depth: Int) -> [MarkdownNode] {
    var items: [MarkdownNode] = []
    var followsBlankLine = false
    while let first = rest.first, let marker = ListMarker(first.text), (marker.number != nil) == isNumbered {
      let width = marker.text.count
      var lines = [Line(number: first.number, text: String(rest.removeFirst().text.dropFirst(width)))]
      while let next = rest.first, let last = lines.last, !next.isPart {
        if !next.isBlank, !next.text.hasPrefix("  ") {
          // Without indentation, a line can only continue a paragraph.
          if last.isBlank || ListMarker(next.text) != nil || Self.endsParagraph(next.text, after: "") { break }
        }
        let indent = next.text.prefix(width).prefix { $0 == " " }
        lines.append(Line(number: next.number, text: String(rest.removeFirst().text.dropFirst(indent.count))))
      }
      let children = blocks(of: lines, depth: depth)
      items.append(
        MarkdownNode(
          kind: .element(.item), line: first.number, children: children, source: marker.text,
          followsBlankLine: followsBlankLine))
      followsBlankLine = lines.count > 1 && lines[lines.count - 1].isBlank
    }
    return items
  }

  private func readFold(openedBy tag: String, from rest: inout Lines, depth: Int) -> MarkdownNode {
    var fold = MarkdownNode(kind: .fold(isOpen: tag.lowercased().includes(" open")), line: rest[rest.startIndex].number)
    _ = rest.takeText(through: ">")
    var inside = takeFoldedLines(from: &rest).drop { $0.isBlank && !$0.isPart }
    if let first = inside.first, first.text.trimmed().hasPrefix("<summary") {
      _ = inside.takeText(through: ">")
      let summary = spans(of: inside.takeText(through: "</summary>").trimmed(), line: first.number)
      fold.children = [MarkdownNode(kind: .element(.summary), line: first.number, children: summary)]
    }
    fold.children += blocks(of: Array(inside), depth: depth)
    return fold
  }

  /// Removes and returns the lines up to the tag that closes an open `<details>`.
  private func takeFoldedLines(from rest: inout Lines) -> [Line] {
    var inside: [Line] = []
    var openCount = 1
    while let line = rest.first {
      let pieces = line.text.includes("<") ? elements(of: line.text) : []
      for (index, tag) in pieces.enumerated() where tag.kind == .tag("details") {
        openCount += tag.isClosingTag ? -1 : 1
        if openCount > 0 { continue }
        rest[rest.startIndex].text = pieces[(index + 1)...].map(\.source).joined()
        return inside + [Line(number: line.number, text: pieces[..<index].map(\.source).joined())]
      }
      inside.append(rest.removeFirst())
    }
    return inside
  }
}

extension MarkdownReader.Lines {
  fileprivate mutating func takeLines(while belongs: (Element) -> Bool) -> [Element] {
    let taken = Array(prefix { !$0.isPart && belongs($0) })
    removeFirst(taken.count)
    return taken
  }

  /// Removes the text up to and including a mark, and returns what stands before the mark.
  fileprivate mutating func takeText(through mark: String) -> String {
    let text = takeLines { !$0.text.includes(mark) }.map { $0.text + "\n" }.joined()
    guard let line = first?.text, let range = line.firstRange(of: mark) else { return text }
    self[startIndex].text = String(line[range.upperBound...])
    return text + line[..<range.lowerBound]
  }
}
