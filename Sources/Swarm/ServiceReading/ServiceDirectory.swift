import SimBase
import SwarmModel

/// Tells to which of some services a host name leads.
package struct ServiceDirectory: Sendable {
  package enum Destination {
    /// The name is the caller's own, or one of its `extra_hosts`.
    case local
    /// `others` have that name on the caller's networks too.
    case reachable(ServiceSpec, others: [ServiceSpec])
    /// The name is that of a service, but does not resolve on the caller's networks.
    case unreachable(ServiceSpec)
    case unknown
  }

  private var servicesByHostName: [String: [ServiceSpec]] = [:]
  private let hostNetworks: [String]

  /// `hostNetworks` are the names or IDs by which the specs join their node's own network, which resolves no service.
  package init(_ services: [ServiceSpec], hostNetworks: [String] = ["host"]) {
    self.hostNetworks = hostNetworks
    for service in services {
      for name in Set(service.hostNames).sorted() { servicesByHostName[name, default: []].append(service) }
    }
  }

  /// Returns whether a service has a name in lower case, on whichever network.
  package func hasService(at host: String) -> Bool { servicesByHostName[host] != nil }

  /// Resolves a name in lower case. A service of the caller's own stack comes first.
  package func destination(of host: String, from caller: ServiceSpec) -> Destination {
    if caller.hasExtraHost(host) || caller.hostNames.contains(host) { return .local }
    let networks = caller.joinedNetworks.map(\.target).filter { !hostNetworks.contains($0) }
    let named = servicesByHostName[host] ?? []
    let near = named.filter { service in service.joinedNetworks.contains { networks.contains($0.target) } }
    if let callee = near.first(where: { $0.stackName == caller.stackName }) ?? near.first {
      return .reachable(callee, others: near.filter { $0.name != callee.name })
    }
    // Another stack may have a service with the same short name, which is not the one that is meant.
    if let meant = named.first(where: { $0.stackName == caller.stackName || $0.name == host }) {
      return .unreachable(meant)
    }
    // Without a network, a service has no alias. So its name in the stack counts too.
    guard let stack = caller.stackName, let meant = servicesByHostName["\(stack.lowercased())_\(host)"]?.first else {
      return .unknown
    }
    return meant.name == caller.name ? .local : .unreachable(meant)
  }

  /// Returns the service that answers to a name, which may be another stack's although the caller's own has that name.
  ///
  /// Docker asks the caller's networks in the order of their names, so the specs must have names in place of IDs. That it
  /// asks internal networks last is left out, because no service's spec shows which those are.
  package func answeringService(at host: String, from caller: ServiceSpec) -> ServiceSpec? {
    guard case .reachable(let meant, let others) = destination(of: host, from: caller) else { return nil }
    let networks = caller.joinedNetworks.map(\.target).filter { !hostNetworks.contains($0) }.sorted()
    let answers = networks.compactMap { network in
      ([meant] + others).first { $0.joinedNetworks.contains { $0.target == network } }
    }
    return answers.first
  }
}

extension ServiceDirectory.Destination {
  /// The service that the name stands for, if the caller reaches it.
  package var callee: ServiceSpec? {
    guard case .reachable(let service, _) = self else { return nil }
    return service
  }

  /// The service that the name stands for, whether or not the caller reaches it.
  package var meant: ServiceSpec? {
    switch self {
    case .reachable(let service, _), .unreachable(let service): service
    case .local, .unknown: nil
    }
  }
}
