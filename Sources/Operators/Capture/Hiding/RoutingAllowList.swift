import ServiceReading
import SimBase

/// The labels, flags and variables from which reverse proxies take their routes.
enum RoutingAllowList {
  /// The first components of Traefik's flags.
  private static let traefikSections: Set<Substring> = [
    "--entrypoints", "--providers", "--certificatesresolvers", "--ping", "--configfile",
  ]
  /// The last components of those settings of Traefik that decide where a request goes.
  private static let traefikOptions: Set<Substring> = [
    "enable", "network", "lbswarm", "entrypoint", "entrypoints", "service", "middlewares", "priority", "tls",
    "certresolver", "port", "scheme", "prefix", "prefixes", "permanent", "to", "exposedbydefault", "swarmmode",
    "filename", "directory", "configfile", "constraints", "constraint-label", "tags", "refreshseconds",
    "swarmmoderefreshseconds", "providersthrottleduration", "interval", "timeout", "path", "attempts", "weight",
    "passhostheader", "compress", "storage",
  ]
  /// Sections in which users choose the last component, such as the name of a header.
  private static let freeFormSections: Set<Substring> = [
    "headers", "customrequestheaders", "customresponseheaders", "plugin",
  ]
  /// The usual redirection to HTTPS, and the usual socket.
  private static let traefikValues: Set<String> = [
    "^http://(.*)", "^http://(.*)$", "^http://(.+)", "https://$1", "https://${1}", "unix:///var/run/docker.sock",
    "true",
    "false",
  ]
  /// The matchers of a rule whose arguments are kept. `Header` and `Query` are often given a token.
  private static let matchers: Set<String> = [
    "host", "hostregexp", "hostsni", "path", "pathprefix", "pathprefixstrip", "pathregexp", "method",
  ]
  /// The settings of nginx-proxy, caddy-docker-proxy and Docker Flow Proxy, as words.
  private static let otherProxySettings: [[Substring]] = [
    ["virtual", "host"], ["virtual", "path"], ["caddy"], ["caddy", "address"], ["com", "df", "servicedomain"],
    ["com", "df", "servicepath"],
  ]

  static func isTraefikFlag(_ flag: String) -> Bool { traefikSections.contains(flag.lowercased().prefix { $0 != "." }) }

  /// Returns what to keep of a setting; nil if it is not about routes.
  static func keptPart(ofSetting key: String, value: String) -> String? {
    let mayHaveLoginOrQuery = value.contains("?") || value.contains("@") && value.contains(":")
    if otherProxySettings.contains(SettingName(key).words) { return mayHaveLoginOrQuery ? nil : value }
    let path = key.lowercased().split(separator: key.hasPrefix("TRAEFIK_") ? "_" as Character : ".")
    guard path.first == "traefik" || isTraefikFlag(key), let option = path.last else { return nil }
    if traefikValues.contains(value) { return value }
    // The fourth component is the name of a router, service or middleware.
    if path.indices.contains(where: { $0 != 3 && freeFormSections.contains(path[$0]) }) { return "" }
    if option == "rule" { return path.contains("frontend") ? keptPart(ofVersion1Rule: value) : keptPart(ofRule: value) }
    let isListener = option == "address" && path.prefix(2).contains { $0.hasSuffix("entrypoints") }
    let isRouting = isListener || traefikOptions.contains(option.trimmingPrefix("--"))
    return isRouting && !mayHaveLoginOrQuery ? value : nil
  }

  /// Keeps a rule such as ``Host(`a`) && Header(`X-Key`, `b`)``, without the arguments of matchers that are not listed.
  private static func keptPart(ofRule rule: String) -> String {
    var kept = ""
    var rest = rule[...]
    var isAllowed = false
    while let first = rest.first {
      var token = rest.prefix(1)
      if first == "`" || first == "\"" {
        token = rest.prefix(rest.dropFirst().prefix { $0 != first }.count + 2)
      } else if first.isLetter {
        token = rest.prefix(while: \.isLetter)
        isAllowed = matchers.contains(token.lowercased())
      }
      if isAllowed || " !&|()".contains(first) { kept += token }
      rest = rest.dropFirst(token.count)
    }
    return kept
  }

  /// Keeps the listed matchers of a rule such as `Host:a;PathPrefix:/b`.
  private static func keptPart(ofVersion1Rule rule: String) -> String {
    let parts = rule.split(separator: ";")
    return parts.filter { matchers.contains($0.prefix { $0 != ":" }.trimmed().lowercased()) }.joined(separator: ";")
  }
}
