import SimBase

extension LabDocument {
  /// The elements of all Markdown that a student reads, outside code blocks, each with its 1-based line.
  var inlineElements: [(line: Int, element: InlineElement)] {
    let numbers = (prose + questionAndHintLines).sorted()
    let lines = numbers.map { source.lines[$0 - 1].text }
    let codeLines = CodeFence.indicesOfCodeBlocks(in: lines)
    // An element can continue on the next line, so whole paragraphs are split.
    let paragraphs = lines.indices.split { codeLines.contains($0) || lines[$0].trimmed().isEmpty }
    var elements: [(line: Int, element: InlineElement)] = []
    for paragraph in paragraphs {
      var index = paragraph.lowerBound
      for element in InlineElement.split(lines[paragraph].joined(separator: "\n")) {
        elements.append((numbers[index], element))
        if case .link(let label, _) = element.kind {
          elements += InlineElement.split(label).map { (numbers[index], $0) }
        }
        index += element.source.utf8.count { $0 == UInt8(ascii: "\n") }
      }
    }
    return elements
  }

  /// The target of each `![description](target)` in the prose, questions and hints, as written and without repetition.
  package var pictureTargets: [String] {
    var seen: Set<String> = []
    return inlineElements.compactMap {
      guard case .picture(_, let target) = $0.element.kind, seen.insert(target).inserted else { return nil }
      return target
    }
  }
}
