import DockerCLI

/// The terminal that a lab is presented on: lines that stay, and below them one that is being typed.
public struct LabStage {
  /// How text is set off; the numbers are the terminal's.
  enum Style: Int {
    case plain = 0, strong = 1, faint = 2, stressed = 3, prompt = 32, remark = 33, code = 36
  }

  var keys: StageKeys
  private let write: (String) -> Void
  private let measure: () -> Int
  private let hasStyles: Bool
  /// The line that is being typed, prompt included.
  private var typed = ""
  /// Whether the last line that stays is empty.
  private(set) var endsWithGap = false

  /// A stage on a terminal that neither echoes nor gathers lines. `read` gives its next byte: nil when it is gone or,
  /// unless it `waits`, when none follows at once.
  public init(
    hasStyles: Bool, columns: @escaping () -> Int, read: @escaping (_ waits: Bool) -> UInt8?,
    write: @escaping (String) -> Void
  ) {
    (self.hasStyles, measure, keys, self.write) = (hasStyles, columns, StageKeys(read: read), write)
  }

  var columns: Int { max(measure(), 1) }

  func styled(_ text: String, _ style: Style) -> String {
    hasStyles && style != .plain ? "\u{1B}[\(style.rawValue)m\(text)\u{1B}[0m" : text
  }

  /// Shows lines for good, in place of the one that was being typed.
  mutating func show(_ lines: [String], _ style: Style = .plain) {
    write(erasure + lines.map { styled($0, style) + "\n" }.joined())
    (typed, endsWithGap) = ("", lines.last?.isEmpty ?? endsWithGap)
  }

  /// Shows the line that is being typed as it is now.
  mutating func type(_ text: String, after prompt: String, _ style: Style = .prompt) {
    let text = text.map { $0 == "\t" ? "    " : String($0) }.joined()
    let line = "\(prompt) \(text)"
    let hasGrown = !typed.isEmpty && line.hasPrefix(typed)
    write(hasGrown ? String(line.dropFirst(typed.count)) : "\(erasure)\(styled(prompt, style)) \(text)")
    typed = line
  }

  /// Leaves the typed line standing.
  mutating func enter() {
    write("\n")
    (typed, endsWithGap) = ("", false)
  }

  /// What takes the typed line off the screen, however many rows it has come to fill.
  private var erasure: String {
    if typed.isEmpty { return "" }
    let columns = columns
    var (row, column) = (0, 0)
    for character in typed {
      let width = character == "\n" ? 0 : displayWidth(String(character))
      if character == "\n" || column + width > columns { (row, column) = (row + 1, 0) }
      column += width
    }
    return (row > 0 ? "\u{1B}[\(row)A" : "") + "\r\u{1B}[J"
  }
}
