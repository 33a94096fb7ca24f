import DockerCLI
import EngineTypes
import SimBase

/// A proxy, as `HTTP_PROXY` or `HTTPS_PROXY` names it.
///
/// Source: Go `golang.org/x/net/http/httpproxy`, `net/http/transport.go` (`dialConn`).
package struct HTTPProxy: Sendable {
  enum Kind: Sendable {
    case http, https, socks
  }

  struct Login: Sendable {
    let user: String
    let password: String
  }

  private static let schemes: [String: (kind: Kind, port: UInt16)] = [
    "http": (.http, 80), "https": (.https, 443), "socks5": (.socks, 1_080), "socks5h": (.socks, 1_080),
  ]

  let kind: Kind
  let host: String
  let port: UInt16
  private let login: Login?

  /// Parses `[SCHEME://][USER:PASSWORD@]HOST[:PORT]`; nil for any other text, and for an unknown scheme.
  init?(url: String) {
    let parts = url.trimmed().split(separator: "://", maxSplits: 1)
    guard let rest = parts.last, let scheme = Self.schemes[parts.count == 2 ? parts[0].lowercased() : "http"] else {
      return nil
    }
    let at = rest.lastIndex(of: "@")
    let location = at.map { rest[$0...].dropFirst() } ?? rest
    guard let place = EngineAddress.hostAndPort(in: location.prefix { $0 != "/" }) else { return nil }
    kind = scheme.kind
    host = place.host
    port = place.port ?? scheme.port
    login = at.map { at in
      let user = rest[..<at].prefix { $0 != ":" }
      let password = rest[user.endIndex..<at].dropFirst()
      return Login(user: PercentEncoding.decodeText(user), password: PercentEncoding.decodeText(password))
    }
  }

  /// The URL with its defaults and its login. As in Go, a SOCKS proxy resolves the names, which curl calls `socks5h`.
  package var url: String {
    let scheme: String =
      switch kind {
      case .http: "http"
      case .https: "https"
      case .socks: "socks5h"
      }
    let user: String = login.map { "\(PercentEncoding.encode($0.user)):\(PercentEncoding.encode($0.password))@" } ?? ""
    return "\(scheme)://\(user)\(EngineAddress.tcp(host: host, port: port).hostHeader)"
  }

  /// The `Proxy-Authorization` header, if the proxy's URL has a login.
  var loginHeaders: [HTTPHeader] {
    guard let login else { return [] }
    return [HTTPHeader("Proxy-Authorization", "Basic " + Base64.encode("\(login.user):\(login.password)".utf8))]
  }

  /// Returns whether the proxy only relays bytes. Otherwise it reads each request, and passes it on.
  func isTunnel(forTLS usesTLS: Bool) -> Bool { usesTLS || kind == .socks }

  /// Returns the handshake that asks for a tunnel to an engine's TCP port.
  func makeHandshake(host: String, port: UInt16) -> any ProxyHandshake {
    if kind == .socks { return SOCKSHandshake(host: host, port: port, login: login) }
    return HTTPConnectHandshake(
      target: EngineAddress.tcp(host: host, port: port).hostHeader, loginHeaders: loginHeaders)
  }

  /// Returns whether a host is reached directly, because it is this machine or `NO_PROXY` lists it.
  static func isBypassed(forHost host: String, port: UInt16, exceptions: String) -> Bool {
    let name = host.lowercased()
    if name == "localhost" || IPNetwork.loopback.contains(where: { $0.contains(address: name) }) { return true }
    return exceptions.lowercased().split(separator: ",").contains {
      matches(String($0).trimmed(), host: name, port: port)
    }
  }

  private static func matches(_ entry: String, host: String, port: UInt16) -> Bool {
    if entry == "*" { return true }
    if let network = IPNetwork(cidr: entry) { return network.contains(address: host) }
    let address = IPNetwork.bytes(ofAddress: host)
    if let listed = IPNetwork.bytes(ofAddress: entry) { return listed == address }
    guard let place = EngineAddress.hostAndPort(in: entry[...]), place.port ?? port == port else { return false }
    if let address { return IPNetwork.bytes(ofAddress: place.host) == address }
    let domain: String = place.host.hasPrefix("*.") ? String(place.host.dropFirst()) : place.host
    return domain.hasPrefix(".") ? host.hasSuffix(domain) : host == domain || host.hasSuffix("." + domain)
  }
}
