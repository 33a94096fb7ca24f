import SimBase
import Workloads

/// The programs by which the images of databases and queues check their own servers: each says yes as soon as the container's
/// main program is up.
///
/// **Differs from Docker:** passwords and names are not looked at, and of a database's languages only what checks ask is
/// understood.
extension Engine {
  /// What a check of a container's own server says; nil where the words are no check, or ask another machine.
  func checkServer(_ words: [String], of number: ContainerNumber) -> Finished? {
    let isUp = isAnswering(number)
    let name = words.first?.split(separator: "/").last.map(String.init) ?? ""
    func answer(_ text: String, otherwise refusal: String, code: Int32 = 1) -> Finished {
      isUp ? Finished(output: text + "\n") : Finished(code: code, error: refusal + "\n")
    }
    switch name {
    case "pg_isready":
      if !Engine.asksItself(words) { return nil }
      if words.contains("-q") { return Finished(code: isUp ? 0 : 2) }
      let place = "/var/run/postgresql:5432 - "
      return Finished(code: isUp ? 0 : 2, output: place + (isUp ? "accepting connections\n" : "no response\n"))
    case "mysqladmin", "mariadb-admin":
      if !Engine.asksItself(words) { return nil }
      return answer(
        "mysqld is alive",
        otherwise: "\(name): connect to server at 'localhost' failed\nerror: 'Can't connect to local server'")
    case "healthcheck.sh": return Finished(code: isUp ? 0 : 1)
    case "rabbitmq-diagnostics", "rabbitmqctl":
      return answer(
        words.contains("ping") ? "Ping succeeded" : "Node rabbit@localhost is up and running",
        otherwise: "Error: unable to perform an operation on node 'rabbit@localhost'.", code: 69)
    case "mongo", "mongosh":
      guard words.contains(where: { $0.includes("ping") || $0.includes("hello") }) else { return nil }
      return answer(
        words.contains { $0.includes(".ok") } ? "1" : "{ ok: 1 }",
        otherwise: "MongoNetworkError: connect ECONNREFUSED 127.0.0.1:27017")
    case "psql":
      guard let query = words.last?.lowercased(), query.hasPrefix("select 1") else { return nil }
      return answer(
        " ?column? \n----------\n        1\n(1 row)\n",
        otherwise: "psql: error: connection to server on socket \"/var/run/postgresql/.s.PGSQL.5432\" failed", code: 2)
    case "mariadb", "mysql":
      guard let query = words.last?.lowercased(), query.includes("select 1") else { return nil }
      return answer("1\n1", otherwise: "ERROR 2002 (HY000): Can't connect to local server through socket")
    default: return nil
    }
  }

  /// What a health check ends with whose program the lab does not understand: it is taken to ask whether the server is up.
  func checkCode(of number: ContainerNumber) -> Int32 { isAnswering(number) ? 0 : 1 }

  /// Whether a check names no other machine than its own.
  private static func asksItself(_ words: [String]) -> Bool {
    var host: String?
    for (index, word) in words.enumerated() {
      if word == "-h" || word == "--host" { host = index + 1 < words.count ? words[index + 1] : nil }
      if word.hasPrefix("--host=") { host = String(word.dropFirst(7)) }
      if word.hasPrefix("-h"), word.count > 2 { host = String(word.dropFirst(2)) }
    }
    return host.map { ["localhost", "127.0.0.1", "::1", "0.0.0.0"].contains($0) || $0.hasPrefix("/") } ?? true
  }
}
