import SimBase

extension LabDocument {
  /// Reads the lines with these numbers. Those in `partLines` become nodes that stand for something else.
  package func markdown(ofLines numbers: Set<Int>, partLines: Set<Int> = []) -> [MarkdownNode] {
    var lines: [MarkdownReader.Line] = []
    for number in numbers.union(partLines).sorted() {
      if lines.last?.number != number - 1 { lines.append(MarkdownReader.Line(number: number - 1, text: "")) }
      let isPart = partLines.contains(number)
      lines.append(
        MarkdownReader.Line(number: number, text: isPart ? "" : source.lines[number - 1], isPart: isPart))
    }
    return markdownReader.blocks(of: lines)
  }

  /// All nodes of the Markdown that a student reads.
  var markdownNodes: [MarkdownNode] { markdown(ofLines: Set(prose + questionAndHintLines)).flatMap(\.flattened) }

  /// The target of each `![description](target)` in the prose, questions and hints, as written and without repetition.
  package var pictureTargets: [String] {
    var seen: Set<String> = []
    return markdownNodes.compactMap {
      guard case .picture(_, let target) = $0.kind, seen.insert(target).inserted else { return nil }
      return target
    }
  }
}
