import SimBase
import SimSockets

/// Parses `haproxy.cfg` into a `ProxyConfig`.
///
/// Source: HAProxy's `doc/configuration.txt`.
struct HAProxyConfigParser {
  private struct Section {
    let kind: String
    let name: String
    /// The section's lines, preceded by those inherited from `defaults`.
    var lines: [[String]]

    /// Returns the remaining arguments of each line that starts with these keywords.
    func arguments(after keywords: String...) -> [[String]] {
      lines.filter { $0.starts(with: keywords) }.map { Array($0.dropFirst(keywords.count)) }
    }

    func timeout(named kind: String) -> Duration? {
      arguments(after: "timeout", kind).last?.first.flatMap { Duration(parsing: Int($0) == nil ? $0 : $0 + "ms") }
    }
  }

  private var config: ProxyConfig
  private var sections: [Section] = []
  /// Whether the `bind` line whose routes are being built terminates TLS.
  private var isTLS: Bool = false

  static func parseConfig(in context: ProgramEnvironment, assumesValidClients: Bool) -> ProxyConfig {
    let arguments = context.commandLineArguments(ofProgram: "haproxy")
    let path =
      arguments.drop { $0 != "-f" }.dropFirst().first
      ?? "/usr/local/etc/haproxy/haproxy.cfg"
    guard let bytes = context.read(path) ?? context.read("/etc/haproxy/haproxy.cfg") else {
      return ProxyConfig(
        .haproxy, error: "[ALERT]    (1) : Cannot open configuration file/directory \(path) : No such file or directory"
      )
    }
    if let error = HAProxyConfigValidator.firstError(
      in: bytes, path: path, isOnlyFile: arguments.count { $0 == "-f" } < 2)
    {
      return ProxyConfig(.haproxy, error: "[ALERT]    (1) : " + error)
    }
    let text = String(configFile: bytes)
    var reader = HAProxyConfigParser(config: ProxyConfig(.haproxy, assumesValidClients: assumesValidClients))
    let lines = context.substitutingVariables(in: text).split(separator: "\n")
    for tokens in lines.map({ splitConfigLine($0, allowsQuotesInsideWords: true) }) where !tokens.isEmpty {
      if ["global", "defaults", "frontend", "backend", "listen", "resolvers", "userlist", "peers", "cache"].contains(
        tokens[0])
      {
        let defaults = tokens[0] == "defaults" ? [] : reader.sections.last { $0.kind == "defaults" }?.lines ?? []
        reader.sections.append(Section(kind: tokens[0], name: tokens.dropFirst().first ?? "", lines: defaults))
      } else if !reader.sections.isEmpty {
        reader.sections[reader.sections.count - 1].lines.append(tokens)
      }
    }
    reader.config.logsRequests = reader.sections.contains {
      $0.arguments(after: "log").contains { ["stdout", "stderr"].contains($0.first) }
    }
    for section in reader.sections where ["frontend", "listen"].contains(section.kind) {
      reader.addFrontendRoutes(section)
    }
    return reader.config
  }

  private mutating func addFrontendRoutes(_ frontend: Section) {
    for bind in frontend.arguments(after: "bind") {
      guard let port = bind.first?.split(separator: ":").last.flatMap({ UInt16($0) }) else { continue }
      config.addListeningPort(port)
      isTLS = bind.contains("ssl")
      let choices =
        frontend.arguments(after: "use_backend") + (frontend.arguments(after: "default_backend").suffix(1))
        + (frontend.kind == "listen" ? [[frontend.name]] : [])
      let isTCP = frontend.arguments(after: "mode").last != ["http"]
      if isTCP {
        let backends = sections.filter { section in
          ["backend", "listen"].contains(section.kind) && choices.contains { $0.first == section.name }
        }
        let servers = backends.flatMap { parseUpstream($0).servers }
        if !servers.isEmpty {
          config.tcpEntryRoutes.append(SampleProxyRequest(port: port, host: nil, path: "/", servers: servers))
        }
      }
      let refusesTLS = isTLS && !config.assumesValidClients
      if refusesTLS || isTCP {
        config.addRoute(
          ProxyRoute(port: port, action: .notModelled(refusesTLS ? "TLS termination" : "mode tcp in HAProxy")))
        continue
      }
      var routes = directResponseRoutes(of: frontend, port: port)
      for tokens in choices where !tokens.isEmpty {
        guard let match = parseCondition(in: tokens, of: frontend),
          let backend = sections.first(where: { $0.name == tokens[0] && ["backend", "listen"].contains($0.kind) })
        else {
          routes.append(
            ProxyRoute(port: port, action: .notModelled("use_backend \(tokens.joined(separator: " ")) in HAProxy")))
          break
        }
        var route = ProxyRoute(port: port, action: config.makeForwardAction(to: parseUpstream(backend)))
        if !(frontend.arguments(after: "option", "forwardfor") + backend.arguments(after: "option", "forwardfor"))
          .isEmpty
        {
          route.requestHeaders = [.init("X-Forwarded-For", "$proxy_add_x_forwarded_for")]
        }
        let set =
          frontend.arguments(after: "http-request", "set-header")
          + backend.arguments(after: "http-request", "set-header")
        route.requestHeaders += set.filter { $0.count == 2 && !$0[1].contains("%") }.map { .init($0[0], $0[1]) }
        routes += (directResponseRoutes(of: backend, port: port) + [route]).map { ProxyRoute($0, onlyIf: match) }
      }
      for route in routes { config.addRoute(route) }
    }
  }

  /// Returns the routes for requests that HAProxy answers itself instead of forwarding, such as `monitor-uri`.
  private func directResponseRoutes(of section: Section, port: UInt16) -> [ProxyRoute] {
    var routes = section.arguments(after: "monitor-uri").map {
      ProxyRoute(port: port, match: .path($0.first ?? ""), action: .respond(200))
    }
    routes += section.arguments(after: "stats", "uri").map {
      ProxyRoute(
        port: port, match: .path(($0.first ?? "").prefix { $0 != "?" } + "*"),
        action: .notModelled("HAProxy's statistics page"))
    }
    for arguments in section.arguments(after: "http-request")
      + section.arguments(after: "redirect").map({ ["redirect"] + $0 })
    where !arguments.isEmpty {
      if ["set-header", "add-header", "del-header", "capture", "set-var", "set-log-level"].contains(
        where: arguments[0].hasPrefix)
      {
        continue
      }
      func argumentAfter(_ keyword: String) -> String? {
        arguments.firstIndex(of: keyword).flatMap { arguments.dropFirst($0 + 1).first }
      }
      let match = parseCondition(in: arguments, of: section)
      if config.assumesValidClients {
        // A condition that is not modelled tests the client: its address, its credentials or its request rate.
        if match == nil || !["redirect", "deny", "return", "use-service"].contains(arguments[0]) { continue }
        if arguments[0] == "deny", !section.arguments(after: "http-request", "allow").isEmpty { continue }
      }
      let location =
        argumentAfter("scheme").map { $0 + "://$http_host$request_uri" } ?? argumentAfter("location")
        ?? argumentAfter("prefix").map { $0 + "$request_uri" }
      var action = ProxyRoute.Action.notModelled("http-request \(arguments[0]) in HAProxy")
      if match != nil, arguments[0] == "redirect", let location {
        action = .redirect(argumentAfter("code").flatMap { Int($0) } ?? 302, to: location)
      }
      if match != nil, arguments[0] == "deny" {
        action = .respond(argumentAfter("deny_status").flatMap { Int($0) } ?? 403)
      }
      if match != nil, arguments[0] == "return" {
        action = .respond(argumentAfter("status").flatMap { Int($0) } ?? 200, text: argumentAfter("string") ?? "")
      }
      routes.append(ProxyRoute(port: port, match: match ?? .all([]), action: action))
    }
    return routes
  }

  private func parseUpstream(_ backend: Section) -> UpstreamServerGroup {
    let common = backend.arguments(after: "default-server").flatMap { $0 }
    let lines =
      backend.arguments(after: "server").map { ($0, false) }
      + backend.arguments(after: "server-template").map { (Array($0.dropFirst()), true) }
    let servers = lines.filter { $0.0.count > 1 && !$0.0.contains("disabled") }.map { tokens, isTemplate in
      var server = UpstreamServerGroup.Server(tokens[1])
      let options = tokens + common
      server.resolvesPerRequest = options.contains("resolvers")
      server.isBackup = options.contains("backup")
      server.usesAllAddresses = isTemplate
      if !options.contains(where: { $0.hasSuffix("none") }) {
        server.unknownNameError =
          "[ALERT]    (1) : 'server \(backend.name)/\(tokens[0])' : could not resolve address '\(server.host)'."
      }
      return server
    }
    let avoidsDead =
      (lines.flatMap(\.0) + common).contains("check") || !backend.arguments(after: "option", "redispatch").isEmpty
    return UpstreamServerGroup(
      name: backend.name, servers: servers, triesNext: avoidsDead,
      connectTimeout: backend.timeout(named: "connect") ?? .seconds(127),
      answerTimeout: backend.timeout(named: "server"))
  }

  /// Parses the `if` or `unless` condition of a line. Returns nil if it uses a test that is not modelled.
  private func parseCondition(in arguments: [String], of section: Section) -> ProxyRoute.RequestMatcher? {
    guard let start = arguments.firstIndex(where: { $0 == "if" || $0 == "unless" }) else { return .all([]) }
    var rest = arguments[(start + 1)...]
    var alternatives = [[ProxyRoute.RequestMatcher]()]
    var isNegated = false
    while let word = rest.popFirst() {
      if word == "or" || word == "||" { alternatives.append([]) }
      if word.hasPrefix("!") { isNegated = true }
      if ["or", "||", "!"].contains(word) { continue }
      let name = String(word.drop { $0 == "!" })
      let tests = name == "{" ? [Array(rest.prefix { $0 != "}" })] : section.arguments(after: "acl", name)
      if name == "{" { rest = rest.dropFirst(tests[0].count + 1) }
      let known = tests.compactMap { parseACLForAuthorizedClient($0) ?? Self.parseACLTest($0) }
      if tests.isEmpty || known.count < tests.count { return nil }
      alternatives[alternatives.count - 1].append(exchange(&isNegated, with: false) ? .not(.any(known)) : .any(known))
    }
    let match = ProxyRoute.RequestMatcher.any(alternatives.map { .all($0) })
    return arguments[start] == "if" ? match : .not(match)
  }

  /// Parses an ACL test, such as `ssl_fc`, whose result is known only if the client is assumed to be authorized and to
  /// send ordinary requests. Returns nil if the configuration does not assume that.
  private func parseACLForAuthorizedClient(_ arguments: [String]) -> ProxyRoute.RequestMatcher? {
    guard config.assumesValidClients else { return nil }
    return switch arguments.first?.lowercased().replacing("req.", with: "") {
    case "ssl_fc": isTLS ? .all([]) : .any([])
    case "ssl_fc_sni": .any(isTLS ? arguments.dropFirst().filter { $0 != "-i" }.map { .host($0) } : [])
    case "hdr(upgrade)", "hdr(connection)": .any([])
    default: nil
    }
  }

  private static func parseACLTest(_ arguments: [String]) -> ProxyRoute.RequestMatcher? {
    let values = arguments.dropFirst().filter { $0 != "-i" }
    if values.contains(where: { $0.hasPrefix("-") }) { return nil }
    return switch arguments.first?.lowercased().replacing("req.", with: "") {
    case "hdr(host)": .any(values.map { .hostHeader($0) })
    case "hdr_beg(host)": .any(values.map { .hostHeader($0 + "*") })
    case "hdr_end(host)": .any(values.map { .hostHeader("*" + $0) })
    case "hdr_dom(host)": .any(values.flatMap { [.host($0), .host("*." + $0), .host($0 + ".*")] })
    case "path": .any(values.map { .path($0) })
    case "path_beg", "url_beg": .any(values.map { .path($0 + "*") })
    case "path_end": .any(values.map { .path("*" + $0) })
    case "method": .any(values.map { .method($0) })
    case "ssl_fc": .any([])
    default: nil
    }
  }
}
