import NIOHTTP1

/// Keeps web pages out of a lab.
///
/// A browser reaches this machine's loopback ports as any program does, and a page may make it try: to start a container,
/// say. There are two ways, and each shows in a header that a page cannot forge. A page of another site sends a request
/// across: the browser names the site in `Origin`, or says `Sec-Fetch-Site: cross-site` where it sends none, as for a picture
/// or a link. And a page may have its own name lead here (DNS rebinding) and seem to talk to itself: then `Host` has that
/// name. So a name has to be one that no site on the web can have; an address cannot be made to lead elsewhere.
///
/// Programs send what they like and are let in: without a `Host`, by any address, or by the names that Docker's clients make
/// up for connections that need none.
///
/// Source: RFC 6454 (Origin); W3C Fetch Metadata Request Headers; docker/cli `cli/connhelper` (`docker.example.com`, behind
/// `ssh://`), moby/moby `client/client.go` (`api.moby.localhost`).
package struct OriginGuard: Sendable {
  /// The lab's nodes by name: people give these names to the addresses of the listeners.
  package let nodes: Set<String>

  private static let names: Set<String> = [
    "localhost", "swarmlab", "docker", "docker.example.com", "host.docker.internal",
  ]

  /// A guard for a lab with nodes of these names.
  package init(nodes: [String]) { self.nodes = Set(nodes.map { $0.lowercased() }) }

  /// Why a request is refused, in words; nil where it is let in.
  func refusal(of headers: HTTPHeaders) -> String? {
    if let host = headers["Host"].first(where: { !isOurs($0) && !OriginGuard.isAddress($0) }) {
      return
        "the name \(host) does not lead to this lab: a web page may have been given it to get in. Use localhost, or the "
        + "address that `swarmlab ports` shows"
    }
    let origins = headers["Origin"]
    // A page that this very address has served may ask it for more.
    let own = headers["Host"].map { "http://" + $0 }
    if let origin = origins.first(where: { !isOurs($0) && !own.contains($0) }) {
      return
        "pages of \(origin) may not reach this lab: they could start containers. Use a program, or a page of this machine"
    }
    if origins.isEmpty && headers["Sec-Fetch-Site"].contains(where: { $0.lowercased() == "cross-site" }) {
      return "pages of other sites may not reach this lab. To look at this address, type it into the browser yourself"
    }
    return nil
  }

  /// Whether an authority, or an origin with one, is this machine's or the lab's by its name.
  private func isOurs(_ authority: String) -> Bool {
    let name = OriginGuard.name(in: authority)
    return name.hasPrefix("127.") && OriginGuard.isAddress(name) || name == "[::1]" || name.hasSuffix(".localhost")
      || OriginGuard.names.contains(name) || nodes.contains(name)
  }

  /// Whether it is an address instead of a name: browsers take whatever has digits and dots alone for one. Nothing is one, too.
  private static func isAddress(_ authority: String) -> Bool {
    let name = name(in: authority)
    return name.hasPrefix("[") && name.hasSuffix("]") || name.allSatisfy { $0.isASCII && $0.isNumber || $0 == "." }
  }

  /// The name, small, without scheme and port.
  private static func name(in authority: String) -> String {
    var name = authority.lowercased()[...]
    for scheme in ["http://", "https://"] where name.hasPrefix(scheme) { name = name.dropFirst(scheme.count) }
    if let colon = name.lastIndex(of: ":"), name[colon...].dropFirst().allSatisfy({ $0.isASCII && $0.isNumber }) {
      name = name[..<colon]
    }
    return String(name)
  }
}
