import Engine
import SimBase

/// The commands that were entered at an interactive prompt, for `history` and for references such as `!!`.
///
/// **Differs from bash:** a reference takes no word designators or modifiers, such as `!!:2` or `!!:s/a/b/`.
package struct ShellHistory {
  package struct ExpansionError: Error, Equatable {
    package let message: String
  }

  package private(set) var commands: [String] = []
  /// The number that `history` shows for the first of `commands`.
  private var firstNumber: Int = 1
  private var byteCount: Int = 0

  private static let commandLimit: Int = 500
  private static let totalSizeLimit: Int = 128 << 10
  /// The size of the longest command that is kept or that references may produce, in bytes.
  private static let sizeLimit: Int = 16 << 10

  package init(_ commands: [String] = []) {
    for command in commands.suffix(Self.commandLimit) { append(command) }
  }

  /// Adds a command, unless it is blank, too long, or the same as the last one.
  package mutating func append(_ command: String) {
    if command.allSatisfy(\.isWhitespace) || command == commands.last || command.utf8.count > Self.sizeLimit { return }
    commands.append(command)
    byteCount += command.utf8.count
    while commands.count > Self.commandLimit || byteCount > Self.totalSizeLimit {
      byteCount -= commands.removeFirst().utf8.count
      firstNumber += 1
    }
  }

  /// Returns the last commands with their numbers, as `history` prints them.
  func listing(last count: Int) -> String {
    let lines = zip(firstNumber..., commands).map { "\(String($0).leftPadded(to: 5))  \($1)\n" }
    return lines.suffix(count).joined()
  }

  /// Replaces `!!` and `!$`, and at the start of a word `!N`, `!-N` and `!PREFIX`. Quoted text and comments stay as
  /// they are, so that a lesson's command means the same whether it is typed or clicked.
  package func expandingReferences(in line: String) throws(ExpansionError) -> String {
    var result = ""
    var rest = line[...]
    var openQuote: Character?
    while let character = rest.popFirst() {
      let startsWord = result.last.map(Self.isWordSeparator) ?? true
      if character == "\\", openQuote != "'", let escaped = rest.popFirst() {
        result += "\\\(escaped)"
      } else if let quote = openQuote {
        if character == quote { openQuote = nil }
        result.append(character)
      } else if character == "#", startsWord {
        return result + "#" + rest
      } else if character == "!", result.last != "$", !result.hasSuffix("(("),
        let reference = Self.reference(atStartOf: rest, startsWord: startsWord)
      {
        rest = rest.dropFirst(reference.count)
        if rest.first == ":" { throw ExpansionError(message: "!\(reference): history modifiers are not supported") }
        result += try replacement(for: reference)
        if result.utf8.count > Self.sizeLimit { throw ExpansionError(message: "the expanded command is over 16 KiB") }
      } else {
        if character == "'" || character == "\"" { openQuote = character }
        result.append(character)
      }
    }
    return result
  }

  private static func isWordSeparator(_ character: Character) -> Bool {
    character.isWhitespace || ";|&(".contains(character)
  }

  /// Returns the reference in the text after a `!`; nil if the `!` is an ordinary character.
  private static func reference(atStartOf text: Substring, startsWord: Bool) -> Substring? {
    if text.first == "!" || text.first == "$" { return text.prefix(1) }
    let word = text.prefix { $0.isLetter || $0.isNumber || "-_./".contains($0) }
    return startsWord && !word.isEmpty ? word : nil
  }

  private func replacement(for reference: Substring) throws(ExpansionError) -> String {
    let found: String?
    if reference == "!" {
      found = commands.last
    } else if reference == "$" {
      found = commands.last.map(Self.lastWord)
    } else if let number = Int(reference) {
      let index = number < 0 ? commands.count + number : number - firstNumber
      found = commands.indices.contains(index) ? commands[index] : nil
    } else {
      found = commands.last { $0.hasPrefix(reference) }
    }
    guard let found else { throw ExpansionError(message: "!\(reference): event not found") }
    return found
  }

  /// Returns a command's last word, with its quotes.
  private static func lastWord(of command: String) -> String {
    let words = command.matches(of: /(?:\\.|'[^']*'|"(?:\\.|[^"\\])*"|\S)+/)
    return String(words.last?.output ?? "")
  }
}
