import SimBase

/// A question for the student: a `predict` block, a `quiz` block, or a paragraph that begins with `**Predict:**`.
public struct LabQuestion: Sendable, Equatable {
  public enum Kind: Sendable, Equatable {
    /// Its answer is revealed after the next block of commands has run.
    case prediction
    /// Its answer is revealed as soon as the student has answered.
    case quiz
  }

  /// An answer that the student can choose.
  public struct Option: Sendable, Equatable {
    /// One line of Markdown.
    public var text: String
    public var isCorrect: Bool
  }

  /// The 1-based line of the opening fence, or the first line of the paragraph.
  public var line: Int
  public var kind: Kind
  /// The name under which answers are recorded. The default is `question-N` for the Nth question of the file.
  public var name: String
  /// The question in Markdown, without a `**Predict:**` label.
  public var text: String
  /// The options in file order. A prediction without options is answered in free text.
  public var options: [Option] = []
  /// The Markdown after the options; empty if there is none.
  public var explanation = ""
}

/// A `hint` block. The hints of an exercise are revealed one at a time, in file order.
public struct ExerciseHint: Sendable, Equatable {
  /// The 1-based line of the opening fence.
  public var line: Int
  /// The name of the exercise's check.
  public var exercise: String
  /// The hint in Markdown.
  public var text: String
  /// The command after `until:`. The dashboard leaves the hint out if that succeeds on a copy of the lab.
  public var endCondition: LabCommand?
}

extension LabQuestion {
  /// The labels that make a paragraph a prediction, in English and Korean.
  static let predictionLabels: [String] = ["**Predict:**", "**예상:**"]
  static let maximumOptionCount = 26

  /// Parses the lines inside a `predict` or `quiz` block whose opening fence is at `line`.
  init(parsing lines: [String], kind: Kind, name: String, line: Int) throws(LabFileError) {
    let codeLines = CodeFence.indicesOfCodeBlocks(in: lines)
    let optionLines = lines.indices.filter { !codeLines.contains($0) && Option(parsing: lines[$0]) != nil }
    var index = optionLines.first ?? lines.count
    self.init(line: line, kind: kind, name: name, text: lines[..<index].joinedWithoutOuterBlankLines)
    while index < lines.count {
      let content = lines[index].trimmed()
      if let option = Option(parsing: content) {
        if option.text.isEmpty { throw LabFileError(line: line + index + 1, "this option has no text") }
        options.append(option)
      } else if !content.isEmpty {
        let continuesOption = lines[index].hasPrefix("  ") && !lines[index - 1].trimmed().isEmpty
        guard continuesOption else { break }
        options[options.count - 1].text += " " + content
      }
      index += 1
    }
    if let stray = optionLines.first(where: { $0 > index }) {
      throw LabFileError(
        line: line + stray + 1,
        "this option follows the explanation: keep the options together, and write one block for each question")
    }
    explanation = lines[index...].joinedWithoutOuterBlankLines
    try validate()
  }

  private func validate() throws(LabFileError) {
    if text.isEmpty { throw LabFileError(line: line, "this block has no question: write it before the options") }
    if kind == .prediction, options.isEmpty { return }
    guard (2...Self.maximumOptionCount).contains(options.count) else {
      throw LabFileError(
        line: line, "a question needs 2 to \(Self.maximumOptionCount) options, such as `- [ ] No` and `- [x] Yes`")
    }
    let correctCount = options.count(where: \.isCorrect)
    if correctCount == 0 { throw LabFileError(line: line, "no option is marked as right: write `- [x]` before one") }
    if kind == .prediction, correctCount > 1 {
      throw LabFileError(line: line, "a prediction has one right option: mark only one with [x], or use a quiz block")
    }
  }
}

extension LabQuestion.Option {
  /// Parses an item of a Markdown task list, such as `- [x] No`. Returns nil for any other line.
  init?(parsing line: String) {
    let item = line.trimmed()
    guard let bullet = item.first, "-*+".contains(bullet) else { return nil }
    let rest = item.dropFirst().trimmed()
    guard let box = ["[ ]", "[]", "[x]", "[X]"].first(where: rest.hasPrefix) else { return nil }
    self.init(text: rest.dropFirst(box.count).trimmed(), isCorrect: box.lowercased() == "[x]")
  }
}
