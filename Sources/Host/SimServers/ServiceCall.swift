import SimBase
import SimSockets

/// What a service asks of another one before it answers, and the name by which templates know the result.
public struct ServiceCall: Hashable, Sendable {
  /// What is asked, and in which protocol.
  enum Question: Hashable, Sendable {
    case web(method: String, url: Template, body: Template?)
    case redis(host: Template, words: [Template])
    /// One line to a `RowServer`, and one back.
    case rows(host: Template, line: Template)
  }

  /// What templates call the result: `{visits}`.
  public var name: String
  /// What stands in for the result where the call fails; nil if the whole request then fails.
  public var otherwise: Template?
  /// What templates see in place of the bare result, which goes by the same name in here: `, "quote": {quote}`.
  public var shape: Template?
  /// How long it may take.
  public var patience = Duration.seconds(5)
  let question: Question

  private init(_ name: String, _ question: Question, otherwise: Template?) {
    self.name = name
    self.question = question
    self.otherwise = otherwise
  }

  /// A request to a web server, whose body is the result. A status from 400 up is a failure.
  public static func web(
    _ name: String, _ method: String = "GET", _ url: Template, body: Template? = nil, otherwise: Template? = nil
  ) -> ServiceCall {
    ServiceCall(name, .web(method: method, url: url, body: body), otherwise: otherwise)
  }

  /// A command to a redis: `INCR hits`. Its words are split before they are filled, so a value may hold anything; quotes
  /// hold words together as in redis-cli.
  public static func redis(
    _ name: String, _ command: String, at host: Template = "redis:6379", otherwise: Template? = nil
  ) -> ServiceCall {
    let words = RedisWords.split(Array(command.utf8)[...]) ?? [Array(command.utf8)]
    let templates = words.map { Template(String(decoding: $0, as: UTF8.self)) }
    return ServiceCall(name, .redis(host: host, words: templates), otherwise: otherwise)
  }

  /// A line to a database of this room: `COUNT votes a`. See `RowServer`.
  public static func rows(_ name: String, _ line: Template, at host: Template = "db:5432", otherwise: Template? = nil)
    -> ServiceCall
  {
    ServiceCall(name, .rows(host: host, line: line), otherwise: otherwise)
  }
}
