import SimBase

/// Rewrites a lesson that a lab or a class of 1.x has stored, so that it means today what it meant then.
///
/// Those releases showed an invalid `setup`, `predict`, `quiz` or `hint` block as text, and read settings that are not YAML.
package struct StoredLessonMigration {
  /// Each repair parses the lesson again.
  private static let repairLimit: Int = 200

  private var lines: [String]
  /// Whether a block was meant as a part of a lesson, and did not merely have such a label.
  private var hasMistakenBlock: Bool = false

  /// Returns the lesson, unchanged if it is valid; nil if it was invalid in those releases too.
  package static func document(from text: String) -> LabDocument? {
    if let document = try? LabDocument(text) { return document }
    var migration = StoredLessonMigration(lines: LabFileText(text).lines)
    for _ in 0..<repairLimit {
      do {
        let document: LabDocument = try LabDocument(migration.text)
        if !migration.tryDisableSetup(of: document) { return document }
      } catch {
        if !migration.tryRepair(lineAt: error.line - 1) { return nil }
      }
    }
    return nil
  }

  private var text: String { lines.map { $0 + "\n" }.joined() }

  /// The code blocks, each with the indices of the lines between its fences.
  private var blocks: [(fence: CodeFence, inside: Range<Int>)] {
    var found: [(fence: CodeFence, inside: Range<Int>)] = []
    var rest: ArraySlice<String> = lines[...]
    while let line = rest.popFirst() {
      guard let fence = CodeFence(line), let end = rest.firstIndex(where: fence.isClosed) else { continue }
      found.append((fence, rest.startIndex..<end))
      rest = rest[(end + 1)...]
    }
    return found
  }

  private mutating func tryRepair(lineAt index: Int) -> Bool {
    guard lines.indices.contains(index) else { return false }
    guard
      let (fence, inside) = blocks.first(where: { $0.inside.lowerBound - 1 <= index && index <= $0.inside.upperBound })
    else { return tryRepairSettings(at: index) }
    guard ["setup", "predict", "quiz", "hint"].contains(fence.kind) else { return false }
    if LabParser(LabFileText(text)).missingSyntax(of: fence, in: inside) == nil { hasMistakenBlock = true }
    lines[inside.lowerBound - 1] = fence.marks + "text"
    return true
  }

  /// The set-up did not run in a file with a mistaken block, unless a question or a hint was valid.
  private mutating func tryDisableSetup(of document: LabDocument) -> Bool {
    let hasValidQuestion: Bool = document.questions.contains { CodeFence(lines[$0.line - 1]) != nil }
    guard hasMistakenBlock, document.hints.isEmpty, !hasValidQuestion else { return false }
    let setups = blocks.filter { $0.fence.kind == "setup" }
    for (fence, inside) in setups { lines[inside.lowerBound - 1] = fence.marks + "text" }
    return !setups.isEmpty
  }

  private mutating func tryRepairSettings(at index: Int) -> Bool {
    let before: [String] = lines
    let hasMark: Bool = lines[0].trimmed() == "---"
    let end: Int? = lines.dropFirst().firstIndex { ["---", "..."].contains($0.trimmed()) }
    if hasMark, let end, index < end {
      for setting in 1..<end { lines[setting] = Self.yaml(forSetting: lines[setting]) }
    } else if !hasMark {
      lines[index] = Self.yaml(forSetting: lines[index])
    }
    if lines != before { return true }
    // What is still invalid was prose: a rule with blanks after it, or a sentence that begins like a setting.
    if hasMark, lines[0] != "---" { lines[0] = "***" }
    if !hasMark, lines[index].hasPrefix("engine-version:") { lines[index] = " " + lines[index] }
    // Or it is a value that YAML reads otherwise, such as flags that contain `: `.
    if lines == before, let setting = lines[index].wholeMatch(of: /([^:]+: +)([^" ].*)/) {
      lines[index] = String(setting.1) + setting.2.goQuoted
    }
    return lines != before
  }

  /// Corrects the indentation, a missing space after a key, and quotes around a collection.
  private static func yaml(forSetting line: String) -> String {
    let content: String = line.trimmed()
    let key: String = String(content.prefix { $0 != ":" })
    if content.isEmpty || content.hasPrefix("#") { return line }
    let indentation: String = LabParser.settingNames.contains(key) || content == line ? "" : "  "
    var setting: String = content.replacing(/^([\w.-]+):(?=\S)/) { "\($0.1): " }
    if key != "title" {
      setting = setting.replacing(/: +["']([\[{].*[\]}])["']$/) { ": \($0.1)" }
      setting = setting.replacing(/([{,]\s*[\w.-]+):(?=\S)/) { "\($0.1): " }
    }
    return indentation + setting
  }
}
