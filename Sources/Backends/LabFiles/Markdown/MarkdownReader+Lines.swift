import SimBase

/// What one line of Markdown begins.
extension MarkdownReader {
  /// The beginning of a list item, such as `- ` or `2. `.
  struct ListMarker {
    let text: String
    let number: Int?

    init?(_ line: String) {
      if line.hasPrefix("    ") { return nil }
      let indent = line.prefix { $0 == " " }
      let mark = line.dropFirst(indent.count).prefix { $0 != " " }
      let gap = line[mark.endIndex...].prefix { $0 == " " }
      number =
        mark.count <= 10 && (mark.hasSuffix(".") || mark.hasSuffix(")")) ? UInt32(mark.dropLast()).map(Int.init) : nil
      guard !gap.isEmpty, number != nil || ["-", "*", "+"].contains(mark) else { return nil }
      text = String(line[..<gap.endIndex])
    }
  }

  static func heading(in line: String) -> (level: Int, title: String)? {
    guard line.hasPrefix("#") else { return nil }
    let marks = line.prefix { $0 == "#" }
    guard (1...6).contains(marks.count), line[marks.endIndex...].hasPrefix(" ") else { return nil }
    return (marks.count, line[marks.endIndex...].trimmed())
  }

  /// Returns the level of the heading above a line of `=` or `-`.
  static func level(ofUnderline line: String) -> Int? {
    guard let mark = line.first, "=-".contains(mark), line.trimmed().allSatisfy({ $0 == mark }) else { return nil }
    return mark == "=" ? 1 : 2
  }

  static func isRule(_ line: String) -> Bool {
    guard let mark = line.first, "-*_".contains(mark) else { return false }
    return line.allSatisfy { $0 == mark || $0 == " " } && line.count { $0 == mark } >= 3
  }

  /// Parses a line such as `[name]: target "title"`.
  static func linkDefinition(in line: String) -> (name: String, target: String)? {
    guard line.hasPrefix("["), !line.hasPrefix("[^"), let end = line.firstIndex(of: "]"), line[end...].hasPrefix("]:")
    else { return nil }
    let words = line[end...].dropFirst(2).split(separator: " ")
    guard let target = words.first, words.count == 1 || ["\"", "'", "("].contains(words[1].first) else { return nil }
    return (linkName(String(line[..<end].dropFirst())), String(target))
  }

  static func linkName(_ label: String) -> String {
    label.lowercased().split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }

  static func endsParagraph(_ line: String, after previous: String) -> Bool {
    if let marker = ListMarker(line) {
      // A sentence can wrap before a number, so a list that starts later than 1 needs an introduction.
      return marker.number ?? 1 == 1 || [":", ":**"].contains(where: previous.hasSuffix)
    }
    let text = line.trimmed()
    return text.isEmpty || heading(in: line) != nil || isRule(line) || linkDefinition(in: line) != nil
      || ["```", "~~~", ">", "|", "<details"].contains(where: text.hasPrefix)
  }
}
