import EngineTypes
import SimBase
import SimSockets

/// The reverse proxies whose configuration the lab reads.
public enum ReverseProxyKind: Hashable, Sendable {
  case nginx, haproxy, caddy
  /// An old Traefik asks the engine for one API version instead of negotiating.
  case traefik(major: Int, fixedAPIVersion: String? = nil)
  /// A reverse proxy whose configuration format the simulator cannot read, so its responses cannot be simulated.
  case other(name: String)

  /// Reads the proxy's configuration from a container. Returns nil for an nginx that only serves its default directory.
  ///
  /// If `assumesValidClients` is true, every client is assumed to use TLS and to be authorized. TLS listeners are then
  /// simulated as plain HTTP. Directives that do not choose the upstream never block a request.
  public func parseConfig(
    in context: ProgramEnvironment, assumesValidClients: Bool = false,
    containerLabels: SortedMap<String, SortedMap<String, String>> = [:]
  ) -> ProxyConfig? {
    let named = context.arguments.compactMap { $0.split(separator: "=").last.map(String.init) }.filter {
      $0.hasPrefix("/")
    }
    if (usualPaths + named).contains(where: { PlaceholderFile.isPlaceholder(at: $0, in: context) }) {
      return ProxyConfig(self, notModelling: "a configuration for which an experiment has only a placeholder")
    }
    return switch self {
    case .nginx: NginxConfigParser.parseConfig(in: context, assumesValidClients: assumesValidClients)
    case .haproxy: HAProxyConfigParser.parseConfig(in: context, assumesValidClients: assumesValidClients)
    case .caddy: CaddyConfigParser.parseConfig(in: context, assumesValidClients: assumesValidClients)
    case .traefik(let major, _):
      TraefikConfigParser.parseConfig(
        of: self, in: context, majorVersion: major, assumesValidClients: assumesValidClients,
        containerLabels: containerLabels)
    case .other(let name): ProxyConfig(self, notModelling: "the configuration of \(name)")
    }
  }

  /// Returns the kind of a Traefik release such as `3.1.0`.
  public static func traefik(release: String) -> ReverseProxyKind {
    .traefik(
      major: SoftwareVersion(release)?.numbers.first ?? 3,
      fixedAPIVersion: LegacyDockerClient(traefikTag: release)?.apiVersion?.description)
  }

  var isTraefik2: Bool { if case .traefik(major: 2, _) = self { true } else { false } }

  /// The files and folders in which the proxy usually has its configuration.
  public var usualPaths: [String] {
    switch self {
    case .nginx: ["", "/conf.d", "/templates", "/sites-enabled"].map { "/etc/nginx" + $0 }
    case .haproxy: ["/usr/local/etc/haproxy", "/etc/haproxy"]
    case .caddy: ["/etc/caddy"]
    case .traefik: ["/etc/traefik", "/traefik.toml", "/traefik.yml", "/traefik.yaml"]
    case .other: []
    }
  }
}

/// A reverse proxy's configuration, in a form that is common to all supported proxies.
public struct ProxyConfig: Hashable, Sendable {
  let kind: ReverseProxyKind
  public internal(set) var ports: [UInt16] = []
  /// The routes in priority order; the first match handles a request.
  var routes: [ProxyRoute] = []
  var upstreams: [UpstreamServerGroup] = []
  /// The listeners that forward raw TCP connections. They are listed in `entryRoutes`, but the forwarding is not
  /// simulated.
  var tcpEntryRoutes: [SampleProxyRequest] = []
  /// Whether every client is assumed to use TLS and to be authorized.
  var assumesValidClients: Bool = false
  /// Traefik's swarm provider, which discovers additional routes from service labels while the proxy runs; nil if it is
  /// not used.
  var discovery: TraefikSwarmProvider?
  /// The settings of Traefik's providers as flags in lower case, also if a file or a variable gives them.
  public internal(set) var providerFlags: [String] = []
  /// Caddy's admin API; nil if it is off.
  public internal(set) var admin: CaddyAdminEndpoint?
  public internal(set) var logsRequests: Bool = false
  /// The error message with which the proxy refuses to start, if any.
  public internal(set) var error: String?

  public init(_ kind: ReverseProxyKind, error: String? = nil) {
    self.kind = kind
    self.error = error
  }

  init(_ kind: ReverseProxyKind, assumesValidClients: Bool) {
    self.init(kind)
    self.assumesValidClients = assumesValidClients
  }

  /// Creates the configuration of a proxy that relies on a `feature` that the simulator does not support. The proxy's
  /// ports are then unknown, so the configuration lists port 0, which means every port.
  init(_ kind: ReverseProxyKind, notModelling feature: String) {
    self.init(kind)
    addRoute(ProxyRoute(port: 0, action: .notModelled(feature)))
  }

  mutating func addListeningPort(_ port: UInt16) { if !ports.contains(port) { ports.append(port) } }

  mutating func addRoute(_ route: ProxyRoute) {
    addListeningPort(route.port)
    routes.append(route)
  }

  mutating func makeForwardAction(to upstream: UpstreamServerGroup) -> ProxyRoute.Action {
    if !upstreams.contains(upstream) { upstreams.append(upstream) }
    return .forward(upstream)
  }

  /// Whether Traefik's files or these labels define a `forwardAuth` middleware.
  public func mayAskForSignIn(labels: [(String, String)]) -> Bool {
    guard let discovery else { return false }
    return (discovery.fromFiles + TraefikSettings(labels)).entries.contains { $0.key.hasSuffix(".forwardauth.address") }
  }

  /// Returns the host that Traefik asks before it passes a request of a router on. `labels` are those of all services.
  public func signInHost(ofTraefikRouter name: String, labels: [(String, String)]) -> String? {
    discovery.flatMap { TraefikConfigParser(provider: $0, labels: TraefikSettings(labels)).signInHost(ofRouter: name) }
  }

  /// Returns the ports of the entry points that a router names in these labels.
  public func namedPorts(ofTraefikRouter name: String, labels: [(String, String)]) -> [UInt16] {
    guard let discovery else { return [] }
    return TraefikConfigParser(provider: discovery, labels: TraefikSettings(labels)).namedPorts(ofRouter: name)
  }

  /// Returns why Traefik disables a router of a service with the labels `own`. `labels` are those of all services.
  public func mistake(inTraefikRouter name: String, own: [(String, String)], labels: [(String, String)])
    -> TraefikRouterMistake?
  {
    discovery.flatMap {
      TraefikConfigParser(provider: $0, labels: TraefikSettings(labels)).mistake(
        inRouter: name, own: TraefikSettings(own))
    }
  }

  /// The host names whose DNS answers the proxy keeps for a time.
  public var keptNames: [(host: String, lifetime: Duration)] {
    upstreams.flatMap(\.servers).compactMap { server in server.answerLifetime.map { (server.host, $0) } }
  }

  /// The features that the routes use but that are not modelled, without duplicates.
  public var unmodelledFeatures: [String] {
    SortedMap(routes.compactMap { if case .notModelled(let what) = $0.action { (what, true) } else { nil } }).keys
  }
}

struct ProxyRoute: Hashable, Sendable {
  indirect enum RequestMatcher: Hashable, Sendable {
    case all([RequestMatcher])
    case any([RequestMatcher])
    case not(RequestMatcher)
    /// Matches the host name without its port; `*` at either end is a wildcard.
    case host(String)
    /// Matches the raw `Host` header, including its port; `*` at either end is a wildcard.
    case hostHeader(String)
    /// Matches the path; `*` at either end is a wildcard.
    case path(String)
    case pathRegex(String)
    case hostRegex(String)
    case method(String)

    func matches(_ request: HTTPWireMessage, ignoresCase: Bool) -> Bool {
      func matchesWildcard(pattern: String, text: String) -> Bool {
        if pattern.hasSuffix("*") { return text.hasPrefix(pattern.dropLast()) }
        return pattern.hasPrefix("*") ? text.hasSuffix(pattern.dropFirst()) : pattern == text
      }
      return switch self {
      case .all(let parts): parts.allSatisfy { $0.matches(request, ignoresCase: ignoresCase) }
      case .any(let parts): parts.contains { $0.matches(request, ignoresCase: ignoresCase) }
      case .not(let part): !part.matches(request, ignoresCase: ignoresCase)
      case .path(let pattern) where ignoresCase:
        matchesWildcard(pattern: pattern.lowercased(), text: request.path.lowercased())
      case .host(let pattern): matchesWildcard(pattern: pattern.lowercased(), text: request.hostName)
      case .hostHeader(let pattern):
        matchesWildcard(pattern: pattern.lowercased(), text: request.header("Host")?.lowercased() ?? "")
      case .path(let pattern): matchesWildcard(pattern: pattern, text: request.path)
      case .pathRegex(let pattern): (try? Regex(pattern).firstMatch(in: request.path)) != nil
      case .hostRegex(let pattern): (try? Regex(pattern).firstMatch(in: request.hostName)) != nil
      case .method(let method): request.method == method
      }
    }
  }

  enum Action: Hashable, Sendable {
    case forward(UpstreamServerGroup)
    /// Responds with a status code and a body text. If the text is nil, the body is the proxy's own page for that
    /// status.
    case respond(Int, text: String? = nil)
    case redirect(Int, to: String)
    /// Serves the first path in `tries` that exists, like nginx's `try_files`. The last may be a status such as `=404`.
    case files(root: String, index: [String], tries: [String])
    case notModelled(String)
  }

  var port: UInt16
  var match: RequestMatcher = .all([])
  var action: Action
  /// The prefix that is removed from the request path before forwarding. `addedPrefix` is put in its place.
  var strippedPrefix: String = ""
  var addedPrefix: String = ""
  /// Headers to set on the upstream request; an empty value removes the header. Values may use nginx variables.
  var requestHeaders: [HTTPWireMessage.Header] = []
  var responseHeaders: [HTTPWireMessage.Header] = []
  /// The host that the proxy asks before each request whether the client is signed in.
  var signInHost: String?

  static func host(ofURL url: String) -> String {
    UpstreamServerGroup.Server(UpstreamServerGroup.Server.addressWithoutScheme(url)).host.lowercased()
  }

  /// The `X-Forwarded-*` headers that Caddy and Traefik send upstream.
  static let forwardedHeaders: [HTTPWireMessage.Header] = [
    .init("X-Forwarded-For", "$remote_addr"), .init("X-Forwarded-Host", "$http_host"),
    .init("X-Forwarded-Proto", "http"),
  ]
}

/// A group of backend servers that receive requests round-robin.
struct UpstreamServerGroup: Hashable, Sendable {
  struct Server: Hashable, Sendable {
    var host: String
    var port: UInt16
    /// Whether the host is resolved for each request, instead of once at startup.
    var resolvesPerRequest: Bool = false
    /// How long such a request gets the addresses of an earlier one; nil if the proxy keeps no answer.
    var answerLifetime: Duration?
    /// The error message with which the proxy exits if this server's host name does not resolve at startup. Nil if the
    /// proxy starts even then.
    var unknownNameError: String?
    /// Whether the server receives requests only when all others have failed.
    var isBackup: Bool = false
    /// Whether all addresses of the host are used, or only the first.
    var usesAllAddresses: Bool = true
    /// Whether the server shares no network with the proxy, so that connections time out.
    var isUnreachable: Bool = false

    /// Parses an address such as `http://api:8080` or `api`.
    init(_ address: some StringProtocol, defaultPort: UInt16 = 80) {
      let parts = String(address).replacing("http://", with: "").prefix { $0 != "/" }.split(
        separator: ":", omittingEmptySubsequences: false)
      host = parts[0].isEmpty ? "localhost" : String(parts[0])
      port = parts.count > 1 ? UInt16(parts[1]) ?? defaultPort : defaultPort
    }
  }

  var name: String
  var servers: [Server]
  /// Whether the next server is tried after a connection failure.
  var triesNext: Bool = false
  var connectTimeout: Duration
  var answerTimeout: Duration?
}

extension HTTPWireMessage {
  var hostName: String { String((header("Host") ?? "").prefix { $0 != ":" }).lowercased() }
  var path: String { String(target.prefix { $0 != "?" }) }
  var query: Substring { target.drop { $0 != "?" } }

  /// A copy of the request with its path normalized as nginx does: escapes are decoded and repeated slashes merged.
  var withNormalPath: HTTPWireMessage {
    if !path.contains("%"), !path.includes("//") { return self }
    let decoded = PercentEncoding.decodeText(path)
    let merged = decoded.replacing(/\/+/, with: "/").replacing(" ", with: "%20").replacing("?", with: "%3F")
    if merged.utf8.contains(where: { $0 < 32 }) { return self }
    return HTTPWireMessage(start: "\(method) \(merged)\(query) HTTP/1.1", headers: headers, body: body)
  }
}

extension ProgramEnvironment {
  /// Returns the text of a configuration file or script.
  func readTextFile(_ path: String) -> String? { read(path).map(String.init(configFile:)) }

  /// Replaces `${NAME}` and `$NAME` with the container's environment variables. Unset names are left unchanged.
  func substitutingVariables(in text: String) -> String {
    text.replacing(/\$(?:\{(\w+)\}|(\w+))/) { environmentVariable(String($0.1 ?? $0.2 ?? "")) ?? String($0.0) }
  }
}

/// Splits a line of HAProxy or Caddy configuration into words, honouring quotes and `#` comments. HAProxy also allows a
/// quote to begin inside a word.
func splitConfigLine(_ line: some StringProtocol, allowsQuotesInsideWords quotingWithinWords: Bool = false) -> [String]
{
  // Swift compiles a pattern at each use, and most lines need none.
  if !line.utf8.contains(where: "\"'`".utf8.contains) {
    return String(line).split(whereSeparator: \.isWhitespace).prefix { !$0.hasPrefix("#") }.map(String.init)
  }
  let tokens = String(line).matches(of: /"((?:[^"\\]|\\.)*)"|'([^']*)'|`([^`]*)`|(\S+)/)
  return tokens.prefix { $0.4?.hasPrefix("#") != true }.map { word in
    word.4.map { $0.filter { !quotingWithinWords || !"\"'".contains($0) } } ?? String(word.1 ?? word.2 ?? word.3 ?? "")
  }
}

extension ProgramEnvironment {
  /// The texts to search for a program's options. The list starts with the contents of each `.sh` script named in the
  /// container's first three arguments. The arguments themselves follow.
  var startupScriptsAndArguments: [String] {
    arguments.prefix(3).filter { $0.hasSuffix(".sh") }.compactMap(readTextFile) + arguments
  }

  /// Returns the arguments of a program's last invocation in the container's command line or entrypoint script.
  func commandLineArguments(ofProgram program: String) -> [String] {
    let tokens = startupScriptsAndArguments.flatMap {
      $0.replacing("\n", with: "\n;\n").split(separator: "\n").flatMap { splitConfigLine($0) }
    }
    guard let call = tokens.lastIndex(where: { $0 == program || $0.hasSuffix("bin/" + program) }) else {
      return arguments.contains { ["sh", "bash", "/bin/sh", "/bin/bash"].contains($0) } ? [] : arguments
    }
    return Array(tokens[call...].dropFirst().prefix { !["&&", "||", ";", "&", "|"].contains($0) })
  }
}
