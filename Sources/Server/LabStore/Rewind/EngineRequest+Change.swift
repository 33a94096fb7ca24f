import EngineTypes
import SimBase

/// Classifies requests as read-only or as changes that `clock rewind` can undo.
extension EngineRequest {
  /// The name of the HTTP header that groups requests into one command. All requests of a command carry the same value.
  /// The server removes the header before it passes a request to the simulation.
  package static let commandHeader: String = "Swarmlab-Command"

  /// The programs that never modify anything, whatever their arguments.
  private static let readingPrograms: Set<Substring> = [
    "cat", "df", "dig", "du", "echo", "free", "getent", "grep", "head", "id", "journalctl", "ls", "netstat", "nslookup",
    "ping", "printenv", "ps", "pwd", "readlink", "sleep", "ss", "stat", "tail", "test", "true", "uname", "uptime", "wc",
    "which", "whoami",
  ]
  /// The read-only subcommands of each program, keyed by program name.
  private static let readingSubcommands: [Substring: Set<String>] = [
    "systemctl": ["cat", "is-active", "is-enabled", "show", "status"], "ufw": ["status"],
  ]

  /// The target without its query.
  var path: Substring { target.prefix { $0 != "?" } }

  /// The user agent. The built-in CLIs at a lab's prompts send none, and are known by their header.
  var clientName: String? { header("User-Agent") ?? header(Self.promptHeader).map { _ in Self.promptHeader } }

  /// Whether this is the ping with which a docker CLI or one of its plugins starts. Other programs ping once and may
  /// then run for hours.
  var beginsDockerCommand: Bool {
    guard path.hasSuffix("/_ping"), let agent = clientName else { return false }
    if agent == Self.promptHeader { return method == "HEAD" }
    return ["Docker-Client/", "compose/", "buildx/"].contains(where: agent.hasPrefix)
  }

  var mayChangeLab: Bool {
    if method == "GET" || method == "HEAD" { return false }
    if method != "POST" { return true }
    let parts = path.split(separator: "/").drop { $0.hasPrefix("v1.") }
    // An exec counts when it is created, and a build when BuildKit sends it.
    if ["exec", "auth", "grpc", "session"].contains(parts.first) { return false }
    if ["attach", "resize", "wait", "cancel"].contains(parts.last) { return false }
    guard parts.last == "exec", let command = (try? JSON.parse(body))?["Cmd"].array else { return true }
    return !Self.isReadOnlyCommand(command.compactMap(\.string))
  }

  private static func isReadOnlyCommand(_ command: [String]) -> Bool {
    guard let program = command.first?.split(separator: "/").last else { return false }
    let arguments = command.dropFirst()
    switch program {
    case "env", "hostname": return arguments.allSatisfy { $0.hasPrefix("-") }
    case "date": return !arguments.contains { $0.hasPrefix("-s") || $0.hasPrefix("--set") }
    default:
      return readingPrograms.contains(program) || readingSubcommands[program]?.contains(arguments.first ?? "") == true
    }
  }
}
