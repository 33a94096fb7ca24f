import EngineTypes
import SimBase

/// Where the commands began that changed something: what `clock rewind` without a span goes back over.
///
/// A command line makes several requests. It begins with `/_ping`, so the changes from one ping to the next are one
/// command. Each change of another client, such as curl, is a command by itself.
package struct CommandLog {
  struct Command {
    var instant: Instant
    var journalEnd: Int
    /// Its first change, for people.
    var summary: String
    /// The lesson's progress file as it was before.
    var progress: [UInt8]
    var changeCount: Int = 1
  }

  private(set) var commands: [Command] = []
  /// The user agent of the last ping, and whether the last command is that client's.
  private var pinger: (agent: String?, hasCommand: Bool)?
  private var progressBytes: Int = 0

  private static let countLimit: Int = 1_000
  private static let byteLimit: Int = 16 << 20
  private static let readingPrograms: Set<String> = [
    "cat", "date", "dig", "echo", "env", "getent", "grep", "head", "hostname", "id", "journalctl", "ls", "netstat",
    "nslookup", "ping", "printenv", "ps", "ss", "tail",
  ]

  /// Takes note of a client's request; whether it may change something.
  mutating func note(_ request: EngineRequest, begin: (String) -> Command) -> Bool {
    let (path, agent) = (request.target.prefix { $0 != "?" }, request.header("User-Agent"))
    if path.hasSuffix("/_ping") { pinger = (agent, false) }
    guard Self.mayChange(request, path) else { return false }
    if let pinger, pinger.agent == agent, pinger.hasCommand, !commands.isEmpty {
      commands[commands.count - 1].changeCount += 1
      return true
    }
    let isPinger = pinger.map { $0.agent == agent } ?? false
    add(begin("\(request.method) \(path)"))
    pinger = isPinger ? (agent, true) : nil
    return true
  }

  mutating func add(_ command: Command) {
    pinger?.hasCommand = false
    commands.append(command)
    progressBytes += command.progress.count
    while commands.count > Self.countLimit || progressBytes > Self.byteLimit && commands.count > 1 {
      progressBytes -= commands.removeFirst().progress.count
    }
  }

  /// The last change was refused. A command that has no other is forgotten.
  mutating func noteRefusal() {
    guard let last = commands.last else { return }
    commands[commands.count - 1].changeCount -= 1
    if last.changeCount == 1 { _ = removeAll(from: last.journalEnd) }
  }

  /// Forgets the commands from a place of the journal on, and returns the first of them.
  mutating func removeAll(from journalEnd: Int) -> Command? {
    pinger?.hasCommand = false
    guard let index = commands.firstIndex(where: { $0.journalEnd >= journalEnd }) else { return nil }
    let first = commands[index]
    progressBytes -= commands[index...].reduce(0) { $0 + $1.progress.count }
    commands.removeSubrange(index...)
    return first
  }

  private static func mayChange(_ request: EngineRequest, _ path: Substring) -> Bool {
    if request.method == "GET" || request.method == "HEAD" { return false }
    if request.method != "POST" { return true }
    if path.includes("/exec/") || ["/attach", "/resize", "/wait", "/auth"].contains(where: path.hasSuffix) {
      return false
    }
    guard path.hasSuffix("/exec"), let words = (try? JSON.parse(request.body))?["Cmd"].array else { return true }
    return !readingPrograms.contains(words.first?.string ?? "")
  }
}
