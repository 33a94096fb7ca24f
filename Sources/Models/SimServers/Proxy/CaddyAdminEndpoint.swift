import SimBase
import SimSockets

/// The port of Caddy's admin API, which health checks commonly ask. A stand-in answers there.
///
/// Source: caddyserver.com/docs/api, and the global option `admin`.
public struct CaddyAdminEndpoint: Hashable, Sendable {
  public let port: UInt16
  private let isLoopbackOnly: Bool

  /// Reads the address of the option `admin` or the variable `CADDY_ADMIN`. Returns nil for `off` and for a unix socket.
  init?(address: String?) {
    let parts: [Substring] = (address ?? "localhost:2019").split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count > 1, let port = parts.last.flatMap({ UInt16($0) }) else { return nil }
    self.port = port
    isLoopbackOnly = ["localhost", "127.0.0.1"].contains(parts[0].trimmingPrefix("tcp/"))
  }

  public var server: SimulatedServerDefinition {
    var site: WebServerDefinition = WebServerDefinition(routes: [HTTPServerRoute(nil, "/*", .standIn)])
    site.isLoopbackOnly = isLoopbackOnly
    return .site(site)
  }
}
