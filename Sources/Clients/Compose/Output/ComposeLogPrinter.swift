import DockerCLI
import EngineTypes
import SimBase

/// Prints the log lines of several containers, each prefixed with its container's name.
///
/// The column of names is as wide as the longest name so far. Source: docker/compose `cmd/formatter/logs.go`.
struct ComposeLogPrinter {
  private let session: CLISession
  private let hasColours: Bool
  private let hasPrefix: Bool
  private var names: [String] = []

  init(_ call: ComposeInvocation) {
    session = call.session
    hasColours = call.hasColours && !call.flags.boolValue("no-color")
    hasPrefix = !call.flags.boolValue("no-log-prefix")
  }

  private static let colours = ["36", "33", "32", "35", "34", "36;1", "33;1", "32;1", "35;1", "34;1"]

  private func applyingContainerColour(to text: String, container name: String) -> String {
    guard hasColours, let index = names.firstIndex(of: name) else { return text }
    return "\u{1B}[\(Self.colours[index % Self.colours.count])m\(text)\u{1B}[0m"
  }

  /// Assigns a container its colour and widens the name column to fit it.
  mutating func registerContainer(_ name: String) { if !names.contains(name) { names.append(name) } }

  /// Prints one line of a container's output.
  mutating func printLine(_ text: String, ofContainer name: String, to stream: CLIStandardStream = .output) {
    registerContainer(name)
    let width = (names.map(\.count).max() ?? 0) + 1
    let prefix = hasPrefix ? applyingContainerColour(to: name.padded(to: width) + " | ", container: name) : ""
    session.host.write(Array((prefix + text + "\n").utf8), to: stream)
  }

  /// Prints a container's status change, such as "exited with code 0".
  mutating func printStatus(_ text: String, ofContainer name: String) {
    registerContainer(name)
    session.write(applyingContainerColour(to: "\r\u{1B}[K\(name) \(text)\n", container: name))
  }
}

/// Splits a byte stream that arrives in chunks into lines.
struct LineBuffer {
  private var pending: [UInt8] = []

  /// Appends `bytes` and returns the lines that are now complete.
  mutating func appendAndTakeCompleteLines(_ bytes: [UInt8]) -> [String] {
    pending += bytes
    var lines: [String] = []
    var start = pending.startIndex
    while let end = pending[start...].firstIndex(of: UInt8(ascii: "\n")) {
      lines.append(String(decoding: pending[start..<end], as: UTF8.self))
      start = end + 1
    }
    pending.removeFirst(start)
    return lines
  }

  /// Removes and returns the unterminated last line, or nil if there is none.
  mutating func takeUnterminatedLine() -> String? {
    defer { pending = [] }
    return pending.isEmpty ? nil : String(decoding: pending, as: UTF8.self)
  }
}
