import Shell
import SimBase

/// Finds the end of a command that goes on in the following lines.
///
/// Parsing the command again after each line would take quadratic time. So a long one is asked what it waits for, such
/// as `done` or the delimiter of a here-document, and the lines without that are taken at once.
enum ContinuedCommand {
  private static let linesBetweenSkips: Int = 16

  /// Returns the command that begins with `first`, and removes its further lines from `rest`.
  static func read(
    _ first: String, from rest: inout ArraySlice<String>, hasPrompts: Bool, maximumLineCount: Int = .max,
    isComplete: (String) -> Bool = ShellLanguage.isComplete
  ) -> String {
    func text(of lines: ArraySlice<String>) -> String {
      lines.map { "\n" + (hasPrompts ? ShellPromptLine.removingContinuationPrompt($0) : $0) }.joined()
    }
    var script = first
    var lines = rest.prefix(maximumLineCount)
    var stepCount = 0
    while !lines.isEmpty, !isComplete(script) {
      stepCount += 1
      var count = 1
      if stepCount.isMultiple(of: linesBetweenSkips), !script.hasSuffix("\\"), let mark = closingMark(of: script) {
        count = max(1, lines.prefix { !has(mark, in: $0) }.count)
        // A syntax error ends a command too.
        while count > 1, isComplete(script + text(of: lines.prefix(count))) { count /= 2 }
      }
      script += text(of: lines.prefix(count))
      lines = lines.dropFirst(count)
    }
    rest = rest[lines.startIndex...]
    return script
  }

  /// Returns the one word or sign that an unfinished script lacks, or nil if it is none of the usual ones.
  private static func closingMark(of script: String) -> String? {
    if ShellLanguage.isComplete(script + "\nanything") { return nil }
    let delimiter = script.firstRange(of: "<<").map {
      String(script[$0.upperBound...].drop(while: "- '\"\\".contains).prefix { !" '\"\n;|&<>)".contains($0) })
    }
    let marks = [delimiter].compactMap(\.self) + ["'", "\"", "done", "fi", "esac", "}", ")", "`"]
    // A wrong mark is a syntax error, after which the script counts as complete whatever follows.
    return marks.first {
      ShellLanguage.isComplete("\(script)\n\($0)") && !ShellLanguage.isComplete("\(script)\n\($0)\ntrue |")
    }
  }

  private static func has(_ mark: String, in line: String) -> Bool {
    guard line.includes(mark) else { return false }
    let isWord = !mark.isEmpty && mark.allSatisfy(\.isLetter)
    return !isWord || line.split { !$0.isLetter }.contains(mark[...])
  }
}
