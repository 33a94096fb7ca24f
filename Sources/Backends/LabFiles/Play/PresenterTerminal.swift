import DockerCLI

/// The terminal on which a lab is presented: finished lines, and below them the line that is being typed.
public struct PresenterTerminal {
  /// A terminal text style. Each raw value is the number that selects the style in an ANSI escape sequence (SGR).
  enum Style: Int {
    case plain = 0, strong = 1, faint = 2, stressed = 3, prompt = 32, remark = 33, code = 36
  }

  var keys: PresenterKeyReader
  private let write: (String) -> Void
  private let measure: () -> Int
  private let hasStyles: Bool
  /// The line that is being typed, prompt included.
  private var typed = ""
  /// Whether the last finished line is empty.
  private(set) var endsWithGap = false

  /// Wraps a terminal in raw mode. `read` returns the next input byte, or nil if the terminal is closed. When `waits`
  /// is false, it also returns nil if no byte is available.
  public init(
    hasStyles: Bool, columns: @escaping () -> Int, read: @escaping (_ waits: Bool) -> UInt8?,
    write: @escaping (String) -> Void
  ) {
    self.hasStyles = hasStyles
    measure = columns
    keys = PresenterKeyReader(read: read)
    self.write = write
  }

  var columns: Int { max(measure(), 1) }

  func styledText(_ text: String, style: Style) -> String {
    hasStyles && style != .plain ? "\u{1B}[\(style.rawValue)m\(text)\u{1B}[0m" : text
  }

  /// Prints finished lines, replacing the line that was being typed.
  mutating func printLines(_ lines: [String], style: Style = .plain) {
    write(erasure + lines.map { styledText($0, style: style) + "\n" }.joined())
    typed = ""
    endsWithGap = lines.last?.isEmpty ?? endsWithGap
  }

  /// Redraws the line that is being typed.
  mutating func drawInputLine(_ text: String, after prompt: String, style: Style = .prompt) {
    let text = text.map { $0 == "\t" ? "    " : String($0) }.joined()
    let line = "\(prompt) \(text)"
    let hasGrown = !typed.isEmpty && line.hasPrefix(typed)
    write(hasGrown ? String(line.dropFirst(typed.count)) : "\(erasure)\(styledText(prompt, style: style)) \(text)")
    typed = line
  }

  /// Ends the typed line, and leaves it on the screen.
  mutating func finishInputLine() {
    write("\n")
    typed = ""
    endsWithGap = false
  }

  /// The escape sequence that erases the typed line, including any rows onto which it has wrapped.
  private var erasure: String {
    if typed.isEmpty { return "" }
    let columns = columns
    var row = 0
    var column = 0
    for character in typed {
      let width = character == "\n" ? 0 : displayWidth(String(character))
      if character == "\n" || column + width > columns {
        row = row + 1
        column = 0
      }
      column += width
    }
    return (row > 0 ? "\u{1B}[\(row)A" : "") + "\r\u{1B}[J"
  }
}
