import SimBase
import SimSockets

/// The commands that talk over the network: `ping`, `curl`, `nslookup` and the like, each a machine that is stepped.
///
/// They say what the real ones say, after the time that the real ones take, and end with their codes.
public enum NetTool {
  /// Whose tools a machine has: they differ in their words.
  public enum Flavor: Sendable, Hashable {
    /// busybox's applets, as in Alpine's images.
    case busybox
    /// The tools of Debian: iputils, bind's, OpenBSD's netcat.
    case debian
  }

  /// The commands' names, in the order of the alphabet.
  public static let names = [
    "ab", "curl", "dig", "getent", "nc", "nslookup", "ping", "redis-cli", "telnet", "traceroute", "wget",
  ]

  /// The `curl` of Alpine 3.22 and of Debian 13.
  public static let usualCurl = "8.14.1"

  /// The program that these words start; nil where the first names none of these commands. `isTerminal` says whether a
  /// person reads its standard output, `curl` which version of that there is.
  public static func program(
    for words: [String], flavor: Flavor, isTerminal: Bool, curl: String = usualCurl
  ) -> (any NetProgram)? {
    guard let name = words.first?.split(separator: "/").last else { return nil }
    let words = words.dropFirst()
    do throws(Refusal) {
      switch name {
      case "ab": return try Bench(words)
      case "curl": return try Curl(words, isTerminal: isTerminal, version: curl)
      case "dig": return try Dig(words, flavor: flavor)
      case "getent": return try GetEnt(words, flavor: flavor)
      case "nc": return try Netcat.program(words, flavor: flavor)
      case "mariadb-admin", "mysqladmin", "pg_isready": return PortCheck(String(name), words)
      case "nslookup": return try NSLookup(words, flavor: flavor)
      case "ping": return try Ping(words, flavor: flavor)
      case "redis-cli": return try RedisClient(words, isTerminal: isTerminal)
      case "telnet": return try Telnet(words, flavor: flavor, isTerminal: isTerminal)
      case "traceroute": return try Traceroute(words, flavor: flavor)
      case "wget": return flavor == .busybox ? try Wget(words) : try GNUWget(words)
      default: return nil
      }
    } catch {
      return RefusedTool(refusal: error)
    }
  }
}

/// Why a tool does not begin: what it says of its words, and its exit code.
struct Refusal: Error {
  /// One line or several, the last one without its end.
  var text: String
  var code: Int32 = 1

  init(_ text: String, code: Int32 = 1) {
    self.text = text
    self.code = code
  }
}

/// A tool whose words were wrong: it says so and ends.
struct RefusedTool: NetProgram {
  let refusal: Refusal
  var nextDeadline: Instant? { nil }

  mutating func step(_ event: NetEvent, in place: NetPlace, at now: Instant, into out: inout Outbox<NetOrder>) {
    guard event == .started else { return }
    if !refusal.text.isEmpty { out.complain(refusal.text) }
    out.post(.exit(refusal.code))
  }
}
