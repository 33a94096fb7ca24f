import Engine
import SimBase
import SimSockets

/// A network as the resolver of one container sees it.
public struct NamedNetwork: Sendable {
  /// The network's name, which may follow a name after a dot.
  public var name: String
  /// Who is on it.
  public var view: NetworkView

  /// A network.
  public init(name: String, view: NetworkView) {
    self.name = name
    self.view = view
  }
}

/// The resolver at 127.0.0.11: answers from its node's picture of the container's networks; what nobody there has is asked
/// of others.
///
/// Source: moby/moby `daemon/libnetwork/resolver.go`, `daemon/libnetwork/sandbox.go` (`ResolveName`); measured on a real
/// 28.5.2 engine.
public enum Resolver {
  /// The answer to a question; nil where others are to be asked.
  ///
  /// - Parameter networks: the container's networks, in the order in which they are searched.
  public static func answer(
    _ question: NameQuestion, on networks: [NamedNetwork], dice: inout Dice
  ) -> NameAnswer? {
    switch question.kind {
    case .host, .a:
      guard var addresses = addresses(of: question.name, on: networks) else { return nil }
      dice.shuffle(&addresses)
      return .addresses(addresses)
    // A known name has no IPv6 address, and nobody else is asked for one.
    case .aaaa: return addresses(of: question.name, on: networks) == nil ? nil : .nothing
    case .other(let type):
      return type.uppercased() == "MX" && addresses(of: question.name, on: networks) != nil ? .nothing : nil
    case .pointer:
      guard let address = IPv4Address(question.name) else { return nil }
      for network in networks {
        if let name = network.view.name(of: address) { return .names(["\(name).\(network.name)"]) }
      }
      return nil
    }
  }

  /// The whole name is looked for on every network first, then its beginning on the network that its end names.
  private static func addresses(of name: String, on networks: [NamedNetwork]) -> [IPv4Address]? {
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
