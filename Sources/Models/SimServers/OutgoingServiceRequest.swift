import SimBase
import SimSockets

/// A request that a simulated service sends to another service before it sends its own response. Templates can refer to
/// the result by the request's name.
public struct OutgoingServiceRequest: Hashable, Sendable {
  /// The protocol and content of the request.
  enum ProtocolPayload: Hashable, Sendable {
    case web(method: String, url: PlaceholderTemplate, body: PlaceholderTemplate?)
    case redis(host: PlaceholderTemplate, arguments: [PlaceholderTemplate])
    /// A one-line command to a `DatabaseServer`, which replies with one line.
    case rows(host: PlaceholderTemplate, line: PlaceholderTemplate)
    /// A GET request through the container's Docker socket.
    case dockerAPI(path: String)
    /// A TCP connection to `HOST:PORT`, which is closed at once, or else after a line has answered the greeting.
    case connection(address: String, greeting: String)
  }

  /// The placeholder name for the result in templates, such as `{visits}`.
  public var name: String
  /// The fallback result if the call fails; nil if the whole request should fail instead.
  public var fallbackResult: PlaceholderTemplate?
  /// A template for text that surrounds the call's result when the result is not empty. In it, the result is the
  /// placeholder named after the call. For example, a call named `quote` might use `, "quote": {quote}`.
  public var resultTemplate: PlaceholderTemplate?
  /// The time after which the call fails.
  public var timeout = Duration.seconds(5)
  /// The password with which a Redis call logs in, unless it is empty.
  var redisPassword: PlaceholderTemplate = ""
  /// What stands for an empty result, such as that of a Redis key which does not exist.
  var resultIfEmpty: [UInt8] = []
  let question: ProtocolPayload

  private init(_ name: String, _ question: ProtocolPayload, otherwise: PlaceholderTemplate?) {
    self.name = name
    self.question = question
    self.fallbackResult = otherwise
  }

  /// Creates an HTTP call whose result is the response body. A status of 400 or higher is a failure.
  public static func httpCall(
    named name: String, method: String = "GET", url: PlaceholderTemplate, body: PlaceholderTemplate? = nil,
    fallback: PlaceholderTemplate? = nil
  ) -> OutgoingServiceRequest {
    OutgoingServiceRequest(name, .web(method: method, url: url, body: body), otherwise: fallback)
  }

  /// Creates a Redis call such as `INCR hits`. The command is split into arguments with redis-cli's quoting rules.
  /// Placeholders are expanded afterwards, so their values may contain any bytes.
  public static func redisCall(
    named name: String, command: String, at host: PlaceholderTemplate = "redis:6379",
    fallback: PlaceholderTemplate? = nil
  ) -> OutgoingServiceRequest {
    let arguments = RedisArgumentSplitter.split(Array(command.utf8)[...]) ?? [Array(command.utf8)]
    let templates = arguments.map { PlaceholderTemplate(String(decoding: $0, as: UTF8.self)) }
    return OutgoingServiceRequest(name, .redis(host: host, arguments: templates), otherwise: fallback)
  }

  /// Creates a Redis call of which no argument is a template.
  static func literalRedisCall(named name: String, words: [String], at address: String, password: String)
    -> OutgoingServiceRequest
  {
    func literal(_ text: String) -> PlaceholderTemplate { PlaceholderTemplate(verbatim: Array(text.utf8)) }
    var call = OutgoingServiceRequest(
      name, .redis(host: literal(address), arguments: words.map(literal)), otherwise: nil)
    call.redisPassword = literal(password)
    return call
  }

  /// Creates a call that succeeds if a server accepts the connection, and answers a greeting with no error.
  static func connection(named name: String, to address: String, greeting: String = "") -> OutgoingServiceRequest {
    OutgoingServiceRequest(name, .connection(address: address, greeting: greeting), otherwise: nil)
  }

  /// Creates a Docker API call. Its result is the response body, also for an error, and is empty after a timeout.
  static func dockerAPICall(named name: String, path: String) -> OutgoingServiceRequest {
    var call = OutgoingServiceRequest(name, .dockerAPI(path: path), otherwise: "")
    call.timeout = .seconds(1)
    return call
  }

  /// Creates a call to a `DatabaseServer`, such as `COUNT votes a`.
  public static func databaseCall(
    named name: String, line: PlaceholderTemplate, at host: PlaceholderTemplate = "db:5432",
    fallback: PlaceholderTemplate? = nil
  )
    -> OutgoingServiceRequest
  {
    OutgoingServiceRequest(name, .rows(host: host, line: line), otherwise: fallback)
  }
}
