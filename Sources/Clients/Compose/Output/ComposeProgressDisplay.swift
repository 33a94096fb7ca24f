import DockerCLI
import EngineTypes
import GoTemplate
import SimBase

/// Shows the progress of several resources: one line per event in a pipe, or a redrawn block on a terminal.
///
/// **Differs from Docker:** the block is drawn at each event, not ten times a second.
/// Source: docker/compose `pkg/progress/plain.go`, `pkg/progress/tty.go`.
class ComposeProgressDisplay {
  enum OutputMode: Sendable {
    case plain, terminal, quiet

    /// Selects the mode from the `--ansi` and `--progress` values.
    init(ansi: String, progress: String, isTerminal: Bool) throws(CLIError) {
      switch progress {
      case "", "auto": self = ansi == "never" || ansi != "always" && !isTerminal ? .plain : .terminal
      case "tty":
        if ansi == "never" { throw CLIError("can't use --progress tty while ANSI support is disabled") }
        self = .terminal
      case "plain", "json":
        if ansi == "always" { throw CLIError("can't use --progress plain while ANSI support is forced") }
        self = .plain
      case "quiet": self = .quiet
      default: throw CLIError("unsupported --progress value \(progress.goQuoted)")
      }
    }
  }

  enum ResourceProgressState: Sendable { case working, done, warning, failed }

  private struct ResourceProgressRow {
    var id: String
    /// The ID of the parent entry, under which this entry is indented.
    var parent: String?
    var text: String
    var status: String
    var state: ResourceProgressState
    var start: Timestamp
    var end: Timestamp?
  }

  private let session: CLISession
  private let mode: OutputMode
  private let title: String
  private var entries: [ResourceProgressRow] = []
  /// The number of lines drawn below the title; nil before the first draw.
  private var drawnLineCount: Int?
  /// The messages that are held back until the progress rows have been drawn for the last time.
  private var deferredLines: [String] = []

  init(session: CLISession, mode: OutputMode, title: String) {
    self.session = session
    self.mode = mode
    self.title = title
  }

  /// Shows a new status for a resource, such as `Started` for `Container shop-web-1`.
  func reportProgress(
    of id: String, status: String, state: ResourceProgressState = .working, text: String = "", parent: String? = nil
  ) {
    switch mode {
    case .quiet: return
    case .plain: session.printError(" \(id) \(text) \(status)")
    case .terminal:
      let now = session.now
      if let index = entries.firstIndex(where: { $0.id == id }) {
        entries[index].text = text
        entries[index].status = status
        entries[index].state = state
        entries[index].end = state == .working ? nil : entries[index].end ?? now
      } else {
        entries.append(
          ResourceProgressRow(
            id: id, parent: parent, text: text, status: status, state: state, start: now,
            end: state == .working ? nil : now))
      }
      drawProgressRows()
    }
  }

  /// Shows the same initial status for several containers.
  func reportInitialStatus(ofContainers names: [String], status: String) {
    for name in names { reportProgress(of: "Container \(name)", status: status) }
  }

  /// Prints a message. On a terminal, the message is held until `finish()`, which prints it after the progress rows.
  func printMessage(_ line: String) {
    if mode == .terminal { deferredLines.append(line) } else if mode == .plain { session.printError(line) }
  }

  /// Redraws the progress rows on the terminal, to update the elapsed time of each unfinished row.
  func redrawElapsedTimes() {
    if mode == .terminal, entries.contains(where: { $0.state == .working }) { drawProgressRows() }
  }

  /// Ends the display and prints the deferred messages.
  func finish() {
    for line in deferredLines { session.printError(line) }
    deferredLines = []
  }

  // MARK: On a terminal

  private func drawProgressRows() {
    let width = session.host.terminalSize?.columns ?? 80
    var text =
      String(repeating: "\u{1B}[1A", count: (drawnLineCount ?? 0) + 1) + (drawnLineCount == nil ? "\u{1B}[1B" : "")
      + "\u{1B}[0G"
    let done = entries.count { $0.state != .working }
    let head = "[+] \(title) \(done)/\(entries.count)"
    text += "\u{1B}[?25l" + (done == drawnLineCount ? coloured(head, colour: "34") : head) + "\n"
    let column = entries.map { displayWidth("\($0.id) \($0.text)") }.max() ?? 0
    // Child entries are omitted if the block would not fit the terminal.
    let room = (session.host.terminalSize?.rows ?? 24) - 2
    var count = 0
    for entry in entries where entry.parent == nil {
      let parts = entries.count > room ? [] : entries.filter { $0.parent == entry.id }
      for (index, shown) in ([entry] + parts).enumerated() {
        text +=
          (index == 0 ? "" : "  ") + formatEntryLine(shown, column: column, width: width - (index == 0 ? 0 : 2)) + "\n"
        count += 1
      }
    }
    drawnLineCount = count
    session.host.write(Array((text + "\u{1B}[?25h").utf8), to: .error)
  }

  private func formatEntryLine(_ entry: ResourceProgressRow, column: Int, width: Int) -> String {
    let text = "\(entry.id) \(entry.text)"
    let room = width - displayWidth(text) - column - 15
    let status = room > 0 && entry.status.count > room ? entry.status.prefix(room) + "..." : entry.status
    let duration = (entry.end ?? session.now) - entry.start
    let (mark, colour) = statusSymbolAndColour(entry.state, elapsed: duration)
    let left = " \(coloured(mark, colour: entry.state == .working ? "33" : colour)) \(text.padded(to: column)) "
    let shown = colour.isEmpty ? status : coloured(status, colour: colour)
    let time = "\(formatFixedPoint(Double(duration.milliseconds) / 1000, decimals: 1))s "
    let used = 4 + max(column, displayWidth(text)) + displayWidth(status) + time.count
    return left + shown + String(repeating: " ", count: max(0, width - used)) + coloured(time, colour: "34")
  }

  private func statusSymbolAndColour(_ state: ResourceProgressState, elapsed duration: Duration) -> (
    mark: String, colour: String
  ) {
    let wheel = ["⠋", "⠙", "⠹", "⠸", "⠼", "⠴", "⠦", "⠧", "⠇", "⠏"]
    switch state {
    case .working: return (wheel[Int(max(0, duration.milliseconds) / 100) % wheel.count], "")
    case .done: return ("✔", "32")
    case .warning: return ("!", "33;1")
    case .failed: return ("✘", "31;1")
    }
  }

  private func coloured(_ text: String, colour: String) -> String { "\u{1B}[\(colour)m\(text)\u{1B}[0m" }
}

extension ComposeProgressDisplay {
  /// Shows a new status for the named container.
  func reportContainer(named name: String, status: String, state: ResourceProgressState = .working) {
    reportProgress(of: "Container \(name)", status: status, state: state)
  }
}
