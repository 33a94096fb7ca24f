import SimBase
import SimSockets

/// Simulates `pg_isready -h db` and `mysqladmin ping -h db`, which check whether a database accepts connections.
///
/// Source: PostgreSQL `src/bin/scripts/pg_isready.c`; MySQL `client/mysqladmin.cc`.
struct DatabaseReadinessCheck: SimulatedNetworkProgram {
  private let isPostgres: Bool
  private let host: String
  private let port: UInt16
  private let isQuiet: Bool
  private var deadline: Instant?

  init(_ name: String, _ arguments: ArraySlice<String>) {
    isPostgres = name == "pg_isready"
    host = DatabaseReadinessCheck.parseHostOption(arguments) ?? "localhost"
    let text = DatabaseReadinessCheck.parseOptionValue(named: ["--port", isPostgres ? "-p" : "-P"], in: arguments)
    port = text.flatMap { UInt16($0) } ?? (isPostgres ? 5_432 : 3_306)
    isQuiet = arguments.contains("-q") || arguments.contains("--quiet")
  }

  /// Returns the host given with `-h` or `--host`, or nil if there is none.
  static func parseHostOption(_ arguments: some Collection<String>) -> String? {
    parseOptionValue(named: ["--host", "-h"], in: arguments)
  }

  private static func parseOptionValue(named names: [String], in arguments: some Collection<String>) -> String? {
    var rest = arguments[...]
    while let word = rest.popFirst() {
      guard let name = names.first(where: word.hasPrefix) else { continue }
      if word == name { return rest.first }
      return String(word.dropFirst(name.count).drop { $0 == "=" })
    }
    return nil
  }

  var nextDeadline: Instant? { deadline }

  mutating func step(
    _ event: NetworkProgramEvent, in context: ProgramEnvironment, at now: Instant,
    into out: inout Outbox<NetworkProgramAction>
  ) {
    switch event {
    case .started:
      deadline = now + .seconds(3)
      if let address = IPv4Address(typed: host) {
        openConnection(to: address, into: &out)
      } else {
        out.post(.resolve(DNSLookup(host)))
      }
    case .resolved(_, let answer):
      if case .addresses(let all) = answer, let first = all.first {
        openConnection(to: first, into: &out)
      } else {
        reportAndExit(isUp: false, into: &out)
      }
    case .connected: reportAndExit(isUp: true, into: &out)
    case .failed, .due: reportAndExit(isUp: false, into: &out)
    case .signal(let signal): out.postExit(killedBySignal: signal)
    case .input, .inputEnded, .accepted, .received, .finished, .reset, .echoed, .answered: break
    }
  }

  private func openConnection(to address: IPv4Address, into out: inout Outbox<NetworkProgramAction>) {
    out.post(.dial(.outgoing(0), to: SocketAddress(address, port)))
  }

  private func reportAndExit(isUp: Bool, into out: inout Outbox<NetworkProgramAction>) {
    if isPostgres {
      if !isQuiet { out.print("\(host):\(port) - \(isUp ? "accepting connections" : "no response")") }
    } else if isUp {
      out.print("mysqld is alive")
    } else {
      let reason = "Can't connect to MySQL server on '\(host):\(port)' (111)"
      out.writeError("mysqladmin: connect to server at '\(host)' failed\nerror: '\(reason)'")
    }
    if isUp {
      out.post(.exit(0))
    } else {
      out.post(.exit(isPostgres ? 2 : 1))
    }
  }
}
