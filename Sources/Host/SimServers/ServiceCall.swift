import SimBase
import SimSockets

/// A request that a simulated service makes to another before it responds. Templates refer to the result by name.
public struct ServiceCall: Hashable, Sendable {
  /// The protocol and content of the request.
  enum Request: Hashable, Sendable {
    case web(method: String, url: Template, body: Template?)
    case redis(host: Template, words: [Template])
    /// A one-line command to a `DatabaseServer`, which replies with one line.
    case rows(host: Template, line: Template)
  }

  /// The placeholder name for the result in templates, such as `{visits}`.
  public var name: String
  /// The fallback result if the call fails; nil if the whole request should fail instead.
  public var fallbackResult: Template?
  /// A template that adds text around the call's result if the result is not empty. In the template, the call's name
  /// stands for the original result, as in `, "quote": {quote}`.
  public var resultTemplate: Template?
  /// The time after which the call fails.
  public var timeout = Duration.seconds(5)
  let question: Request

  private init(_ name: String, _ question: Request, otherwise: Template?) {
    self.name = name
    self.question = question
    self.fallbackResult = otherwise
  }

  /// Creates an HTTP call whose result is the response body. A status of 400 or higher is a failure.
  public static func httpCall(
    named name: String, method: String = "GET", url: Template, body: Template? = nil, fallback: Template? = nil
  ) -> ServiceCall {
    ServiceCall(name, .web(method: method, url: url, body: body), otherwise: fallback)
  }

  /// Creates a Redis call such as `INCR hits`. The command is split, with redis-cli's quoting, before placeholders are
  /// expanded, so values may contain any bytes.
  public static func redisCall(
    named name: String, command: String, at host: Template = "redis:6379", fallback: Template? = nil
  ) -> ServiceCall {
    let arguments = RedisArgumentSplitter.split(Array(command.utf8)[...]) ?? [Array(command.utf8)]
    let templates = arguments.map { Template(String(decoding: $0, as: UTF8.self)) }
    return ServiceCall(name, .redis(host: host, words: templates), otherwise: fallback)
  }

  /// Creates a call to a `DatabaseServer`, such as `COUNT votes a`.
  public static func databaseCall(
    named name: String, line: Template, at host: Template = "db:5432", fallback: Template? = nil
  )
    -> ServiceCall
  {
    ServiceCall(name, .rows(host: host, line: line), otherwise: fallback)
  }
}
