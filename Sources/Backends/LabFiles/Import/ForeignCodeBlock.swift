import SimBase

/// What a click on code does on another platform: `{{exec}}`, `{{execute HOST2}}` or `{{copy}}`.
struct CodeAction {
  /// The words between the braces, in lower case.
  var words: [String]

  /// Parses the action at the beginning of a text, and removes it from there.
  init?(consuming text: inout Substring) {
    let rest = text.drop { $0 == " " }
    guard rest.hasPrefix("{{"), let end = rest.firstRange(of: "}}") else { return nil }
    words = rest[..<end.lowerBound].dropFirst(2).lowercased().split(separator: " ").map(String.init)
    text = rest[end.upperBound...]
  }

  /// Returns whether a line marks code as a command.
  static func isMarked(_ line: String) -> Bool {
    line.hasAny(of: "`") && ["`{{exec", "`{{ exec", "`{{copy", "```.term"].contains(where: line.includes)
  }

  var executes: Bool { words.first == "exec" || words.first == "execute" }
  var copies: Bool { words.first == "copy" }

  /// Returns the number in an argument such as `host2` or `t2`.
  func number(after prefix: String) -> Int? {
    words.lazy.compactMap { $0.hasPrefix(prefix) ? Int($0.dropFirst(prefix.count)) : nil }.first
  }
}

/// A code block as other platforms accept it: indented, fenced with tildes, or closed with an action.
struct ForeignCodeBlock {
  var language: String
  /// All that follows the opening fence.
  var info: String = ""
  var lines: [String] = []
  var action: CodeAction?
  var isClosed = false

  /// What may stand before a fence on its line.
  nonisolated(unsafe) static let listMarker: Regex<Substring> = /\s*(?:[-*+]|\d+[.)]) +/

  /// Parses the block at the beginning of `rest`, and removes it from there.
  init?(consuming rest: inout ArraySlice<String>) {
    guard let first = rest.first, first.hasAny(of: "`~"), first.includes("```") || first.includes("~~~") else {
      return nil
    }
    let lead = first.prefixMatch(of: Self.listMarker)?.0 ?? first.prefix(while: \.isWhitespace)
    let indentation = lead.count
    let opening = first.dropFirst(indentation).trimmed()
    let mark: Character = opening.first == "~" ? "~" : "`"
    let marks = String(opening.prefix { $0 == mark })
    let info = opening.dropFirst(marks.count).trimmed()
    self.info = info
    guard marks.count >= 3, !info.contains("`") else { return nil }
    language = info.prefix { $0 != " " && $0 != "{" }.lowercased()
    var afterLanguage = info.dropFirst(language.count)
    action = CodeAction(consuming: &afterLanguage)
    // Some authors begin the command on the line of the fence.
    if action == nil, !afterLanguage.isEmpty, !ShellSnippet.languages.contains(language),
      ShellSnippet.looksLikeCommands([info])
    {
      lines = [info]
      language = ""
    }
    rest.removeFirst()
    while !isClosed, let line = rest.popFirst() {
      if indentation == 0, !line.hasAny(of: marks) {
        lines.append(line)
        continue
      }
      let code = line.dropFirst(line.prefix(indentation).prefix(while: \.isWhitespace).count)
      isClosed = tryClose(at: code, marks: marks)
      if !isClosed { lines.append(String(code)) }
    }
  }

  /// Parses commands that are marked as code only by their indentation, and removes them from `rest`.
  init?(consumingIndented rest: inout ArraySlice<String>) {
    func isCode(_ line: String) -> Bool {
      (line.hasPrefix("    ") || line.hasPrefix("\t")) && !line.trimmed().hasPrefix("```")
    }
    guard let first = rest.first, isCode(first) else { return nil }
    let margin = first.prefix(while: \.isWhitespace)
    guard TutorialTranscript([String(first[margin.endIndex...])]).beginsWithCommand else { return nil }
    let indented = rest.prefix(while: isCode)
    lines = indented.map { String($0.trimmingPrefix(margin)) }
    language = ""
    isClosed = true
    rest.removeFirst(indented.count)
  }

  var isShell: Bool { ShellSnippet.languages.contains(language) || language == "console" }
  var isPlain: Bool { ["", "plain", "text"].contains(language) }
  /// The language under which the block stays text in a lab file.
  var languageAsText: String { isPlain || LabParser.blockKinds.contains(language) ? "text" : language }

  /// The number of the terminal in Play with Docker's `.term2`.
  var terminal: Int? { language.hasPrefix(".term") ? Int(language.dropFirst(5)) : nil }

  private mutating func tryClose(at line: Substring, marks: String) -> Bool {
    guard let fence = line.firstRange(of: marks) else { return false }
    let code = line[..<fence.lowerBound]
    var tail = line[fence.upperBound...].drop { $0 == marks.first }
    guard let closingAction = CodeAction(consuming: &tail) else { return (code + tail).trimmed().isEmpty }
    action = closingAction
    if !code.trimmed().isEmpty { lines.append(String(code)) }
    return true
  }
}
