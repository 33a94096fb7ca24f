import Engine
import EngineTypes
import SimBase
import SimKernel
import SwarmNode

/// A line of a node's system journal.
struct SystemdJournalLine {
  let instant: Instant
  let speaker: String
  let message: String
  let isError: Bool

  func formatted(hostname: String) -> String {
    let date = VirtualTimeEpoch.fixed.date(at: instant).rfc1123Text(zone: "UTC").split(separator: " ")
    return "\(date[2]) \(date[1]) \(date[4]) \(hostname) \(speaker): \(message)\n"
  }
}

extension DockerdJournal.Entry {
  /// The journal lines that systemd and dockerd write for this entry. Source: systemd 252; a real 28.5.2 engine.
  var lines: [SystemdJournalLine] {
    func makeSystemdLine(_ text: String, isError: Bool = false) -> SystemdJournalLine {
      SystemdJournalLine(instant: instant, speaker: "systemd[1]", message: text, isError: isError)
    }
    func makeDockerdLine(level: String, text: String) -> SystemdJournalLine {
      let message = "time=\"\(VirtualTimeEpoch.fixed.date(at: instant).rfc3339Nano)\" level=\(level) \(text)"
      return SystemdJournalLine(instant: instant, speaker: "dockerd", message: message, isError: level == "error")
    }
    let unit = "docker.service - Docker Application Container Engine"
    switch event {
    case .started:
      let steps = ["Starting up", "Daemon has completed initialization", "API listen on /run/docker.sock"]
      return [makeSystemdLine("Starting \(unit)...")]
        + steps.map { makeDockerdLine(level: "info", text: "msg=\"\($0)\"") } + [
          makeSystemdLine("Started \(unit).")
        ]
    case .stopped:
      return [
        makeDockerdLine(level: "info", text: "msg=\"Daemon shutdown complete\""), makeSystemdLine("Stopped \(unit)."),
      ]
    case .killed:
      return [makeSystemdLine("docker.service: Main process exited, code=killed, status=9/KILL", isError: true)]
    case .reloaded:
      return [
        makeDockerdLine(level: "info", text: "msg=\"Reloaded configuration\""), makeSystemdLine("Reloaded \(unit)."),
      ]
    case .error(let text): return [makeDockerdLine(level: "error", text: text)]
    case .failed(let reason):
      return [
        makeSystemdLine("Starting \(unit)..."),
        SystemdJournalLine(instant: instant, speaker: "dockerd", message: reason, isError: true),
        makeSystemdLine("docker.service: Main process exited, code=exited, status=1/FAILURE"),
        makeSystemdLine("Failed to start \(unit).", isError: true),
      ]
    }
  }
}

/// The parsed options of a `journalctl` command.
private struct JournalctlOptions {
  var count: Int = .max
  var since: Instant = .zero
  var follows: Bool = false
  var isReversed: Bool = false
  var wantsErrors: Bool = false
  var isBare: Bool = false

  init(_ command: NodeAdminCommand, at now: Instant) throws(NodeAdminCommandError) {
    var arguments = command.arguments.flatMap(Self.splitOptions)[...]
    while let option = arguments.popFirst() {
      switch option {
      case "-u", "--unit":
        if ["docker", "docker.service"].contains(arguments.popFirst()) { continue }
        throw command.unsupportedError("this unit's log", use: "use `-u docker`")
      case "-n", "--lines":
        count = arguments.first.flatMap { UInt16($0) } == nil ? 10 : Int(arguments.removeFirst()) ?? 10
      case "-S", "--since":
        guard let instant = Self.parseSinceTime(arguments.popFirst() ?? "", at: now) else {
          throw command.unsupportedError("this time", use: "write it as '10 minutes ago'")
        }
        since = instant
      case "-p", "--priority": wantsErrors = !["info", "debug", "6", "7"].contains(arguments.popFirst())
      case "-o" where arguments.first == "cat": isBare = arguments.popFirst() != nil
      case "-f", "--follow": follows = true
      case "-r", "--reverse": isReversed = true
      case "-x", "-e", "-l", "-a", "-q", "-b", "--no-pager", "--full", "--utc": break
      default: throw command.unsupportedError("'\(option)'", use: "there are -u, -n, -f, -r, -p and --since")
      }
    }
  }

  /// Splits `-xeu` into three options, and `-n5` or `--lines=5` into an option and its value.
  private static func splitOptions(_ argument: String) -> [String] {
    if argument.hasPrefix("--") { return argument.split(separator: "=", maxSplits: 1).map(String.init) }
    guard argument.first == "-", argument.dropFirst().first?.isLetter == true else { return [argument] }
    let flags = argument.dropFirst().prefix { !"unSpo".contains($0) }
    let rest = argument.dropFirst(flags.count + 1)
    return (flags + rest.prefix(1)).map { "-\($0)" } + (rest.count > 1 ? [String(rest.dropFirst())] : [])
  }

  /// Parses a `--since` value such as `today`, `10 minutes ago` or `-1h`.
  private static func parseSinceTime(_ text: String, at now: Instant) -> Instant? {
    if text == "today" { return now - .seconds((now - Instant.zero).seconds % 86_400) }
    guard text.first == "-" || text.hasSuffix("ago") else { return nil }
    let digits = text.drop { $0 == "-" }.prefix(while: \.isNumber)
    let letter = text.drop { !$0.isLetter }.prefix(1)
    let units: SortedMap<String, Int64> = ["s": 1, "m": 60, "h": 3_600, "d": 86_400]
    guard let number = UInt16(digits), let unit = units[String(letter)] else { return nil }
    return now - .seconds(Int64(number) * unit)
  }
}

extension World {
  func runJournalctl(_ command: inout NodeAdminCommand) throws(NodeAdminCommandError) -> NodeAdminCommandResult {
    let query = try JournalctlOptions(command, at: now)
    let entries = self[command.host].journal.entries
    let seen = command.progress
    command.progress = entries.last?.number ?? 0
    var lines = entries.filter { $0.number > seen ?? 0 && $0.instant >= query.since }.flatMap(\.lines)
      .filter { $0.isError || !query.wantsErrors }
    if seen == nil { lines = lines.suffix(query.follows && query.count == .max ? 10 : query.count) }
    if query.isReversed { lines.reverse() }
    let text = lines.map { query.isBare ? $0.message + "\n" : $0.formatted(hostname: self[command.host].hostname) }
      .joined()
    if query.follows { return NodeAdminCommandResult(output: text, code: nil) }
    return NodeAdminCommandResult(output: text.isEmpty ? "-- No entries --\n" : text)
  }
}
