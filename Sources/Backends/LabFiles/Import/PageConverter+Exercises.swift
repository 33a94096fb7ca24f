import SimBase

extension PageConverter {
  /// Returns whether a line is Play with Docker's `{:.quiz}` or Katacoda's `>>Question<<`.
  static func beginsQuiz(_ line: String) -> Bool {
    line == "{:.quiz}" || (line.hasPrefix(">>") && line.hasSuffix("<<"))
  }

  mutating func convertQuiz() {
    let opening = rest.removeFirst().trimmed()
    var lines = opening.hasPrefix(">>") ? [opening.dropFirst(2).dropLast(2).trimmed()] : []
    while let line = rest.first?.trimmed(), !Self.beginsQuiz(line), !line.hasPrefix("```") {
      if line.isEmpty, rest.dropFirst().first.flatMap(Self.convertOption) == nil { break }
      lines.append(Self.convertOption(line) ?? line)
      rest.removeFirst()
    }
    if let answer = lines.last, answer.hasPrefix("===") || answer.hasPrefix("=~=") {
      addNotice("this question's typed answer is not checked, and is folded below it")
      let fold = "<details><summary>Answer</summary>\n\n`\(answer.dropFirst(3).trimmed())`\n\n</details>"
      return lesson.blocks.append(.markdown("**Question:** \(lines.dropLast().joined(separator: " "))\n\n\(fold)"))
    }
    do {
      _ = try LabQuestion(parsing: lines, kind: .quiz, name: "", line: 0)
      lesson.blocks.append(.markdown(CodeFence.enclose(lines, info: "quiz")))
    } catch {
      addNotice("this quiz stays text: \(error.message)")
      addCodeAsText(lines)
    }
  }

  /// Converts an option such as `- (x) Yes` or `[*] Yes`. Returns nil for any other line.
  private static func convertOption(_ line: String) -> String? {
    guard let match = line.trimmed().wholeMatch(of: /(?:[-*] +)?[(\[] ?([xX*]?) ?[)\]](.*)/) else { return nil }
    return "- [\(match.1.isEmpty ? " " : "x")] \(match.2.trimmed())"
  }

  /// Converts the blocks of a `<details>` element, which are the last ones of the lesson.
  ///
  /// In an exercise, a fold named Solution gives the solution, and a fold named Tip or Hint gives a hint.
  mutating func convertDetails(startingAt start: Int) {
    let blocks = Array(lesson.blocks[start...])
    let commands = blocks.compactMap { if case .command(let command) = $0 { command } else { nil } }
    let text = blocks.map(Self.plainMarkdown).joined(separator: "\n\n")
    let summary = text.firstRange(of: "</summary>").map { text[..<$0.lowerBound].lowercased() } ?? ""
    let words = summary.split { !$0.isLetter }
    let isSolution = words.contains("solution") || words.contains("answer")
    let isHint = words.contains { ["tip", "tips", "hint", "hints"].contains(String($0)) }
    let closingTag: [ImportedLesson.Block] = text.includes("</details>") ? [] : [.markdown("</details>")]
    lesson.blocks.removeSubrange(start...)
    if let exercise = page.exercise, isHint {
      lesson.blocks.append(.hint(Self.removingFoldTags(from: text), exercise: exercise))
    } else if let exercise = page.exercise, isSolution {
      lesson.blocks += [.markdown(text)] + closingTag
      for var command in commands {
        command.role = .solution(exercise: exercise)
        lesson.blocks.append(.command(command))
      }
    } else {
      lesson.blocks += blocks + closingTag
    }
  }

  private static func plainMarkdown(of block: ImportedLesson.Block) -> String {
    switch block {
    case .markdown(let text), .hint(let text, _): text
    case .command(let command): CodeFence.enclose(command.script.textLines, info: "text")
    }
  }

  private static func removingFoldTags(from text: String) -> String {
    let unfolded = text.replacing(/<\/?details[^<>]*>/, with: "")
    return unfolded.replacing(/<summary>([^<]*)<\/summary>(?:\s*<br>)?/) {
      "**\($0.1.filter { $0 != "*" }.trimmed())** "
    }.trimmed()
  }
}
