import DockerCLI
import EngineTypes
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// An HTTP proxy, as `HTTP_PROXY` or `HTTPS_PROXY` names it.
///
/// Source: Go `golang.org/x/net/http/httpproxy`.
struct HTTPProxy: Sendable {
  let host: String
  let port: UInt16
  /// The `Proxy-Authorization` header, if the proxy's URL has a login.
  let loginHeaders: [HTTPHeader]

  /// Parses `[http://][USER:PASSWORD@]HOST[:PORT]`; nil for any other text.
  init?(url: String) {
    let rest = url.trimmed().replacing(/^(?i)http:\/\//, with: "")
    if rest.includes("://") { return nil }
    let at = rest.lastIndex(of: "@")
    let location = at.map { rest[$0...].dropFirst() } ?? rest[...]
    guard let place = EngineAddress.hostAndPort(in: location.prefix { $0 != "/" }) else { return nil }
    host = place.host
    port = place.port ?? 80
    let login = at.map { PercentEncoding.decodeText(rest[..<$0]) }.map { $0.contains(":") ? $0 : $0 + ":" }
    loginHeaders = login.map { [HTTPHeader("Proxy-Authorization", "Basic " + Base64.encode($0.utf8))] } ?? []
  }

  /// Returns whether a host is reached directly, because it is this machine or `NO_PROXY` lists it.
  static func isBypassed(forHost host: String, port: UInt16, exceptions: String) -> Bool {
    let name = host.lowercased()
    let entries = ["127.0.0.0/8", "::1"] + exceptions.lowercased().split(separator: ",").map { String($0).trimmed() }
    return name == "localhost" || entries.contains { matches($0, host: name, port: port) }
  }

  private static func matches(_ entry: String, host: String, port: UInt16) -> Bool {
    if entry == "*" { return true }
    let address = bits(ofAddress: host)
    if let (start, length) = entry.splitOnce("/") {
      guard let address, let network = bits(ofAddress: start), let count = Int(length),
        network.count == address.count, (0...address.count).contains(count)
      else { return false }
      return network.prefix(count) == address.prefix(count)
    }
    if let listed = bits(ofAddress: entry) { return listed == address }
    guard let place = EngineAddress.hostAndPort(in: entry[...]), place.port ?? port == port else { return false }
    if let listed = bits(ofAddress: place.host) { return listed == address }
    let domain = String(place.host.trimmingPrefix("*"))
    return domain.hasPrefix(".") ? host.hasSuffix(domain) : host == domain || host.hasSuffix("." + domain)
  }

  private static func bits(ofAddress text: String) -> [Bool]? {
    let isVersion6 = text.contains(":")
    var bytes = [UInt8](repeating: 0, count: isVersion6 ? 16 : 4)
    guard inet_pton(isVersion6 ? AF_INET6 : AF_INET, text, &bytes) == 1 else { return nil }
    return bytes.flatMap { (byte: UInt8) in (0..<8).map { (index: UInt8) in byte & (0x80 >> index) != 0 } }
  }
}
