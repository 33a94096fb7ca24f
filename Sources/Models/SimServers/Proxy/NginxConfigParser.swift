import SimBase
import SimSockets

/// Parses nginx's configuration, including the templates that the nginx image expands at startup.
///
/// Source: nginx.org/en/docs/http/request_processing.html.
package struct NginxConfigParser {
  struct Directive {
    let name: String
    let arguments: [String]
    let block: [Directive]
    /// The directive's location, as `file:line`.
    let origin: String
  }

  struct SyntaxError: Error { let text: String }

  /// The document root of a server that names none. It does not exist in the official image.
  static let defaultRoot: String = "/etc/nginx/html"

  /// The nginx directives that affect responses but are not simulated. Any other unrecognized directive is assumed to
  /// affect only performance, and is ignored.
  private static let unmodelled: [String] = [
    "rewrite", "if", "auth_basic", "auth_request", "deny", "limit_except", "limit_req", "internal", "autoindex",
    "stub_status",
    "sub_filter", "proxy_cache", "proxy_intercept_errors", "fastcgi_pass", "uwsgi_pass", "scgi_pass", "grpc_pass",
    "memcached_pass",
  ]

  private let programEnvironment: ProgramEnvironment
  /// Whether the container runs the nginx image's default entrypoint script, which generates configuration files from
  /// templates.
  private let fillsTemplates: Bool
  private var config: ProxyConfig
  private var http: [Directive] = []

  /// The files that were read, in order.
  private var files: [(path: String, text: String)] = []

  private var givenPath: String? {
    programEnvironment.commandLineArguments(ofProgram: "nginx").drop { $0 != "-c" }.dropFirst().first
  }
  private var mainPath: String { givenPath ?? "/etc/nginx/nginx.conf" }

  private init(_ context: ProgramEnvironment, assumesValidClients: Bool) {
    let start = context.startupScriptsAndArguments
    let hasOwnEntryPoint =
      context.readTextFile("/docker-entrypoint.sh").map { $0.hasPrefix("#!") && !$0.includes("docker-entrypoint.d") }
      ?? false
    let runsEntryPoint = start.contains { $0.includes("docker-entrypoint.sh") } || start.isEmpty
    programEnvironment = context
    fillsTemplates = runsEntryPoint && !hasOwnEntryPoint
    config = ProxyConfig(.nginx, assumesValidClients: assumesValidClients)
  }

  /// Returns the main configuration file and those that it includes, up to the first error.
  package static func configFiles(in context: ProgramEnvironment) -> [(path: String, text: String)] {
    var reader = NginxConfigParser(context, assumesValidClients: false)
    _ = try? reader.parseConfigFile(reader.mainPath, depth: 0)
    return reader.files
  }

  static func parseConfig(in context: ProgramEnvironment, assumesValidClients: Bool) -> ProxyConfig? {
    var reader = NginxConfigParser(context, assumesValidClients: assumesValidClients)
    let path = reader.mainPath
    guard context.read(reader.templateOrConfigPath(for: path)) != nil || reader.givenPath != nil else { return nil }
    for name in context.list("/docker-entrypoint.d") ?? []
    where name.hasSuffix(".sh") && context.readTextFile("/docker-entrypoint.d/" + name)?.includes("/etc/nginx") == true
    {
      return ProxyConfig(.nginx, notModelling: "a configuration that /docker-entrypoint.d/\(name) writes")
    }
    do {
      let directives = try reader.parseConfigFile(path, depth: 0)
      try reader.addRoutes(from: directives)
      try NginxConfigValidator.checkDirectives(directives)
    } catch { return ProxyConfig(.nginx, error: "[emerg] 1#1: \(error.text)") }
    let usual = ProxyRoute.Action.files(root: "/usr/share/nginx/html", index: [], tries: [])
    let isUsual = reader.config.routes.allSatisfy { route in
      guard case .files(let root, let index, let tries) = route.action, index.first == "index.html" else {
        return false
      }
      return route.port == 80 && route.responseHeaders.isEmpty && .files(root: root, index: [], tries: tries) == usual
    }
    return isUsual && !reader.config.routes.isEmpty ? nil : reader.config
  }

  // MARK: Syntax

  /// Returns the path from which an nginx configuration file's content comes. A file in `conf.d` may be generated from a template, as the nginx
  /// image's entrypoint script would do.
  private func templateOrConfigPath(for path: String) -> String {
    let template = path.replacing("/etc/nginx/conf.d/", with: "/etc/nginx/templates/") + ".template"
    return fillsTemplates && programEnvironment.read(template) != nil ? template : path
  }

  private func readConfigFile(_ path: String) throws(SyntaxError) -> String? {
    let source = templateOrConfigPath(for: path)
    guard let bytes = programEnvironment.read(source) else { return nil }
    try NginxConfigValidator.checkEncoding(of: bytes, path: path)
    // A lone CR is white space to nginx, and does not end a comment.
    let text = String(configFile: bytes).replacing("\r", with: " ")
    return source == path ? text : programEnvironment.substitutingVariables(in: text)
  }

  private func includedFiles(_ pattern: String) -> [String] {
    let path = pattern.hasPrefix("/") ? pattern : "/etc/nginx/" + pattern
    guard path.contains("*"), let slash = path.lastIndex(of: "/") else { return [path] }
    let folder = String(path[..<slash])
    let templates =
      folder == "/etc/nginx/conf.d" && fillsTemplates ? programEnvironment.list("/etc/nginx/templates") ?? [] : []
    let names =
      (programEnvironment.list(folder) ?? [])
      + templates.filter { $0.hasSuffix(".template") }.map { String($0.dropLast(9)) }
    return SortedMap(names.map { (folder + "/" + $0, true) }).keys.filter { PathPattern(path).matches($0) }
  }

  private mutating func parseConfigFile(_ path: String, depth: Int) throws(SyntaxError) -> [Directive] {
    guard let text = try readConfigFile(path), depth < 10 else {
      // The simulated image lacks the standard include files of the real one.
      if path.hasSuffix("mime.types") || path.hasSuffix("_params") || path.hasSuffix("fastcgi.conf") { return [] }
      // Certbot writes its TLS options next to the certificates, which may be missing too.
      if config.assumesValidClients, path.hasPrefix("/etc/letsencrypt/") { return [] }
      throw SyntaxError(text: "open() \"\(path)\" failed (2: No such file or directory)")
    }
    if !files.contains(where: { $0.path == path }) { files.append((path, text)) }
    var open = [(words: [String], origin: String, body: [Directive])]()
    var arguments = [String]()
    var line = 1
    var start = 1
    var body: [Directive] = []
    for token in text.matches(of: /#.*|\n|"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|[;{}]|(?:\$\{\w+\}|[^\s;{}])+/) {
      switch token.0 {
      case "\n": line += 1
      case let comment where comment.hasPrefix("#"): break
      case "{" where !arguments.isEmpty && open.count < InputLimits.nesting:
        open.append((arguments, "\(path):\(start)", body))
        arguments = []
        body = []
      case "}" where arguments.isEmpty && !open.isEmpty:
        let outer = open.removeLast()
        body =
          outer.body + [
            Directive(
              name: outer.words[0], arguments: Array(outer.words.dropFirst()), block: body, origin: outer.origin)
          ]
      case ";" where arguments.first == "include":
        for file in includedFiles(arguments.last ?? "") { body += try parseConfigFile(file, depth: depth + 1) }
        arguments = []
      case ";" where !arguments.isEmpty:
        body.append(
          Directive(name: arguments[0], arguments: Array(arguments.dropFirst()), block: [], origin: "\(path):\(start)"))
        arguments = []
      case ";", "{", "}": throw SyntaxError(text: "unexpected \"\(token.0)\" in \(path):\(line)")
      case let word where token.1 == nil && token.2 == nil && (word.hasPrefix("\"") || word.hasPrefix("'")):
        // A quote that is never closed takes the rest of the file.
        let lastLine = text.count { $0 == "\n" } + 1
        throw SyntaxError(text: "unexpected end of file, expecting \";\" or \"}\" in \(path):\(lastLine)")
      default:
        if arguments.isEmpty { start = line }
        arguments.append(
          (token.1 ?? token.2).map { $0.replacing("\\n", with: "\n").replacing("\\\"", with: "\"").description }
            ?? String(token.0))
        line += token.0.count { $0 == "\n" }
      }
    }
    if !open.isEmpty || !arguments.isEmpty {
      throw SyntaxError(
        text: "unexpected end of file, expecting \(arguments.isEmpty ? "" : "\";\" or ")\"}\" in \(path):\(line)")
    }
    return body
  }

  // MARK: Routes

  private mutating func addRoutes(from top: [Directive]) throws(SyntaxError) {
    http = top.filter { $0.name == "http" }.flatMap(\.block)
    let misplaced =
      top.first { ["server", "upstream", "location"].contains($0.name) }
      ?? http.first { ["http", "events", "location"].contains($0.name) }
    if let misplaced {
      throw SyntaxError(text: "\"\(misplaced.name)\" directive is not allowed here in \(misplaced.origin)")
    }
    config.logsRequests = http.last { $0.name == "access_log" }?.arguments != ["off"]
    for listen in top.filter({ $0.name == "stream" }).flatMap(\.block).flatMap(\.block) where listen.name == "listen" {
      config.addRoute(ProxyRoute(port: Self.parseListenPort(of: listen), action: .notModelled("nginx's stream module")))
    }
    config.tcpEntryRoutes = Self.tcpEntryRoutes(inStream: top.filter { $0.name == "stream" }.flatMap(\.block))
    var sites: [(rank: Int, routes: [ProxyRoute])] = []
    for server in http where server.name == "server" {
      let listens = server.block.filter { $0.name == "listen" }
      for listen in listens.isEmpty ? [Directive(name: "listen", arguments: ["80"], block: [], origin: "")] : listens {
        let own = buildListenerRoutes(of: server, listen: listen)
        for name in server.block.filter({ $0.name == "server_name" }).flatMap(\.arguments) {
          let host: ProxyRoute.RequestMatcher =
            if name.hasPrefix("~") { .hostRegex(String(name.dropFirst())) } else if name.hasPrefix(".") {
              .any([.host("*" + name), .host(String(name.dropFirst()))])
            } else { .host(name) }
          let rank =
            if name.hasPrefix("~") { 3 } else if name.hasSuffix("*") {
              2
            } else if name.hasPrefix("*") || name.hasPrefix(".") { 1 } else { 0 }
          sites.append((rank, own.map { ProxyRoute($0, onlyIf: host) }))
        }
        sites.append((listen.arguments.contains { $0.hasPrefix("default") } ? 4 : 5, own))
      }
    }
    for rank in 0...5 { for route in sites.filter({ $0.rank == rank }).flatMap(\.routes) { config.addRoute(route) } }
  }

  private static func tcpEntryRoutes(inStream stream: [Directive]) -> [SampleProxyRequest] {
    stream.filter { $0.name == "server" }.flatMap { server -> [SampleProxyRequest] in
      guard let target = server.block.first(where: { $0.name == "proxy_pass" })?.arguments.first else { return [] }
      let group = stream.first { $0.name == "upstream" && $0.arguments == [target] }
      let addresses = group?.block.filter { $0.name == "server" }.compactMap(\.arguments.first) ?? [target]
      let servers = addresses.filter { !$0.contains("$") && !$0.hasPrefix("unix:") }.map {
        UpstreamServerGroup.Server($0)
      }
      return server.block.filter { $0.name == "listen" && !$0.arguments.contains("udp") }.map {
        SampleProxyRequest(port: parseListenPort(of: $0), host: nil, path: "/", servers: servers)
      }
    }
  }

  private mutating func buildListenerRoutes(of server: Directive, listen: Directive) -> [ProxyRoute] {
    let port = Self.parseListenPort(of: listen)
    guard config.assumesValidClients else {
      if listen.arguments.contains("ssl") { return [ProxyRoute(port: port, action: .notModelled("TLS termination"))] }
      return buildServerRoutes(of: server.block, port: port)
    }
    let isTLS =
      listen.arguments.contains("ssl") || listen.arguments.contains("quic")
      || server.block.contains { $0.name == "ssl" && $0.arguments == ["on"] }
    let routes = buildServerRoutes(
      of: NginxConfigSimplifier.rewriteAsProxyPassOrReturn(server.block, isTLS: isTLS), port: port)
    return isTLS
      ? routes.map(\.overTLS) : NginxConfigSimplifier.httpsRedirectRoutes(in: server.block, port: port) + routes
  }

  private static func parseListenPort(of listen: Directive) -> UInt16 {
    UInt16(listen.arguments.first?.split(separator: ":").last ?? "") ?? 80
  }

  /// Returns a `server` block's routes in nginx's matching order: exact locations, then prefixes, longest first.
  /// A regex location takes precedence over a prefix location that lacks `^~`.
  private mutating func buildServerRoutes(of server: [Directive], port: UInt16) -> [ProxyRoute] {
    let outer = [http, server]
    let overriding = config.assumesValidClients ? ["return"] : ["return", "rewrite", "if"]
    if server.contains(where: { overriding.contains($0.name) }) {
      return [buildRoute(nestedBlocks: outer, prefix: nil, port: port)]
    }
    return buildLocationRoutes(in: outer, port: port) + [buildRoute(nestedBlocks: outer, prefix: nil, port: port)]
  }

  /// Returns the routes for the `location` directives of the innermost block. `outer` lists the nested blocks,
  /// outermost first.
  private mutating func buildLocationRoutes(in outer: [[Directive]], port: UInt16) -> [ProxyRoute] {
    let locations = (outer.last ?? []).filter { $0.name == "location" && $0.arguments.last?.hasPrefix("@") == false }
    func locationPath(_ location: Directive) -> String { location.arguments.last ?? "" }
    var exact = [ProxyRoute]()
    var regexes = [ProxyRoute]()
    var prefixes = [(path: String, isFinal: Bool, route: ProxyRoute, nested: [ProxyRoute])]()
    for location in locations {
      let mark = location.arguments.count > 1 ? location.arguments[0] : ""
      let own = buildRoute(
        nestedBlocks: outer + [location.block], prefix: mark.hasPrefix("~") ? nil : locationPath(location), port: port)
      switch mark {
      case "=": exact.append(ProxyRoute(own, onlyIf: .path(locationPath(location))))
      case "~", "~*":
        regexes.append(ProxyRoute(own, onlyIf: .pathRegex((mark == "~*" ? "(?i)" : "") + locationPath(location))))
      default:
        let match = ProxyRoute.RequestMatcher.path(locationPath(location) + "*")
        let nested = config.assumesValidClients ? buildLocationRoutes(in: outer + [location.block], port: port) : []
        prefixes.append(
          (
            locationPath(location), mark == "^~", ProxyRoute(own, onlyIf: match),
            nested.map { ProxyRoute($0, onlyIf: match) }
          ))
      }
      let bare = String(locationPath(location).dropLast())
      if case .forward = own.action, locationPath(location).hasSuffix("/"),
        !locations.contains(where: { locationPath($0) == bare })
      {
        exact.append(
          ProxyRoute(
            port: port, match: .path(bare), action: .redirect(301, to: locationPath(location) + "$is_args$args")))
      }
    }
    let noRegex = ProxyRoute.RequestMatcher.not(.any(regexes.map(\.match)))
    let longestFirst = prefixes.sorted { $0.path.count > $1.path.count }
    let ordered = longestFirst.flatMap { prefix -> [ProxyRoute] in
      if prefix.isFinal { return prefix.nested + [prefix.route] }
      let overriding = regexes.map { ProxyRoute($0, onlyIf: prefix.route.match) }
      return prefix.nested + [ProxyRoute(prefix.route, onlyIf: noRegex)] + overriding
    }
    return exact + ordered + regexes
  }

  /// Builds the route for the innermost of these nested configuration blocks.
  private mutating func buildRoute(nestedBlocks blocks: [[Directive]], prefix: String?, port: UInt16) -> ProxyRoute {
    let levels =
      config.assumesValidClients
      ? NginxConfigSimplifier.followInternalRedirects(from: blocks, locationPrefix: prefix) : blocks
    let own = levels.last ?? []
    func inheritedArguments(ofDirective name: String) -> [[String]] {
      levels.last { $0.contains { $0.name == name } }?.filter { $0.name == name }.map(\.arguments) ?? []
    }
    func inheritedHeaders(ofDirective name: String) -> [HTTPWireMessage.Header] {
      inheritedArguments(ofDirective: name).filter { $0.count > 1 }.map { .init($0[0], $0[1]) }
    }
    var route = ProxyRoute(
      port: port, action: .respond(404), responseHeaders: inheritedHeaders(ofDirective: "add_header"))
    route.signInHost = inheritedArguments(ofDirective: "auth_request").first?.first.flatMap {
      NginxConfigSimplifier.upstreamHost(ofLocation: $0, inNestedBlocks: levels)
    }
    let nested = levels.count > 2 && own.contains { $0.name == "location" } ? "a nested location" : nil
    let tries = own.last { $0.name == "try_files" }?.arguments ?? []
    let unknown =
      Self.unmodelled.first { inheritedArguments(ofDirective: $0).contains { $0 != ["off"] } }
      ?? own.first { $0.name.includes("_lua") }?.name
    let fallback = tries.first { $0.hasPrefix("@") || $0.includes(".php") }.map { "try_files " + $0 }
    if let what = config.assumesValidClients
      ? NginxConfigSimplifier.firstUnsupportedDirective(in: own) : unknown ?? nested ?? fallback
    {
      route.action = .notModelled("\(what) in nginx")
    } else if let arguments = own.first(where: { $0.name == "return" })?.arguments, let first = arguments.first {
      let status = Int(first) ?? 302
      let text = Int(first) == nil ? first : arguments.dropFirst().first
      route.action = (301...308).contains(status) ? .redirect(status, to: text ?? "") : .respond(status, text: text)
    } else if let pass = own.first(where: { $0.name == "proxy_pass" }), var url = pass.arguments.first {
      let followsName = url.contains("$")
      for arguments in levels.joined().filter({ $0.name == "set" && $0.arguments.count == 2 }).map(\.arguments)
        .reversed()
      {
        url = url.replacing(arguments[0], with: arguments[1]).replacing(
          "${\(arguments[0].dropFirst())}", with: arguments[1])
      }
      url = url.replacing("$request_uri", with: "")
      if config.assumesValidClients {
        url = NginxConfigSimplifier.httpProxyPassURL(url, removingPathVariables: followsName)
      }
      guard url.hasPrefix("http://"), !url.contains("$"), !url.includes("unix:") else {
        return ProxyRoute(port: port, action: .notModelled("proxy_pass \(url) in nginx"))
      }
      let authority = url.dropFirst(7).prefix { $0 != "/" }
      let defaultPort: UInt16 = pass.arguments[0].hasPrefix("https://") ? 443 : 80
      let path = String(url.dropFirst(7 + authority.count))
      if followsName, !path.isEmpty {
        return ProxyRoute(port: port, action: .notModelled("proxy_pass with a variable and a path in nginx"))
      }
      if !path.isEmpty {
        route.strippedPrefix = prefix ?? ""
        route.addedPrefix = path
      }
      func parseTimeout(ofDirective name: String) -> Duration {
        inheritedArguments(ofDirective: name).last?.first.flatMap { Duration(parsing: Int($0) == nil ? $0 : $0 + "s") }
          ?? .seconds(60)
      }
      var servers = upstreamServers(
        forAuthority: String(authority), defaultPort: defaultPort, configLocation: pass.origin,
        resolvesPerRequest: followsName)
      let group = http.first { $0.name == "upstream" && $0.arguments == [String(authority)] }
      let resolver =
        group?.block.last { $0.name == "resolver" }?.arguments ?? inheritedArguments(ofDirective: "resolver").last
      for index in servers.indices where servers[index].resolvesPerRequest {
        servers[index].answerLifetime = Self.answerLifetime(ofResolver: resolver ?? [])
      }
      let upstream = UpstreamServerGroup(
        name: String(authority), servers: servers,
        triesNext: inheritedArguments(ofDirective: "proxy_next_upstream") != [["off"]],
        connectTimeout: parseTimeout(ofDirective: "proxy_connect_timeout"),
        answerTimeout: parseTimeout(ofDirective: "proxy_read_timeout"))
      route.action =
        servers.contains(where: \.resolvesPerRequest) && followsName
          && inheritedArguments(ofDirective: "resolver").isEmpty
        ? .respond(502) : config.makeForwardAction(to: upstream)
      route.requestHeaders = [.init("Host", String(authority))] + inheritedHeaders(ofDirective: "proxy_set_header")
    } else {
      let alias = own.last { $0.name == "alias" }?.arguments.first
      let root = alias ?? inheritedArguments(ofDirective: "root").last?.first ?? Self.defaultRoot
      if alias != nil { route.strippedPrefix = prefix ?? "" }
      let index = inheritedArguments(ofDirective: "index").last ?? ["index.html"]
      route.action =
        !config.assumesValidClients && index.contains { $0.hasSuffix(".php") }
        ? .notModelled("PHP behind nginx")
        : .files(root: root.hasSuffix("/") ? String(root.dropLast()) : root, index: index, tries: tries)
    }
    return route
  }

  /// Returns the resolver's `valid=`, or else the TTL of Docker's DNS. Source: nginx `src/core/ngx_resolver.c`.
  private static func answerLifetime(ofResolver arguments: [String]) -> Duration {
    let text = String(arguments.last { $0.hasPrefix("valid=") }?.dropFirst("valid=".count) ?? "")
    guard let valid = Duration(parsing: Int(text) == nil ? text : text + "s"), valid > .zero else {
      return .seconds(600)
    }
    return min(valid, .hours(24))
  }

  private func upstreamServers(
    forAuthority authority: String, defaultPort: UInt16, configLocation origin: String,
    resolvesPerRequest followsName: Bool
  )
    -> [UpstreamServerGroup.Server]
  {
    func makeUpstreamServer(
      _ arguments: [String], displayName name: String, configLocation origin: String, resolvesPerRequest: Bool
    )
      -> UpstreamServerGroup.Server
    {
      var server = UpstreamServerGroup.Server(arguments[0])
      server.resolvesPerRequest = resolvesPerRequest
      server.isBackup = arguments.contains("backup")
      if !resolvesPerRequest {
        server.unknownNameError = "[emerg] 1#1: host not found in upstream \"\(name)\" in \(origin)"
      }
      return server
    }
    guard let group = http.first(where: { $0.name == "upstream" && $0.arguments == [authority] }) else {
      return [
        makeUpstreamServer(
          [authority.contains(":") ? authority : "\(authority):\(defaultPort)"],
          displayName: String(authority.prefix { $0 != ":" }), configLocation: origin,
          resolvesPerRequest: followsName)
      ]
    }
    return group.block.filter { $0.name == "server" && !$0.arguments.isEmpty && !$0.arguments.contains("down") }.map {
      makeUpstreamServer(
        $0.arguments, displayName: $0.arguments[0], configLocation: $0.origin,
        resolvesPerRequest: $0.arguments.contains("resolve"))
    }
  }
}

extension ProxyRoute {
  init(_ route: ProxyRoute, onlyIf condition: RequestMatcher) {
    self = route
    match = .all([condition, route.match])
  }
}
