import NIOHTTP1

/// Rejects requests that web pages send to a lab's loopback ports.
///
/// Without this filter, a web page could make the user's browser start a container. Two attacks are detected, each by a
/// header that a page cannot forge.
///
/// A cross-site request names the page's site in `Origin`. Images and links send no `Origin`, but send `Sec-Fetch-Site:
/// cross-site`.
///
/// A DNS rebinding request has the page's own name in `Host`. The filter therefore accepts a `Host` only if it is an IP
/// address or a name that no website can have, such as the placeholder names that Docker's clients use. A request
/// without `Host` is accepted too.
///
/// Source: RFC 6454 (Origin); W3C Fetch Metadata Request Headers; docker/cli `cli/connhelper` (`docker.example.com`,
/// behind `ssh://`), moby/moby `client/client.go` (`api.moby.localhost`).
package struct CrossSiteRequestFilter: Sendable {
  /// The names of the lab's nodes. They are accepted as host names, because users may map them to the listeners'
  /// addresses.
  package let nodes: Set<String>

  private static let names: Set<String> = [
    "localhost", "swarmlab", "docker", "docker.example.com", "host.docker.internal",
  ]

  package init(nodes: [String]) { self.nodes = Set(nodes.map { $0.lowercased() }) }

  /// Returns the reason for rejecting a request; nil if it is allowed.
  func rejectionReason(for headers: HTTPHeaders) -> String? {
    if let host = headers["Host"].first(where: {
      !isLocalName($0) && !CrossSiteRequestFilter.isIPAddressOrEmpty(authority: $0)
    }) {
      return
        "the name \(host) does not lead to this lab: a web page may have been given it to get in. Use localhost, or the "
        + "address that `swarmlab ports` shows"
    }
    let origins = headers["Origin"]
    // Allow same-origin requests.
    let own = headers["Host"].map { "http://" + $0 }
    if let origin = origins.first(where: { !isLocalName($0) && !own.contains($0) }) {
      return
        "pages of \(origin) may not reach this lab: they could start containers. Use a program, or a page of this machine"
    }
    if origins.isEmpty && headers["Sec-Fetch-Site"].contains(where: { $0.lowercased() == "cross-site" }) {
      return "pages of other sites may not reach this lab. To look at this address, type it into the browser yourself"
    }
    return nil
  }

  /// Returns whether a host or origin names this machine or one of the lab's nodes.
  private func isLocalName(_ authority: String) -> Bool {
    let name = CrossSiteRequestFilter.hostname(in: authority)
    return name.hasPrefix("127.") && CrossSiteRequestFilter.isIPAddressOrEmpty(authority: name) || name == "[::1]"
      || name.hasSuffix(".localhost")
      || CrossSiteRequestFilter.names.contains(name) || nodes.contains(name)
  }

  /// Returns whether the host is an IP address or empty. Browsers treat any string of digits and dots as an address.
  private static func isIPAddressOrEmpty(authority: String) -> Bool {
    let name = hostname(in: authority)
    return name.hasPrefix("[") && name.hasSuffix("]") || name.allSatisfy { $0.isASCII && $0.isNumber || $0 == "." }
  }

  /// Returns the lower-case host name, without scheme and port.
  private static func hostname(in authority: String) -> String {
    var name = authority.lowercased()[...]
    for scheme in ["http://", "https://"] where name.hasPrefix(scheme) { name = name.dropFirst(scheme.count) }
    if let colon = name.lastIndex(of: ":"), name[colon...].dropFirst().allSatisfy({ $0.isASCII && $0.isNumber }) {
      name = name[..<colon]
    }
    return String(name)
  }
}
