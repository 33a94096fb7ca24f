/// What a common application answers at `/`. A lab shows a page of its own with these facts.
public struct ImageFirstPage: Sendable {
  /// A database without which the application fails.
  public struct Database: Sendable {
    public enum Failure: Sendable {
      /// Every request gets status 500 and a page with this title.
      case page(title: String)
      case exitAtStart(code: Int32, message: String)
    }

    /// The variable that has `HOST` or `HOST:PORT`.
    public internal(set) var hostVariable: String
    public internal(set) var defaultHost: String?
    public internal(set) var portVariable: String?
    public internal(set) var defaultPort: UInt16
    /// The database is needed only if one of the container's variables begins with this.
    public internal(set) var configuredBy: String
    /// A file that may name another database, if the container has it.
    public internal(set) var ownSettingsFile: String?
    public internal(set) var failure: Failure
    /// How the application logs in to MySQL; nil if a connection is enough.
    public internal(set) var login: Login?
  }

  /// The variables of a database's account. `NAME_FILE` may name a file with the value.
  public struct Login: Sendable {
    public let userVariable: String
    public let passwordVariable: String
    /// Nil if the default is only an example, which no database has.
    public let defaultUser: String?
  }

  public internal(set) var title: String
  public internal(set) var port: UInt16
  public internal(set) var status: Int = 200
  /// Says what the real page shows.
  public internal(set) var text: String
  /// For a program whose whole answer is a few lines: their template. Only browsers then get the page.
  public internal(set) var plainAnswer: String?
  /// The text or JSON of other paths, such as health checks.
  public internal(set) var otherAnswers: KeyValuePairs<String, String> = [:]
  /// A folder whose files the application serves instead, if the container has any.
  public internal(set) var replacingFolder: String?
  public internal(set) var database: Database?
}
