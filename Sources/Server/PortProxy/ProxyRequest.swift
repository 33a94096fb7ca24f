import NIOHTTP1

/// The parsed head of the first request on a proxy connection, with its destination.
///
/// Source: RFC 9112, 3.2 (forms of a request's target); RFC 9110, 9.3.6 (CONNECT).
struct ProxyRequest: Equatable {
  /// The target host, in lowercase and without the port.
  var host: String
  var port: UInt16
  /// Whether this is a CONNECT request, which asks for a raw tunnel.
  var isConnect: Bool
  /// The request head to send to the target, rewritten in origin form.
  var forwardedHead: [UInt8] = []

  /// The HTTP status and message with which the proxy rejects a request.
  struct RefusalError: Error, Equatable {
    var status: Int
    var message: String
  }

  init(_ head: HTTPRequestHead) throws(RefusalError) {
    isConnect = head.method == .CONNECT
    guard isConnect || head.uri.lowercased().hasPrefix("http://") else {
      throw RefusalError(
        status: 400,
        message:
          "this is the lab's proxy: give its address to a program as http_proxy, as `swarmlab env NODE --proxy` does")
    }
    let target = head.uri.dropFirst(isConnect ? 0 : 7)
    let authority = target.prefix { $0 != "/" && $0 != "?" }
    guard let destination = Self.parseAuthority(authority, defaultPort: isConnect ? 443 : 80) else {
      throw Self.invalidAuthorityError(authority)
    }
    (host, port) = destination
    if isConnect { return }
    // Strip the proxy headers and close the connection after one response, since the client's next request may be for
    // another host. An upgraded connection stays open.
    var headers = head.headers
    let isUpgrade = headers.contains(name: "Upgrade")
    for name in ["Proxy-Connection", "Proxy-Authorization"] + (isUpgrade ? [] : ["Keep-Alive"]) {
      headers.remove(name: name)
    }
    if !isUpgrade { headers.replaceOrAdd(name: "Connection", value: "close") }
    let path = target.dropFirst(authority.count)
    let start = "\(head.method.rawValue) \(path.hasPrefix("/") ? "" : "/")\(path) \(head.version)"
    forwardedHead = Array(
      ([start] + headers.map { "\($0.name): \($0.value)" } + ["", ""]).joined(separator: "\r\n").utf8)
  }

  private static func invalidAuthorityError(_ text: Substring) -> RefusalError {
    RefusalError(status: 400, message: "'\(text)' names no host and port")
  }

  private static func parseAuthority(_ authority: Substring, defaultPort: UInt16) -> (host: String, port: UInt16)? {
    let authority = authority.split(separator: "@", omittingEmptySubsequences: false).last ?? authority
    let parts = authority.split(separator: ":", omittingEmptySubsequences: false)
    guard let host = parts.first, !host.isEmpty, parts.count <= 2 else { return nil }
    if parts.count == 1 { return (host.lowercased(), defaultPort) }
    guard let port = UInt16(parts[1]), port > 0 else { return nil }
    return (host.lowercased(), port)
  }
}
