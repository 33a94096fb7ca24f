import SimBase
import SimSockets

/// Parses a Caddyfile, or the flags of `caddy reverse-proxy`, into a `ProxyConfig`.
///
/// Source: caddyserver.com/docs/caddyfile/concepts.
struct CaddyConfigParser {
  private struct CaddyfileLine {
    let tokens: [String]
    var block: [CaddyfileLine] = []
  }

  /// The supported handler directives, in Caddy's evaluation order.
  private static let handlers: [String] = [
    "redir", "handle", "handle_path", "route", "respond", "reverse_proxy", "file_server",
  ]
  /// The Caddy directives whose responses the simulator cannot reproduce, even if it assumes that clients are
  /// authorized.
  private static let unmodelledHandlers: [String] = ["metrics", "acme_server", "invoke", "php_server", "php"]
  private static let harmless: [String] = [
    "root", "try_files", "encode", "log", "tls", "header", "request_body", "bind", "skip_log",
  ]

  private static let toHTTPS: ProxyRoute.Action = .redirect(308, to: "https://$host$request_uri")

  private var config: ProxyConfig
  /// Whether port 80 redirects to the HTTPS sites.
  private let redirects: Bool
  private var hasTLSSite: Bool = false

  static func parseConfig(in context: ProgramEnvironment, assumesValidClients: Bool) -> ProxyConfig {
    var context = context
    context.arguments = context.commandLineArguments(ofProgram: "caddy")
    // `KnownServerCommandLine` handles `caddy file-server`.
    if context.arguments.contains("file-server") { return ProxyConfig(.caddy) }
    if let command = context.arguments.first, command.first?.isLetter == true,
      !["run", "start", "reverse-proxy"].contains(command)
    {
      return ProxyConfig(.caddy, notModelling: "`caddy \(command)`")
    }
    let path = context.commandLineOption("config") ?? "/etc/caddy/Caddyfile"
    var bytes = context.read(path) ?? Array(":80\nrespond \"Caddy works!\"".utf8)
    if context.arguments.contains("reverse-proxy") {
      let site = context.commandLineOption("from") ?? "localhost"
      bytes = Array("\(site)\nreverse_proxy \(context.commandLineOption("to") ?? "")".utf8)
    }
    if context.commandLineOption("config")?.hasSuffix(".json") == true {
      return ProxyConfig(.caddy, notModelling: "Caddy's JSON configuration")
    }
    var rest: ArraySlice<[String]>
    do {
      var loader = CaddyfileLoader(context: context)
      let written = try loader.lines(of: bytes, path: path)
      let expanded = try loader.expandingImports(in: written, path: path)
      rest = (assumesValidClients ? expanded : written).map(\.tokens)[...]
    } catch { return ProxyConfig(.caddy, error: "Error: adapting config using caddyfile: " + error.text) }
    let redirects = !rest.contains { [["auto_https", "off"], ["auto_https", "disable_redirects"]].contains($0) }
    let blocks: [CaddyfileLine] = parseBlock(from: &rest, depth: 0)
    let adminOption: CaddyfileLine? = blocks.first { $0.tokens.isEmpty }?.block.first { $0.tokens.first == "admin" }
    var sites = blocks.filter { !$0.tokens.isEmpty && !$0.tokens[0].hasPrefix("(") }
    // A single site needs no braces.
    if let first = sites.first, first.block.isEmpty {
      sites = [CaddyfileLine(tokens: first.tokens, block: Array(sites.dropFirst()))]
    }
    var reader = CaddyConfigParser(
      config: ProxyConfig(.caddy, assumesValidClients: assumesValidClients), redirects: redirects)
    let addresses = sites.flatMap { site in site.tokens.flatMap { $0.split(separator: ",") }.map { (String($0), site) }
    }
    let hasHost = { (address: String) in address.replacing("http://", with: "").first.map { $0 != ":" } ?? false }
    for (address, site) in addresses.filter({ hasHost($0.0) }) + addresses.filter({ !hasHost($0.0) }) {
      reader.addSiteRoutes(site, at: address, hasHost: hasHost(address))
    }
    // Caddy also redirects requests for unknown hosts.
    if reader.hasTLSSite, redirects { reader.config.addRoute(ProxyRoute(port: 80, action: toHTTPS)) }
    // `caddy reverse-proxy` switches the admin API off.
    if !context.arguments.contains("reverse-proxy") {
      let address: String? = adminOption?.tokens.dropFirst().first ?? context.environmentVariable("CADDY_ADMIN")
      reader.config.admin = CaddyAdminEndpoint(address: address)
    }
    return reader.config
  }

  private static func parseBlock(from remainingLines: inout ArraySlice<[String]>, depth: Int) -> [CaddyfileLine] {
    var lines: [CaddyfileLine] = []
    while let tokens = remainingLines.popFirst(), tokens != ["}"] {
      let opens = tokens.last == "{" && depth < InputLimits.nesting
      lines.append(
        opens
          ? CaddyfileLine(tokens: tokens.dropLast(), block: parseBlock(from: &remainingLines, depth: depth + 1))
          : CaddyfileLine(tokens: tokens))
    }
    return lines
  }

  private mutating func addSiteRoutes(_ site: CaddyfileLine, at address: String, hasHost: Bool) {
    let isPlain = address.hasPrefix("http://")
    let server = UpstreamServerGroup.Server(address.replacing("https://", with: ""), defaultPort: isPlain ? 80 : 443)
    let host: ProxyRoute.RequestMatcher = hasHost ? Self.makeHostMatcher(host: server.host) : .all([])
    config.logsRequests = config.logsRequests || site.block.contains { $0.tokens.first == "log" }
    if server.port == 443 || hasHost && !isPlain && server.port != 80 {
      hasTLSSite = true
      if config.assumesValidClients {
        // The redirect on port 80 is added last, so that a site which is declared for that port takes precedence.
        for route in buildRoutes(site.block, enclosingLines: [], port: server.port) {
          config.addRoute(ProxyRoute(route.overTLS, onlyIf: host))
        }
        return
      }
      config.addRoute(ProxyRoute(port: server.port, action: .notModelled("TLS termination")))
      if redirects { config.addRoute(ProxyRoute(port: 80, match: host, action: Self.toHTTPS)) }
      return
    }
    for route in buildRoutes(site.block, enclosingLines: [], port: server.port) {
      config.addRoute(ProxyRoute(route, onlyIf: host))
    }
  }

  private mutating func buildRoutes(_ written: [CaddyfileLine], enclosingLines: [CaddyfileLine], port: UInt16)
    -> [ProxyRoute]
  {
    var routes = buildHandlerRoutes(written, enclosingLines: enclosingLines, port: port)
    // A `forward_auth` with a matcher guards only some requests, and is taken to let them through.
    let targets = written.filter { $0.tokens.first == "forward_auth" }.compactMap { $0.tokens.dropFirst().first }
    guard let target = targets.first(where: { !"*/@".contains($0.prefix(1)) }) else { return routes }
    for index in routes.indices where routes[index].signInHost == nil {
      routes[index].signInHost = ProxyRoute.host(ofURL: target)
    }
    return routes
  }

  private mutating func buildHandlerRoutes(_ written: [CaddyfileLine], enclosingLines: [CaddyfileLine], port: UInt16)
    -> [ProxyRoute]
  {
    let lines = config.assumesValidClients ? written.compactMap(Self.simplifiedForAuthorizedClient) : written
    let scope = enclosingLines + lines
    func directiveName(of line: CaddyfileLine) -> String { line.tokens.first ?? "" }
    if let unknown = lines.map(directiveName).first(where: {
      !(Self.handlers + Self.harmless).contains($0) && !$0.hasPrefix("@")
    }) {
      return [ProxyRoute(port: port, action: .notModelled("\(unknown) in Caddy"))]
    }
    func matcherToken(of line: CaddyfileLine) -> String? {
      line.tokens.dropFirst().first.flatMap {
        "*/@".contains($0.prefix(1)) && !$0.isEmpty
          && (directiveName(of: line) != "redir" || line.tokens.count > 2 && Int(line.tokens[2]) == nil) ? $0 : nil
      }
    }
    func sortKey(for line: CaddyfileLine) -> [Int] {
      [
        Self.handlers.firstIndex(of: directiveName(of: line).replacing("_path", with: "")) ?? 0,
        matcherToken(of: line).map { $0.hasPrefix("@") ? -2 : -$0.count } ?? 0,
      ]
    }
    var routes: [ProxyRoute] = []
    for line in lines.filter({ Self.handlers.contains(directiveName(of: $0)) }).sorted(by: {
      sortKey(for: $0).lexicographicallyPrecedes(sortKey(for: $1))
    }) {
      let arguments = line.tokens.dropFirst(matcherToken(of: line) == nil ? 1 : 2).map(Self.convertingCaddyPlaceholders)
      let admitsClient = config.assumesValidClients && Self.servesContent(line)
      guard let match = Self.parseMatcher(matcherToken(of: line), in: scope, assumesClientIPMatches: admitsClient)
      else {
        // Such a line turns some clients away or redirects them.
        if config.assumesValidClients, !admitsClient { continue }
        return routes + [
          ProxyRoute(port: port, action: .notModelled("the matcher \(matcherToken(of: line) ?? "") in Caddy"))
        ]
      }
      var route = ProxyRoute(port: port, match: match, action: .respond(200))
      switch directiveName(of: line) {
      case "redir":
        var status = 302
        if arguments.count > 1 { status = arguments[1] == "permanent" ? 301 : Int(arguments[1]) ?? 302 }
        route.action = .redirect(status, to: arguments.first ?? "")
      case "respond":
        route.action = .respond(
          arguments.last.flatMap { Int($0) } ?? 200, text: arguments.first.flatMap { Int($0) == nil ? $0 : nil } ?? "")
      case "reverse_proxy":
        configureForwarding(
          &route, to: arguments + line.block.filter { directiveName(of: $0) == "to" }.flatMap { $0.tokens.dropFirst() },
          options: line.block)
      case "file_server":
        let tries =
          scope.last { directiveName(of: $0) == "try_files" }?.tokens.dropFirst().map(Self.convertingCaddyPlaceholders)
          ?? []
        route.action = .files(
          root: scope.last { directiveName(of: $0) == "root" }?.tokens.last ?? "/srv",
          index: ["index.html", "index.txt"],
          tries: tries)
      default:
        let prefix =
          directiveName(of: line) == "handle_path"
          ? (matcherToken(of: line) ?? "").replacing("/*", with: "").replacing("*", with: "") : ""
        for var inner in self.buildRoutes(line.block, enclosingLines: scope, port: port) {
          if !prefix.isEmpty, inner.match != .all([]) {
            inner.action = .notModelled("a matcher inside handle_path in Caddy")
          }
          inner.strippedPrefix = prefix + inner.strippedPrefix
          routes.append(ProxyRoute(inner, onlyIf: match))
        }
        continue
      }
      routes.append(route)
    }
    // A block that only checks the client leaves the request to the handlers after it.
    if config.assumesValidClients, !enclosingLines.isEmpty { return routes }
    // Real Caddy also responds with 200 when no handler matches.
    return routes + [ProxyRoute(port: port, action: .respond(200))]
  }

  /// Simplifies a Caddyfile line on the assumption that the client is authorized. Returns nil if the line would only
  /// let the request pass.
  private static func simplifiedForAuthorizedClient(_ line: CaddyfileLine) -> CaddyfileLine? {
    guard let name = line.tokens.first else { return nil }
    if name == "php_fastcgi" {
      return CaddyfileLine(tokens: ["reverse_proxy"] + line.tokens.dropFirst(), block: line.block)
    }
    return name.hasPrefix("@") || (handlers + harmless + unmodelledHandlers).contains(name) ? line : nil
  }

  private static func servesContent(_ line: CaddyfileLine) -> Bool {
    ["reverse_proxy", "php_fastcgi", "file_server"].contains(line.tokens.first)
      || line.block.contains(where: servesContent)
  }

  private mutating func configureForwarding(
    _ route: inout ProxyRoute, to written: [String], options: [CaddyfileLine]
  ) {
    let addresses = config.assumesValidClients ? written.map(UpstreamServerGroup.Server.addressWithoutScheme) : written
    let servers = addresses.map { address in
      var server = UpstreamServerGroup.Server(address)
      server.resolvesPerRequest = true
      server.usesAllAddresses = false
      return server
    }
    let triesNext = options.contains { ["lb_retries", "lb_try_duration", "health_uri"].contains($0.tokens.first) }
    let upstream = UpstreamServerGroup(
      name: addresses.joined(separator: " "), servers: servers, triesNext: triesNext, connectTimeout: .seconds(3))
    let isKnown =
      !addresses.isEmpty && !addresses.contains { $0.hasPrefix("https:") || $0.hasPrefix("unix/") || $0.contains("{") }
    route.action = isKnown ? config.makeForwardAction(to: upstream) : .notModelled("this kind of upstream in Caddy")
    route.requestHeaders =
      ProxyRoute.forwardedHeaders
      + options.filter { $0.tokens.first == "header_up" && $0.tokens.count == 3 }.map {
        .init($0.tokens[1], Self.convertingCaddyPlaceholders($0.tokens[2]))
      }
  }

  /// Parses a Caddy request matcher. Returns nil if the simulator does not support it. If `admitsClient` is true, tests
  /// of the client's IP address always succeed.
  private static func parseMatcher(
    _ token: String?, in scope: [CaddyfileLine], assumesClientIPMatches admitsClient: Bool
  ) -> ProxyRoute.RequestMatcher? {
    guard let token, token != "*" else { return .all([]) }
    if !token.hasPrefix("@") { return .path(token) }
    guard let named = scope.last(where: { $0.tokens.first == token }) else { return nil }
    let tests = named.block.isEmpty ? [Array(named.tokens.dropFirst())] : named.block.map(\.tokens)
    let kinds: SortedMap<String, @Sendable (String) -> ProxyRoute.RequestMatcher> = [
      "host": { makeHostMatcher(host: $0) }, "path": { .path($0) }, "method": { .method($0) },
    ]
    let known = tests.compactMap { tokens -> ProxyRoute.RequestMatcher? in
      if admitsClient {
        if tokens.prefix(2).contains(where: ["remote_ip", "client_ip"].contains) { return .all([]) }
        if tokens.first == "header", tokens.contains(where: { $0.lowercased().includes("upgrade") }) { return .any([]) }
        if tokens.starts(with: ["not", "path"]) { return .not(.any(tokens.dropFirst(2).map { .path($0) })) }
      }
      return kinds[tokens.first ?? ""].map { ProxyRoute.RequestMatcher.any(tokens.dropFirst().map($0)) }
    }
    return known.count == tests.count ? .all(known) : nil
  }

  /// Returns the matcher for a host pattern, in which `*` matches one DNS label.
  private static func makeHostMatcher(host: String) -> ProxyRoute.RequestMatcher {
    host.contains("*")
      ? .hostRegex("^" + host.lowercased().replacing(".", with: "\\.").replacing("*", with: "[^.]+") + "$")
      : .host(host)
  }

  private static func convertingCaddyPlaceholders(_ text: String) -> String {
    let names = [
      ("uri", "request_uri"), ("path", "uri"), ("host", "host"), ("scheme", "scheme"), ("remote_host", "remote_addr"),
      ("system.hostname", "hostname"),
    ]
    return names.reduce(text) { $0.replacing("{\($1.0)}", with: "$" + $1.1) }
  }
}
