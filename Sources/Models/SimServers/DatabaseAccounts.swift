import Crypto
import SimBase
import SimSockets

/// The accounts that the entrypoint of MySQL or MariaDB makes at its first start, and a check of logins against them.
///
/// **Differs from Docker:** there is no SQL, so a user whom the variables have not made may exist, and is let in.
public enum DatabaseAccounts {
  /// The file in the data folder that has a line for each account. Later variables do not change it.
  public static let path: String = "/var/lib/mysql/swarmlab-accounts"
  /// A login looks like HTTP, so that a stand-in for an unknown database answers it too.
  private static let loginStart: String = "OPTIONS / HTTP/1.0\r\nX-Swarmlab-Login: "

  /// Returns the file for a new database; nil if init scripts may change its accounts.
  public static func file(for container: ProgramEnvironment) -> String? {
    guard container.list("/docker-entrypoint-initdb.d")?.isEmpty != false else { return nil }
    func setting(_ name: String) -> String? {
      ["MARIADB_", "MYSQL_"].lazy.compactMap { container.variableOrFile($0 + name) }.first { !$0.isEmpty }
    }
    var lines: [String] = []
    if let password = setting("ROOT_PASSWORD"), setting("RANDOM_ROOT_PASSWORD") == nil {
      lines.append(line(user: "root", password: password))
    }
    if let user = setting("USER"), let password = setting("PASSWORD"), user != "root" {
      lines.append(line(user: user, password: password))
    }
    return lines.map { $0 + "\n" }.joined()
  }

  /// Returns what a client sends. Without a user, no database lets it in.
  static func login(user: String?, password: String) -> String {
    loginStart + (user.map { line(user: $0, password: password) } ?? "") + "\r\n\r\n"
  }

  /// Returns a server's line in answer to a login; nil for any other message.
  static func answer(to message: [UInt8], in container: ProgramEnvironment) -> [UInt8]? {
    guard message.starts(with: loginStart.utf8) else { return nil }
    let given: [UInt8] = Array(message.dropFirst(loginStart.utf8.count).dropLast(4))
    let accounts: [ArraySlice<UInt8>]? = container.read(path)?.split(separator: 10)
    let account: ArraySlice<UInt8>? = accounts?.first { $0.starts(with: given.prefix { $0 != 32 }) }
    let isDenied: Bool = accounts != nil && (given.isEmpty || account?.elementsEqual(given) == false)
    return Array((isDenied ? "ERROR 1045: Access denied\n" : "OK\n").utf8)
  }

  private static func line(user: String, password: String) -> String {
    "\(SHA256.hexDigest(user)) \(SHA256.hexDigest(user + " " + password))"
  }
}

extension ProgramEnvironment {
  /// Returns the text of the file that `NAME_FILE` names, or else the variable `NAME`.
  func variableOrFile(_ name: String) -> String? {
    guard let path = environmentVariable(name + "_FILE") else { return environmentVariable(name) }
    return read(path).map { String(decoding: $0, as: UTF8.self).trimmed() }
  }
}
