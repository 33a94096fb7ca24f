import SimBase

extension LabDocument {
  /// The spans of all Markdown that a student reads, outside code blocks, each with its 1-based line.
  var markdownSpans: [(line: Int, span: MarkdownSpan)] {
    let numbers = (prose + questionAndHintLines).sorted()
    let lines = numbers.map { source.lines[$0 - 1].text }
    let codeLines = CodeFence.indicesOfCodeBlocks(in: lines)
    // A span can continue on the next line, so whole paragraphs are split.
    let paragraphs = lines.indices.split { codeLines.contains($0) || lines[$0].trimmed().isEmpty }
    var spans: [(line: Int, span: MarkdownSpan)] = []
    for paragraph in paragraphs {
      var index = paragraph.lowerBound
      for span in MarkdownSpan.split(lines[paragraph].joined(separator: "\n")) {
        spans.append((numbers[index], span))
        if case .link(let label, _) = span.kind { spans += MarkdownSpan.split(label).map { (numbers[index], $0) } }
        index += span.source.utf8.count { $0 == UInt8(ascii: "\n") }
      }
    }
    return spans
  }

  /// The target of each `![description](target)` in the prose, questions and hints, as written and without repetition.
  package var pictureTargets: [String] {
    var seen: Set<String> = []
    return markdownSpans.compactMap {
      guard case .picture(_, let target) = $0.span.kind, seen.insert(target).inserted else { return nil }
      return target
    }
  }
}
