import NetTools
import SimBase

/// Simulates the health check commands of database and queue images. Each succeeds once the container's main process
/// is serving.
///
/// **Differs from Docker:** user names and passwords are ignored, and only the queries that health checks typically
/// send are understood.
struct ServerHealthCommand {
  let commandLine: [String]
  /// Whether the container's server answers requests.
  let isUp: Bool
  /// The container's names and addresses.
  let ownNames: [String]
  let listeningPorts: [UInt16]

  /// Returns nil for other commands and remote hosts.
  func run() -> BuiltinCommandResult? {
    let name = commandLine.first?.split(separator: "/").last.map(String.init) ?? ""
    switch name {
    case "pg_isready":
      guard targetsOwnServer(portFlag: "-p", ports: ["5432"]) else { return nil }
      if commandLine.contains("-q") || commandLine.contains("--quiet") {
        return BuiltinCommandResult(code: isUp ? 0 : 2)
      }
      let prefix = "/var/run/postgresql:5432 - "
      return BuiltinCommandResult(
        code: isUp ? 0 : 2, output: prefix + (isUp ? "accepting connections\n" : "no response\n"))
    case "mysqladmin", "mariadb-admin":
      guard targetsOwnServer(portFlag: "-P", ports: ["3306"]),
        commandLine.contains(where: NetTool.isMySQLAdminQuestion)
      else { return nil }
      return healthCheckResult(
        successOutput: commandLine.contains("ping")
          ? "mysqld is alive" : "mysqld is alive; a lab has no further details",
        failureMessage: "\(name): connect to server at 'localhost' failed\nerror: 'Can't connect to local server'")
    case "healthcheck.sh": return BuiltinCommandResult(code: isUp ? 0 : 1)
    case "rabbitmq-diagnostics", "rabbitmqctl":
      let questions: [String] = [
        "ping", "status", "await_startup", "is_running", "node_health_check", "cluster_status",
      ]
      guard commandLine.contains(where: { questions.contains($0) || $0.hasPrefix("check_") }) else { return nil }
      return healthCheckResult(
        successOutput: commandLine.contains("ping") ? "Ping succeeded" : "Node rabbit@localhost is up and running",
        failureMessage: "Error: unable to perform an operation on node 'rabbit@localhost'.", failureExitCode: 69)
    case "mongo", "mongosh":
      guard targetsThisContainer(portFlag: "--port", defaultPort: "27017") else { return nil }
      guard commandLine.contains(where: { $0.includes("ping") || $0.includes("hello") }) else { return nil }
      return healthCheckResult(
        successOutput: commandLine.contains { $0.includes(".ok") } ? "1" : "{ ok: 1 }",
        failureMessage: "MongoNetworkError: connect ECONNREFUSED 127.0.0.1:27017")
    case "psql":
      guard targetsThisContainer(portFlag: "-p", defaultPort: "5432") else { return nil }
      guard let query = commandLine.last?.lowercased(), query.hasPrefix("select 1") else { return nil }
      return healthCheckResult(
        successOutput: " ?column? \n----------\n        1\n(1 row)\n",
        failureMessage: "psql: error: connection to server on socket \"/var/run/postgresql/.s.PGSQL.5432\" failed",
        failureExitCode: 2)
    case "mariadb", "mysql":
      guard targetsThisContainer(portFlag: "-P", defaultPort: "3306") else { return nil }
      guard let query = commandLine.last?.lowercased(), query.includes("select 1") else { return nil }
      return healthCheckResult(
        successOutput: "1\n1", failureMessage: "ERROR 2002 (HY000): Can't connect to local server through socket")
    default: return nil
    }
  }

  private func healthCheckResult(successOutput: String, failureMessage: String, failureExitCode: Int32 = 1)
    -> BuiltinCommandResult
  {
    if isUp { return BuiltinCommandResult(output: successOutput + "\n") }
    return BuiltinCommandResult(code: failureExitCode, error: failureMessage + "\n")
  }

  /// Returns whether a client that has no network model of its own names this container and one of its ports.
  private func targetsThisContainer(portFlag: String, defaultPort: String) -> Bool {
    targetsOwnServer(portFlag: portFlag, ports: listeningPorts.map { String($0) } + [defaultPort], otherNames: ownNames)
  }

  /// Returns whether a client's command names neither another host nor another port.
  private func targetsOwnServer(portFlag: String, ports: [String], otherNames: [String] = []) -> Bool {
    let host = optionValue("-h", or: "--host") ?? "localhost"
    let port = optionValue(portFlag, or: "--port")
    let names = ["localhost", "127.0.0.1", "::1", "0.0.0.0"] + otherNames
    return host.hasPrefix("/") || names.contains(host) && port.map(ports.contains) != false
  }

  private func optionValue(_ short: String, or long: String) -> String? {
    for (index, word) in commandLine.enumerated().reversed() {
      if word == short || word == long { return commandLine.dropFirst(index + 1).first }
      if word.hasPrefix(long + "=") { return String(word.dropFirst(long.count + 1)) }
      if word.hasPrefix(short) { return String(word.dropFirst(short.count)) }
    }
    return nil
  }
}
