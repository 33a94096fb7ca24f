import SimBase

/// Parses the faults between two services. A word that can mean nodes does, so `service:` says that it is a service.
extension FaultParser {
  private static let servicePrefix: String = "service:"

  /// Returns the fault between the two services that the words name; nil if they name no service.
  static func parseServiceLink(
    _ words: [String], effect: ServiceLinkFault.Effect, in cluster: any FaultInjectableCluster
  ) throws(ParseError) -> Fault? {
    let sides = words.filter { $0 != "|" }
    let names = sides.map { serviceName(in: $0, in: cluster) }
    let exists = names.map { name in name.map { isKnownService($0, in: cluster) } ?? false }
    guard sides.count == 2 else { return nil }
    guard let first = names[0], let second = names[1] else {
      if !exists.contains(true) { return nil }
      let service = names[0] ?? names[1] ?? ""
      throw ParseError(
        reason: "\(service) is a service, and the other side is not: name two services, or write node-of(\(service)) "
          + "for its nodes. A service with the name of a node or a role is written \(servicePrefix)NAME")
    }
    for (name, isKnown) in zip([first, second], exists) where !isKnown {
      throw ParseError(
        reason: "there is no node \(name), and no such service: see `docker node ls` and `docker service ls`. "
          + "A stack's service is called STACK_NAME")
    }
    if first == second { throw ParseError(reason: "both sides are the service \(first): name two services") }
    return .betweenServices(ServiceLinkFault(first: first, second: second, effect: effect))
  }

  /// Returns the service that a word would name; nil if it selects nodes.
  static func serviceName(in word: String, in cluster: any FaultInjectableCluster) -> String? {
    if word.hasPrefix(servicePrefix) { return String(word.dropFirst(servicePrefix.count)) }
    if FaultTargetResolver.isSelector(word) || cluster.host(named: word) != nil { return nil }
    return word
  }

  /// A fault outlasts its services, and can still be ended by their names.
  private static func isKnownService(_ name: String, in cluster: any FaultInjectableCluster) -> Bool {
    cluster.activeFaults.contains { $0.fault.serviceLink?.services.contains(name) == true }
      || cluster.hasService(named: name)
  }

  /// Returns the arguments that a user would type for the fault.
  static func argumentText(for link: ServiceLinkFault, in cluster: any FaultInjectableCluster) -> String {
    let sides = link.services.map { serviceName(in: $0, in: cluster) ?? servicePrefix + $0 }.joined(separator: " ")
    return switch link.effect {
    case .block: sides
    case .delay(let delay): "\(sides) \(delay)"
    case .loss(let percent): "\(sides) \(percent)%"
    }
  }
}
