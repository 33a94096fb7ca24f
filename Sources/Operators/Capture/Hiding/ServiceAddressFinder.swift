import DockerCLI
import EngineTypes
import ServiceReading
import SimBase

/// Finds the addresses of a swarm's own services in a text. The result is built only of well-known schemes and paths,
/// the services' names, and ports, so a URL that is parsed wrongly still gives nothing else away.
struct ServiceAddressFinder {
  private var hostNames: Set<String> = ["localhost", "127.0.0.1", "0.0.0.0"]

  private static let schemes: Set<String> = [
    "http", "https", "tcp", "udp", "grpc", "ws", "wss", "postgres", "postgresql", "mysql", "mariadb", "mongodb",
    "redis",
    "rediss", "amqp", "amqps", "nats", "mqtt", "smtp", "ldap", "gcomm",
  ]
  private static let paths: Set<Substring> = ["/", "/health", "/healthz", "/healthcheck", "/ping", "/ready", "/status"]

  init(serviceSpecs specs: [JSON]) {
    for spec in specs {
      let template = spec["TaskTemplate"]
      let aliases = CapturedSwarm.networkAttachments(of: spec).flatMap { $0["Aliases"].stringElements }
      for name in aliases + [spec["Name"], template["ContainerSpec"]["Hostname"]].compactMap(\.string) {
        hostNames.formUnion([name.lowercased(), "tasks." + name.lowercased()])
      }
    }
  }

  /// Returns the addresses in URLs, connection strings and `HOST:PORT`s. With `acceptsBareNames`, each element of a
  /// plain list counts too. Of a URL that leads outside the swarm, only the scheme is returned.
  func addresses(in text: String, acceptsBareNames: Bool) -> [String] {
    guard text.includes("://") else { return addresses(inList: text, acceptsBareNames: acceptsBareNames) }
    let otherWords = text.split(whereSeparator: \.isWhitespace).filter { !$0.includes("://") }
    return addresses(inURLs: text) + addresses(inList: otherWords.joined(separator: " "), acceptsBareNames: false)
  }

  private func addresses(inURLs text: String) -> [String] {
    let pieces = text.split(separator: "://", omittingEmptySubsequences: false)
    return zip(pieces, pieces.dropFirst()).flatMap { before, after -> [String] in
      let written = String(before.reversed().prefix(while: \.isLetter).reversed())
      let scheme = Self.schemes.contains(written) ? written : "tcp"
      let location = Self.droppingLogin(after)
      let authority = location.prefix { !"/?#;\"'".contains($0) && !$0.isWhitespace }
      let path = location.dropFirst(authority.count)
      // In a list of URLs, the next scheme follows a comma, and may be a service's name too.
      let endsInScheme = path.isEmpty && after.endIndex != text.endIndex
      let hosts = authority.split(separator: ",").dropLast(endsInScheme ? 1 : 0).filter(isServiceAddress)
      return ["\(scheme)://\(hosts.joined(separator: ","))\(!hosts.isEmpty && Self.paths.contains(path) ? path : "")"]
    }
  }

  private func addresses(inList text: String, acceptsBareNames: Bool) -> [String] {
    let isPlainList = acceptsBareNames && !text.contains("=")
    let items = text.replacing(" = ", with: "=").split { ",;".contains($0) || $0.isWhitespace }
    return items.flatMap { item -> [String] in
      guard !item.includes("@tcp("), let (key, value) = String(item).splitOnce("=") else {
        let parts = Self.droppingLogin(item).split { "()[]\"'".contains($0) }.map { $0.prefix { $0 != "/" } }
        return parts.filter { isServiceAddress($0) && (isPlainList || $0.contains(":")) }.map(String.init)
      }
      let name = SettingName(key)
      guard !name.suggestsCredential, isServiceAddress(value[...]) else { return [] }
      if value.contains(":") { return [value] }
      return name.suggestsHost || name.words == ["source"] ? ["host=" + value] : []
    }
  }

  /// Drops everything up to the last `@`, because people leave slashes and `@` in passwords unescaped.
  private static func droppingLogin(_ text: Substring) -> Substring {
    text.lastIndex(of: "@").map { text[$0...].dropFirst() } ?? text
  }

  private func isServiceAddress(_ text: Substring) -> Bool {
    let host = text.prefix { $0 != ":" }
    return hostNames.contains(host.lowercased()) && (host == text || UInt16(text.dropFirst(host.count + 1)) != nil)
  }
}
