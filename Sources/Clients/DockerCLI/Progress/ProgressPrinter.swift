import EngineTypes
import SimBase

/// Prints progress messages. On a terminal, each message ID (such as a layer or task) has its own line that is redrawn.
/// In a pipe, progress bars are omitted.
///
/// Source: docker/docker `pkg/jsonmessage/jsonmessage.go` (`Display`, `DisplayJSONMessagesStream`).
package struct ProgressPrinter {
  /// The progress of one operation: its current and total amounts.
  package struct ProgressCounts {
    package var current: Int64 = 0
    package var total: Int64 = 0
    package var units = ""
    package var hidesCounts = false

    package init(current: Int64 = 0, total: Int64 = 0, units: String = "", hidesCounts: Bool = false) {
      self.current = current
      self.total = total
      self.units = units
      self.hidesCounts = hidesCounts
    }
  }

  private let session: CLISession
  private let isQuiet: Bool
  private let stream: CLIStandardStream
  private let isTerminal: Bool
  private let width: Int
  /// The last image ID that a build reported.
  private(set) var builtID: String?
  /// The text buffered so far, if this printer buffers its output. Nil if it prints immediately.
  private(set) var bufferedOutput: String?
  /// The terminal line on which each message ID's progress is redrawn. The map is cleared when a message has no ID or
  /// no progress, so that later progress is drawn on new lines.
  private var lines: [String: Int] = [:]
  private var isBelowNotice: Bool = false

  package init(session: CLISession, isQuiet: Bool = false, holdsBack: Bool = false, stream: CLIStandardStream = .output)
  {
    self.session = session
    bufferedOutput = holdsBack ? "" : nil
    self.isQuiet = isQuiet
    self.stream = stream
    isTerminal = session.host.isTerminal(stream)
    width = isTerminal ? session.host.terminalSize?.columns ?? 200 : 200
  }

  private mutating func writeOrBuffer(_ text: String) {
    if bufferedOutput == nil { session.host.write(Array(text.utf8), to: stream) } else { bufferedOutput?.append(text) }
  }

  /// Prints a status for `id`, with a progress bar if amounts are given.
  package mutating func showStatus(
    id: String, status: String, current: Int = 0, total: Int = 0, units: String = "", hidesCounts: Bool = false
  ) {
    let detail = ProgressCounts(current: Int64(current), total: Int64(total), units: units, hidesCounts: hidesCounts)
    showMessage(id: id, status: status, detail: detail)
  }

  /// Prints a message on a new line, without progress.
  package mutating func printLine(id: String, status: String) { showMessage(id: id, status: status, detail: nil) }

  /// Prints one progress message. If `detail` is nil, it has no progress bar, and the bars above it stop being redrawn.
  package mutating func showMessage(id: String, status: String, detail: ProgressCounts?) {
    if isQuiet { return }
    if session.host.hasPrintedNotice, !isBelowNotice {
      isBelowNotice = true
      lines = [:]
    }
    let bar = detail.map(formatProgressBar) ?? ""
    var text = ""
    var up = 0
    if detail != nil, !id.isEmpty {
      if lines[id] == nil {
        lines[id] = lines.count
        if isTerminal { text += "\n" }
      }
      up = lines.count - (lines[id] ?? 0)
      if isTerminal { text += "\u{1B}[\(up)A" }
    } else {
      lines = [:]
    }
    if isTerminal, detail != nil {
      text += "\u{1B}[2K\r" + (id.isEmpty ? "" : id + ": ") + status + " " + bar + "\r"
    } else if bar.isEmpty {
      text += (id.isEmpty ? "" : id + ": ") + status + "\n"
    } else {
      return
    }
    if isTerminal, !id.isEmpty, up > 0 { text += "\u{1B}[\(up)B" }
    writeOrBuffer(text)
  }

  /// Prints text unchanged. The progress lines above it are no longer redrawn.
  package mutating func printUnformatted(_ text: String) {
    lines = [:]
    if !isQuiet { writeOrBuffer(text) }
  }

  /// Formats progress as a bar and counts.
  package func formatProgressBar(_ detail: ProgressCounts) -> String {
    if detail.current <= 0 && detail.total <= 0 { return "" }
    func formatAmount(_ value: Int64) -> String {
      detail.units.isEmpty ? formatDecimalSize(Double(value)) : String(value)
    }
    if detail.total <= 0 {
      return formatAmount(detail.current).leftPadded(to: 8) + (detail.units.isEmpty ? "" : " " + detail.units)
    }
    var text = ""
    if width > 110 {
      let half = min(50, Int(Double(detail.current) / Double(detail.total) * 100) / 2)
      text += "[" + String(repeating: "=", count: half) + ">" + String(repeating: " ", count: 50 - half) + "] "
    }
    if !detail.hidesCounts {
      if detail.units.isEmpty {
        text += formatAmount(detail.current).leftPadded(to: 8)
        if detail.current <= detail.total { text += "/" + formatAmount(detail.total) }
      } else {
        text += "\(detail.current)/\(detail.total) \(detail.units)"
      }
    }
    return text
  }
}

extension ProgressPrinter {
  /// Prints an engine's stream of JSON progress messages until it ends. Throws if the stream reports an error.
  package mutating func printJSONProgressStream(_ stream: any EngineStream) throws(CLIError) {
    var pending: [UInt8] = []
    while let more = stream.read() {
      pending += more
      while let end = pending.firstIndex(of: UInt8(ascii: "\n")) {
        let line = Array(pending[..<end])
        pending.removeSubrange(...end)
        try showJSONLine(line)
      }
    }
    try showJSONLine(pending)
    stream.close()
  }

  private mutating func showJSONLine(_ line: [UInt8]) throws(CLIError) {
    guard let message = try? JSON.parse(line) else { return }
    if let error = message["error"].string {
      throw CLIError(error, status: message["errorDetail"]["code"].int.map { Int32(clamping: $0) } ?? 1)
    }
    if let id = message["aux"]["ID"].string { builtID = id }
    if let text = message["stream"].string { return printUnformatted(text) }
    guard let status = message["status"].string else { return }
    let detail = message["progressDetail"]
    showMessage(
      id: message["id"].string ?? "", status: status,
      detail: detail.isNull
        ? nil
        : ProgressCounts(
          current: detail["current"].int ?? 0, total: detail["total"].int ?? 0, units: detail["units"].string ?? "",
          hidesCounts: detail["hidecounts"].bool ?? false))
  }
}
