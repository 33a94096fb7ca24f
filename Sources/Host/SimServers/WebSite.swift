import SimBase
import SimSockets

/// What a web server has: paths, files, a log, and how it fails.
///
/// A request is answered by the first route that fits; then by the folder; then with 404, or 405 where only the method is wrong.
public struct WebSite: Hashable, Sendable {
  /// Whose headers and error pages it has.
  public var style: WebStyle
  /// The `Server` header; nil for the style's own.
  public var server: String?
  /// What it answers, the first that fits.
  public var routes: [WebRoute]
  /// Files that it serves.
  public var folder: WebFolder?
  /// What it writes of each request.
  public var log: WebLog?
  /// After how many requests it ends by itself, and with which code.
  public var crash: Crash?
  /// Whether it is a registry of images: see `ImageCatalog`.
  public var isRegistry = false
  /// The option or variable by which its first process is told another port: `-listen=:8080`.
  public var portOption: String?
  /// How large a body may be, in bytes; a larger one is answered with 413.
  public var bodyLimit = 64 << 20
  /// Which reverse proxy it is, and what its container's configuration says. With that, routes and folder do not count.
  public var proxyKind: ProxyKind?
  public var proxy: ProxyConfig?
  /// Whether it replaces a server that ran, so that a wrong configuration does not end the container.
  public var isReloaded: Bool = false

  /// A site.
  public init(
    _ style: WebStyle = .go, routes: [WebRoute] = [], folder: WebFolder? = nil, log: WebLog? = nil, crash: Crash? = nil
  ) {
    self.style = style
    self.routes = routes
    self.folder = folder
    self.log = log
    self.crash = crash
  }

  /// How a server ends by itself.
  public struct Crash: Hashable, Sendable {
    /// The number of the last request that is answered.
    public var requests: Int
    /// The exit code.
    public var code: Int32

    /// A crash after so many requests.
    public init(after requests: Int, code: Int32 = 1) {
      self.requests = requests
      self.code = code
    }
  }
}

/// What a site answers on one path.
public struct WebRoute: Hashable, Sendable {
  /// The methods that it takes; none at all: every method. GET takes HEAD along.
  public var methods: [String]
  /// The path.
  public var path: WebPath
  /// How long it thinks first.
  public var delay = Duration.zero
  /// The name of a value in the query that says how long it thinks: `?wait=2s`.
  public var delayedBy: String?
  /// What it asks of others first, one after the other.
  public var calls: [ServiceCall]
  /// What it answers.
  public var reply: WebReply
  /// What it answers where a call fails; nil for the style's page for 500.
  public var failure: WebReply?
  /// Whether it takes WebSocket connections, and sends back what comes.
  public var echoesSocket = false

  /// A route.
  public init(
    _ method: String? = "GET", _ path: WebPath, _ reply: WebReply, calls: [ServiceCall] = [], failure: WebReply? = nil,
    delay: Duration = .zero
  ) {
    methods = method.map { [$0] } ?? []
    self.path = path
    self.reply = reply
    self.calls = calls
    self.failure = failure
    self.delay = delay
  }

  func takes(_ method: some StringProtocol) -> Bool {
    methods.isEmpty || methods.contains { $0 == method || ($0 == "GET" && method == "HEAD") }
  }
}

/// An answer with places to fill.
public struct WebReply: Hashable, Sendable, ExpressibleByStringLiteral {
  /// A header with places to fill: `Set-Cookie: voter_id={id}`.
  public struct Header: Hashable, Sendable {
    var name: String
    var value: Template

    /// A header.
    public init(_ name: String, _ value: Template) {
      self.name = name
      self.value = value
    }
  }

  /// The status.
  public var status: Int
  /// The `Content-Type`; empty for none.
  public var type: String
  /// Further headers.
  public var headers: [Header]
  /// The body.
  public var body: Template
  /// A line on standard output that goes with it.
  public var line: Template?

  /// An answer.
  public init(
    _ status: Int = 200, type: String = "text/plain; charset=utf-8", headers: [Header] = [], _ body: Template = ""
  ) {
    self.status = status
    self.type = type
    self.headers = headers
    self.body = body
  }

  /// A plain text.
  public init(_ body: Template) { self.init(200, body) }

  /// A plain text.
  public init(stringLiteral text: String) { self.init(Template(text)) }

  /// A JSON text.
  public static func json(_ body: Template) -> WebReply { WebReply(type: "application/json", body) }

  /// A page.
  public static func html(_ body: Template) -> WebReply { WebReply(type: "text/html; charset=utf-8", body) }
}

/// Files that a site serves, as the container has them now: a page that the user wrote or mounted shows.
public struct WebFolder: Hashable, Sendable {
  /// Where they are: `/usr/share/nginx/html`.
  public var path: String
  /// What a folder answers with.
  public var index = "index.html"
  /// The date of files that came with the image.
  public var date: Timestamp

  /// A folder.
  public init(
    _ path: String, date: Timestamp = Timestamp(year: 2025, month: 6, day: 24, hour: 17, minute: 22, second: 41)
  ) {
    self.path = path
    self.date = date
  }
}

/// The line that a site writes about each request.
public struct WebLog: Hashable, Sendable {
  /// The line, without its end.
  public var line: Template
  /// Where it goes.
  public var output: NetOrder.Output

  /// A line about each request.
  public init(_ line: Template, to output: NetOrder.Output = .output) {
    self.line = line
    self.output = output
  }

  /// nginx's `main` format in its image: the combined one and who the client says it asks for.
  public static let nginx = WebLog(
    "{remote-ip} - - [{time}] \"{request-line}\" {status} {size} \"{header:Referer|-}\" \"{header:User-Agent|-}\" \"{header:X-Forwarded-For|-}\""
  )
  /// The combined format of httpd and others.
  public static let combined = WebLog(
    "{remote-ip} - - [{time}] \"{request-line}\" {status} {size} \"{header:Referer|-}\" \"{header:User-Agent|-}\"")
  /// The common format: httpd's in its image.
  public static let common = WebLog("{remote-ip} - - [{time}] \"{request-line}\" {status} {size}")
  /// What Python's servers write on standard error.
  public static let python = WebLog("{remote-ip} - - [{plain-time}] \"{request-line}\" {status} -", to: .error)
}
