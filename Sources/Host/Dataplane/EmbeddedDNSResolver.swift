import Engine
import SimBase
import SimSockets

/// One of the networks on which a container's DNS resolver looks up names.
public struct DNSSearchNetwork: Sendable {
  /// The network's name, which can be used as a domain suffix, as in `web.frontend`.
  public var name: String
  /// This node's view of the network: the endpoints that it has learned about.
  public var view: NodeViewOfSwarmNetwork

  public init(name: String, view: NodeViewOfSwarmNetwork) {
    self.name = name
    self.view = view
  }
}

/// Docker's embedded DNS server at 127.0.0.11. It answers from the node's view of the container's networks, and leaves
/// unknown names to upstream servers.
///
/// Source: moby/moby `daemon/libnetwork/resolver.go`, `daemon/libnetwork/sandbox.go` (`ResolveName`); measured on a
/// real 28.5.2 engine.
public enum EmbeddedDNSResolver {
  /// Answers a DNS query. Returns nil if the query must be forwarded upstream.
  ///
  /// - Parameter networks: the container's networks, in the order in which they are searched.
  public static func answer(
    _ question: DNSLookup, on networks: [DNSSearchNetwork], rng: inout SeededRNG
  ) -> DNSLookupResult? {
    switch question.kind {
    case .host, .a:
      guard var addresses = resolveName(question.name, on: networks) else { return nil }
      rng.shuffle(&addresses)
      return .addresses(addresses)
    // A known name has no AAAA record, and the query is not forwarded.
    case .aaaa: return resolveName(question.name, on: networks) == nil ? nil : .noRecords
    case .other(let type):
      return type.uppercased() == "MX" && resolveName(question.name, on: networks) != nil ? .noRecords : nil
    case .pointer:
      guard let address = IPv4Address(question.name) else { return nil }
      for network in networks {
        if let name = network.view.reverseDNSName(of: address) { return .names(["\(name).\(network.name)"]) }
      }
      return nil
    }
  }

  /// Resolves a name by first looking it up unchanged on every network. If that fails and the name has the form
  /// `NAME.NETWORK`, looks up `NAME` on the network `NETWORK`.
  private static func resolveName(_ name: String, on networks: [DNSSearchNetwork]) -> [IPv4Address]? {
    let name = name.hasSuffix(".") ? String(name.dropLast()) : name
    for network in networks {
      if let found = network.view.addresses(of: name) { return found }
    }
    for network in networks where name.lowercased().hasSuffix("." + network.name.lowercased()) {
      if let found = network.view.addresses(of: String(name.dropLast(network.name.count + 1))) { return found }
    }
    return nil
  }
}
