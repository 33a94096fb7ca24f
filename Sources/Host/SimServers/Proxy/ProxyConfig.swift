import SimBase
import SimSockets

/// The reverse proxies whose configuration the lab reads.
public enum ProxyKind: Hashable, Sendable {
  case nginx, haproxy, caddy
  case traefik(major: Int)
  /// One whose configuration is not read, so that none of its answers can be known.
  case other(name: String)

  /// Its configuration, as a container has it; nil for an nginx that only serves its usual folder.
  public func configuration(in place: NetPlace) -> ProxyConfig? {
    let named = place.arguments.compactMap { $0.split(separator: "=").last.map(String.init) }.filter {
      $0.hasPrefix("/")
    }
    if (usualPaths + named).contains(where: { Placeholder.stands(at: $0, in: place) }) {
      return ProxyConfig(self, notModelling: "a configuration for which an experiment has only a placeholder")
    }
    return switch self {
    case .nginx: NginxReader.configuration(in: place)
    case .haproxy: HAProxyReader.configuration(in: place)
    case .caddy: CaddyReader.configuration(in: place)
    case .traefik(let major): TraefikReader.configuration(in: place, major: major)
    case .other(let name): ProxyConfig(self, notModelling: "the configuration of \(name)")
    }
  }

  private var usualPaths: [String] {
    switch self {
    case .nginx: ["", "/conf.d", "/templates", "/sites-enabled"].map { "/etc/nginx" + $0 }
    case .haproxy: ["/usr/local/etc/haproxy", "/etc/haproxy"]
    case .caddy: ["/etc/caddy"]
    case .traefik: ["/etc/traefik", "/traefik.toml", "/traefik.yml", "/traefik.yaml"]
    case .other: []
    }
  }
}

/// What a reverse proxy does, whichever language it was written in.
public struct ProxyConfig: Hashable, Sendable {
  let kind: ProxyKind
  public internal(set) var ports: [UInt16] = []
  /// The first that matches answers.
  var routes: [ProxyRoute] = []
  var upstreams: [Upstream] = []
  /// Traefik's way to further routes.
  var discovery: TraefikDiscovery?
  public internal(set) var logsRequests: Bool = false
  /// Why the program does not start, in its own words.
  public internal(set) var error: String?

  public init(_ kind: ProxyKind, error: String? = nil) { (self.kind, self.error) = (kind, error) }

  /// Its ports are unknown too, so it has port 0, which stands for any.
  init(_ kind: ProxyKind, notModelling what: String) {
    self.init(kind)
    add(ProxyRoute(port: 0, action: .notModelled(what)))
  }

  mutating func listen(on port: UInt16) { if !ports.contains(port) { ports.append(port) } }

  mutating func add(_ route: ProxyRoute) {
    listen(on: route.port)
    routes.append(route)
  }

  mutating func forwarding(to upstream: Upstream) -> ProxyRoute.Action {
    if !upstreams.contains(upstream) { upstreams.append(upstream) }
    return .forward(upstream)
  }

  /// What its routes need and the lab does not have, each once.
  public var gaps: [String] {
    Table(routes.compactMap { if case .notModelled(let what) = $0.action { (what, true) } else { nil } }).keys
  }
}

struct ProxyRoute: Hashable, Sendable {
  indirect enum Match: Hashable, Sendable {
    case all([Match])
    case any([Match])
    case not(Match)
    /// A name without a port; `*` stands for any text at one end.
    case host(String)
    /// The same for the header as it came, with its port.
    case hostHeader(String)
    /// `*` stands for any text at one end.
    case path(String)
    case pathRegex(String)
    case hostRegex(String)
    case method(String)

    func holds(for request: WebMessage, ignoresCase: Bool) -> Bool {
      func fits(_ pattern: String, _ text: String) -> Bool {
        if pattern.hasSuffix("*") { return text.hasPrefix(pattern.dropLast()) }
        return pattern.hasPrefix("*") ? text.hasSuffix(pattern.dropFirst()) : pattern == text
      }
      return switch self {
      case .all(let parts): parts.allSatisfy { $0.holds(for: request, ignoresCase: ignoresCase) }
      case .any(let parts): parts.contains { $0.holds(for: request, ignoresCase: ignoresCase) }
      case .not(let part): !part.holds(for: request, ignoresCase: ignoresCase)
      case .path(let pattern) where ignoresCase: fits(pattern.lowercased(), request.path.lowercased())
      case .host(let pattern): fits(pattern.lowercased(), request.hostName)
      case .hostHeader(let pattern): fits(pattern.lowercased(), request.header("Host")?.lowercased() ?? "")
      case .path(let pattern): fits(pattern, request.path)
      case .pathRegex(let pattern): (try? Regex(pattern).firstMatch(in: request.path)) != nil
      case .hostRegex(let pattern): (try? Regex(pattern).firstMatch(in: request.hostName)) != nil
      case .method(let method): request.method == method
      }
    }
  }

  enum Action: Hashable, Sendable {
    case forward(Upstream)
    /// Without a text, the proxy's own page for the status.
    case respond(Int, text: String? = nil)
    case redirect(Int, to: String)
    /// The first of `tries` that exists is served. The last may be a status: `=404`.
    case files(root: String, index: [String], tries: [String])
    case notModelled(String)
  }

  var port: UInt16
  var match: Match = .all([])
  var action: Action
  /// What is taken from the path's beginning, and what is put there instead.
  var strippedPrefix: String = ""
  var addedPrefix: String = ""
  /// Headers for the upstream; one with an empty value is removed. Values, like texts, may have nginx's variables.
  var requestHeaders: [WebMessage.Header] = []
  var responseHeaders: [WebMessage.Header] = []

  /// What Caddy and Traefik tell an upstream.
  static let forwardedHeaders: [WebMessage.Header] = [
    .init("X-Forwarded-For", "$remote_addr"), .init("X-Forwarded-Host", "$http_host"),
    .init("X-Forwarded-Proto", "http"),
  ]
}

/// Servers that take requests in turn.
struct Upstream: Hashable, Sendable {
  struct Server: Hashable, Sendable {
    var host: String
    var port: UInt16
    /// Whether it is looked up for each request, instead of once at the start.
    var followsName: Bool = false
    /// What the proxy says as it exits, if the name is unknown at the start; nil if it starts all the same.
    var unknownNameError: String?
    /// Whether it takes requests only when the others have failed.
    var isBackup: Bool = false
    /// Whether it stands for all addresses of its name, or only for the first.
    var takesAllAddresses: Bool = true
    /// Whether it is on no network of the proxy's, so that nothing answers.
    var isUnreachable: Bool = false

    /// `http://api:8080`, `api`.
    init(_ address: some StringProtocol, defaultPort: UInt16 = 80) {
      let parts = String(address).replacing("http://", with: "").prefix { $0 != "/" }.split(
        separator: ":", omittingEmptySubsequences: false)
      (host, port) = (
        parts[0].isEmpty ? "localhost" : String(parts[0]),
        parts.count > 1 ? UInt16(parts[1]) ?? defaultPort : defaultPort
      )
    }
  }

  var name: String
  var servers: [Server]
  /// Whether a server that cannot be reached is followed by the next.
  var triesNext: Bool = false
  var connectTimeout: Duration
  var answerTimeout: Duration?
}

extension WebMessage {
  var hostName: String { String((header("Host") ?? "").prefix { $0 != ":" }).lowercased() }
  var path: String { String(target.prefix { $0 != "?" }) }
  var query: Substring { target.drop { $0 != "?" } }

  /// The request as nginx matches it: the path's escapes decoded, and its slashes merged.
  var withNormalPath: WebMessage {
    if !path.contains("%"), !path.includes("//") { return self }
    let decoded = String(decoding: FormText.decoded(path.utf8), as: UTF8.self)
    let merged = decoded.replacing(/\/+/, with: "/").replacing(" ", with: "%20").replacing("?", with: "%3F")
    if merged.utf8.contains(where: { $0 < 32 }) { return self }
    return WebMessage(start: "\(method) \(merged)\(query) HTTP/1.1", headers: headers, body: body)
  }
}

extension NetPlace {
  /// A configuration file's text, however it was saved.
  func text(_ path: String) -> String? { read(path).map { SavedText($0).text } }

  /// A text with `${NAME}` and `$NAME` replaced, where the container has such a variable.
  func substitutingVariables(in text: String) -> String {
    text.replacing(/\$(?:\{(\w+)\}|(\w+))/) { variable(String($0.1 ?? $0.2 ?? "")) ?? String($0.0) }
  }
}

/// The words of a line of HAProxy's or Caddy's: blanks part them, quotes hold them together, and `#` begins a comment.
/// For HAProxy, quotes may also begin inside a word.
func configurationWords(_ line: some StringProtocol, quotingWithinWords: Bool = false) -> [String] {
  let words = String(line).matches(of: /"((?:[^"\\]|\\.)*)"|'([^']*)'|`([^`]*)`|(\S+)/)
  return words.prefix { $0.4?.hasPrefix("#") != true }.map { word in
    word.4.map { $0.filter { !quotingWithinWords || !"\"'".contains($0) } } ?? String(word.1 ?? word.2 ?? word.3 ?? "")
  }
}

extension NetPlace {
  /// The text of the start script that the first process's words name, and those words.
  var startTexts: [String] { arguments.prefix(3).filter { $0.hasSuffix(".sh") }.compactMap(text) + arguments }

  /// The words that a program is last called with, also by a shell's line or a start script.
  func arguments(of program: String) -> [String] {
    let words = startTexts.flatMap {
      $0.replacing("\n", with: "\n;\n").split(separator: "\n").flatMap { configurationWords($0) }
    }
    guard let call = words.lastIndex(where: { $0 == program || $0.hasSuffix("bin/" + program) }) else {
      return arguments.contains { ["sh", "bash", "/bin/sh", "/bin/bash"].contains($0) } ? [] : arguments
    }
    return Array(words[call...].dropFirst().prefix { !["&&", "||", ";", "&", "|"].contains($0) })
  }
}
