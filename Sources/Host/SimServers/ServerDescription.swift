import SimBase
import SimSockets

/// Describes the simulated program in a container: a server on a port, or a worker without one.
public enum ServerDescription: Hashable, Sendable {
  /// A web server.
  case site(WebSite)
  /// A Redis server.
  case redis
  /// A database that saves its rows in this file. See `DatabaseServer` for its protocol.
  case rows(file: String = "/var/lib/postgresql/data/rows")
  /// A program without a port, which takes jobs from a queue.
  case worker(QueueWorker)
  /// A server that accepts connections but whose protocol is not simulated.
  case opaque

  /// Returns a server with one page: at `/` and `/index.html` for HTML, or on every path for other content types.
  public static func page(_ text: Template, type: String = "text/html; charset=utf-8") -> ServerDescription {
    let reply = WebReply(type: type, text)
    let paths: [URLPathPattern] = type.hasPrefix("text/html") ? ["/", "/index.html"] : ["/*"]
    return .site(WebSite(.go, routes: paths.map { WebRoute(nil, $0, reply) }))
  }

  /// Returns a web app that counts its visits in the Redis server at `host`.
  public static func visitCounter(
    in host: String, counting key: String = "hits", page: String = "Hello World! I have been seen {visits} times.\n",
    otherwise excuse: String? = nil
  ) -> ServerDescription {
    let call = ServiceCall.redisCall(
      named: "visits", command: "INCR \(key)", at: Template(host), fallback: excuse.map { Template($0) })
    let route = WebRoute("GET", "/", .html(Template(page)), calls: [call])
    return .site(WebSite(.flask, routes: [route], log: .python))
  }

  /// Simulates hashicorp/http-echo, which responds on every path with the value of its `-text` option.
  public static let httpEcho: ServerDescription = {
    let reply = WebReply(
      headers: [.init("X-App-Name", "http-echo"), .init("X-App-Version", "1.0.0")],
      "{argument:text?env:ECHO_TEXT|hello-world}\n")
    let log = AccessLogFormat(
      "{log-time} {header:Host} {remote} \"{request-line}\" {status} {size} \"{header:User-Agent}\" 0s")
    var site = WebSite(.go, routes: [WebRoute(nil, "/*", reply)], log: log)
    site.portOption = "listen"
    return .site(site)
  }()

  /// Simulates traefik/whoami, which responds with its host name, its addresses and the request.
  public static let whoami: ServerDescription = {
    var any = WebRoute(nil, "/*", WebReply("{request-back}"))
    any.delayedBy = "wait"
    var echo = WebRoute(nil, "/echo", WebReply(400, "Bad Request\n"))
    echo.echoesSocket = true
    var site = WebSite(
      .go,
      routes: [
        WebRoute(nil, "/api", .json("{request-back-json}")), WebRoute("GET", "/health", WebReply(type: "", "")),
        WebRoute(nil, "/bench", WebReply(type: "text/plain", "1")), WebRoute(nil, "/data", WebReply("{filler}")), echo,
        any,
      ])
    site.portOption = "port"
    return .site(site)
  }()

  /// Simulates an image registry. See `RegistryCatalogEndpoint`.
  public static let registry: ServerDescription = {
    var site = WebSite(.go)
    site.isRegistry = true
    return .site(site)
  }()
}
