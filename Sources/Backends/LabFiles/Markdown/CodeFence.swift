import SimBase

/// The opening line of a fenced code block.
struct CodeFence {
  /// The backticks or tildes.
  var marks: String
  /// The first word after the backticks, such as `console`.
  var kind: String
  /// The rest of the line.
  var argument: String

  /// Parses a line. Returns nil if it does not begin with three or more marks. Tildes fence only text.
  init?(_ line: String, allowsTildes: Bool = false) {
    guard line.hasPrefix("```") || line.hasPrefix("~~~") else { return nil }
    let mark: Character = allowsTildes && line.hasPrefix("~") ? "~" : "`"
    marks = String(line.prefix { $0 == mark })
    guard marks.count >= 3 else { return nil }
    let fields = line.dropFirst(marks.count).trimmed().split(maxSplits: 1, whereSeparator: \.isWhitespace).map(
      String.init)
    kind = fields.first ?? ""
    argument = fields.count > 1 ? fields[1].trimmed() : ""
  }

  func isClosed(by line: String) -> Bool {
    line.hasPrefix(marks) && line.allSatisfy { $0 == marks.first || $0.isWhitespace }
  }

  /// Returns the indices of the lines of all fenced code blocks, including their fences and indented blocks.
  static func indicesOfCodeBlocks(in lines: [String]) -> Set<Int> {
    var indices: Set<Int> = []
    var openFence: CodeFence?
    for (index, line) in lines.enumerated() {
      if let fence = openFence {
        if fence.isClosed(by: line.trimmed()) { openFence = nil }
      } else {
        openFence = line.hasAny(of: "`") ? CodeFence(line.trimmed()) : nil
        if openFence == nil { continue }
      }
      indices.insert(index)
    }
    return indices
  }
}

extension BidirectionalCollection<String> {
  /// The lines as one text, without the blank lines at its beginning and end.
  var joinedWithoutOuterBlankLines: String {
    var lines = drop { $0.trimmed().isEmpty }
    while lines.last?.trimmed().isEmpty == true { lines.removeLast() }
    return lines.joined(separator: "\n")
  }
}
