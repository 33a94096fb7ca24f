import Causes
import ServiceReading
import SimBase
import SwarmModel

/// Another service that a variable or a log line names.
struct ServiceReference {
  let host: String
  let port: UInt32?
  let target: ObservedService
  let isReachable: Bool
  /// The services of other stacks that the name leads to as well.
  let namesakes: [String]
  /// The variable's name; nil if a log line names the service.
  var variable: String?
  /// The log line, its kind and its task; nil if a variable names the service.
  var error: (line: String, kind: NetworkErrorLine, task: ObservedTask)?
}

/// Rules for services that need each other: shared networks, names and ports.
extension Diagnosis {
  /// How long an error in the log of a running task counts.
  private static let logWindow: Duration = .minutes(5)

  mutating func examineReferences(of service: ObservedService) {
    let references = references(of: service)
    for name in references.map(\.target.name).distinct {
      let own = references.filter { $0.target.name == name }
      // A log line is the better evidence, and it comes first.
      let reference = own[0]
      if !reference.namesakes.isEmpty {
        add(ambiguousNameFinding(reference, of: service))
      } else if !reference.isReachable {
        add(noSharedNetworkFinding(reference, of: service))
      } else if let wrong = own.first(where: asksWrongPort) {
        add(wrongPortFinding(wrong, of: service))
      } else if reference.target.desiredCount == 0, reference.error != nil || answersWithOwnError(service) {
        let message = "\(service.name) needs \(name), which is scaled to 0 replicas."
        let remedy = reference.target.remedy(.replicas(1), "Start it.")
        let finding = Finding(
          .scaledToZero, of: .service(name), .degraded, message, quotes: quotes(reference, of: service),
          remedies: [remedy])
        add(finding.affecting(services: [service.name]))
      }
    }
    if !references.contains(where: { $0.error?.kind == .unknownName }) { examineUnknownName(of: service) }
    if answersWithOwnError(service), networkErrors(of: service).isEmpty { examineAbsentHosts(of: service) }
  }

  /// Returns whether a request got status 500, which an application gives and a proxy only passes on.
  private func answersWithOwnError(_ service: ObservedService) -> Bool {
    evidence.requests.contains { $0.service == service.name && $0.outcome == .answered(status: 500) }
  }

  /// Reports the hosts that variables name and that no service has, for a program that fails without a word in its log.
  private mutating func examineAbsentHosts(of service: ObservedService) {
    for (variable, address) in service.calledAddresses {
      let host = address.host
      let mayBeElsewhere = host.contains(".") || host == "localhost" || service.spec.hasExtraHost(host)
      if mayBeElsewhere || evidence.services.contains(where: { $0.answers(to: host) }) { continue }
      add(
        Finding(
          .unknownName, of: .service(service.name), .doubt,
          "\(service.name) names \(host) in its variable \(variable), and no service has that name.",
          remedies: [.advice("Correct the name, or deploy that service on one of its networks.")]))
    }
  }

  /// Returns the services without a running task that a service's log complains about.
  func missingDependencies(of service: ObservedService) -> [String] {
    let named = loggedReferences(of: service) + referencesInHealthOutput(of: service)
    return named.filter { $0.isReachable && $0.target.runningTasks.isEmpty }.map(\.target.name).distinct
  }

  private func referencesInHealthOutput(of service: ObservedService) -> [ServiceReference] {
    let output = service.tasks.lazy.filter(\.isCurrent).compactMap(\.container?.healthOutput).first ?? ""
    return NetworkErrorLine(output) == nil || !service.runningTasks.isEmpty ? [] : references(in: output, from: service)
  }

  /// Says so if a service that has a health check waits for a name which Swarm gives out only after that check has
  /// passed: its own, or that of a service which waits for it in turn.
  ///
  /// Source: moby/moby `daemon/cluster/executor/container/controller.go` (`activateServiceBinding`).
  func nameDeadlock(of service: ObservedService) -> String? {
    let outputs = service.tasks.filter(\.isCurrent).compactMap(\.container?.healthOutput)
    guard service.runningTasks.isEmpty, !outputs.isEmpty || service.healthCheck != nil else { return nil }
    let rule = "Swarm gives a name only to tasks whose health check has passed"
    let lines = (networkErrors(of: service).map(\.line) + outputs).filter { NetworkErrorLine($0) == .unknownName }
    let words = lines.flatMap { $0.split { !$0.isLetter && !$0.isNumber && !"-_.".contains($0) } }
    if words.contains(where: { service.answers(to: String($0)) }) {
      return "It looks up its own name before that. \(rule)."
    }
    let partner = missingDependencies(of: service).compactMap(evidence.service(named:)).first {
      missingDependencies(of: $0).contains(service.name)
    }
    return partner.map { "It waits for \($0.name), which waits for it in turn: \(rule)." }
  }

  func references(of service: ObservedService) -> [ServiceReference] {
    var found = loggedReferences(of: service)
    for (name, address) in service.calledAddresses {
      for var reference in references(in: address.host + (address.port.map { ":\($0)" } ?? ""), from: service) {
        reference.variable = name
        found.append(reference)
      }
    }
    return found
  }

  private func loggedReferences(of service: ObservedService) -> [ServiceReference] {
    networkErrors(of: service).flatMap { error in
      // A host is marked by quotes or a port, or follows one of these words. Other words only look like a service's name.
      references(in: error.line, from: service).filter { reference in
        reference.port != nil
          || ["'", "\"", "(", "//", "host ", "host: ", "lookup ", "FOUND ", "AGAIN ", "to ", "tion: ", "for "].contains
          { error.line.includes($0 + reference.host) }
          || error.line.hasPrefix(reference.host + ":")
          || error.line.includes(" \(reference.host) could not be resolved")
      }.map { reference in
        var logged = reference
        logged.error = error
        return logged
      }
    }
  }

  /// Returns the network errors in the logs of failing tasks, and the recent ones of running tasks. The newest is first.
  func networkErrors(of service: ObservedService) -> [(line: String, kind: NetworkErrorLine, task: ObservedTask)] {
    if service.tasks.allSatisfy(\.log.isEmpty) { return [] }
    let tasks = presentFailures(of: service) + service.tasks.filter { $0.isRunning || $0.state == .starting }
    return tasks.flatMap { task in
      task.log.reversed().filter {
        $0.time >= evidence.historyStart && (task.failure != nil || evidence.now - $0.time < Self.logWindow)
      }
      .compactMap { line in NetworkErrorLine(line.text).map { (line.text, $0, task) } }
    }
  }

  /// Finds the names and virtual IPs of other services in a text.
  func references(in text: String, from client: ObservedService) -> [ServiceReference] {
    text.split { !$0.isLetter && !$0.isNumber && !"-_.:".contains($0) }.compactMap { word in
      let parts = word.split(separator: ":")
      guard let host = parts.first.map(String.init), let destination = destination(of: host, from: client),
        let target = destination.meant.flatMap({ evidence.service(named: $0.name) })
      else { return nil }
      return ServiceReference(
        host: host, port: parts.count > 1 ? UInt32(parts[1]) : nil, target: target,
        isReachable: destination.callee != nil,
        namesakes: namesakes(at: destination, of: host))
    }
  }

  /// Resolves a name or an address. Returns nil for an address that no service of the client's stack or networks has.
  private func destination(of host: String, from client: ObservedService) -> ServiceDirectory.Destination? {
    if IPv4Address(host) == nil { return directory.destination(of: host.lowercased(), from: client.spec) }
    guard let owner = evidence.services.first(where: { $0.answers(to: host) }) else { return nil }
    let destination = directory.destination(of: owner.name.lowercased(), from: client.spec)
    return destination.callee != nil || owner.stack == client.stack ? destination : nil
  }

  private func namesakes(at destination: ServiceDirectory.Destination, of host: String) -> [String] {
    guard case .reachable(let target, let others) = destination else { return [] }
    // Services of one stack may share an alias on purpose.
    let ofOtherStacks = others.filter { $0.stackName != target.stackName && $0.name == "\($0.stackName ?? "")_\(host)" }
    return ofOtherStacks.map(\.name).filter { evidence.service(named: $0)?.desiredCount != 0 }
  }

  /// The ingress network does not count, as it resolves no names.
  func sharedNetworks(of service: ObservedService, and other: ObservedService) -> [ObservedNetwork] {
    ownNetworks(of: service).filter { other.networkIDs.contains($0.id) }
  }

  func ownNetworks(of service: ObservedService) -> [ObservedNetwork] {
    evidence.networks.filter { !$0.isIngress && $0.driver != "host" && service.networkIDs.contains($0.id) }
  }

  private func quotes(_ reference: ServiceReference, of service: ObservedService) -> [Finding.Quote] {
    reference.error.map { [service.quoteLog([$0.line], of: $0.task)] } ?? []
  }

  private func phrase(_ reference: ServiceReference, of service: ObservedService) -> String {
    "\(service.name) names \(reference.host)\(reference.port.map { ":\($0)" } ?? "") in \(reference.variable.map { "its variable " + $0 } ?? "its log")"
  }

  private func ambiguousNameFinding(_ reference: ServiceReference, of service: ObservedService) -> Finding {
    let all = [reference.target.name] + reference.namesakes
    let format = "{{range .Spec.TaskTemplate.Networks}}{{.Target}} {{.Aliases}} {{end}}"
    return Finding(
      .unknownName, of: .service(service.name), .degraded,
      "\(phrase(reference, of: service)), and on its networks that name leads to \(all.listed), of different stacks.",
      quotes: all.prefix(2).map { .docker("service", "inspect", "--format", format, $0) },
      remedies: [
        .advice("Let it use the full name \(reference.target.name), or take the others off the shared network.")
      ])
  }

  private func noSharedNetworkFinding(_ reference: ServiceReference, of service: ObservedService) -> Finding {
    // Without an error in the log, the name may also be that of a machine outside.
    let isCertain = reference.error != nil || evidence.source == .lab
    var finding = networkFinding(
      from: service, to: reference.target, isCertain ? .degraded : .doubt,
      "\(phrase(reference, of: service)), but shares no network with \(reference.target.name), so the name does not resolve."
    )
    finding.quotes = quotes(reference, of: service) + finding.quotes
    return finding
  }

  /// Returns the finding that two services share no network, with the remedy that connects them.
  func networkFinding(
    from client: ObservedService, to target: ObservedService, _ severity: Finding.Severity, _ message: String
  ) -> Finding {
    let format = "{{range .Spec.TaskTemplate.Networks}}{{.Target}} {{end}}"
    let quotes = [client, target].map { service in
      Finding.Quote.docker(
        "service", "inspect", "--format", format, service.name,
        prints: [service.spec.task.networks.map(\.target).joined(separator: " ")])
    }
    var remedy: Remedy
    if let network = ownNetworks(of: target).first {
      remedy = client.remedy(.addNetwork(network.name), "Connect \(client.name) to \(network.name).")
    } else if let network = ownNetworks(of: client).first {
      remedy = target.remedy(.addNetwork(network.name), "Connect \(target.name) to \(network.name).")
    } else {
      let name = target.name + "-net"
      let updates = [target, client].flatMap { Remedy.update($0.name, .addNetwork(name)).commands }
      remedy = Remedy.run([.docker(["network", "create", "--driver", "overlay", name])] + updates).advising(
        "Connect both to a new network.")
    }
    remedy.drawback = "All services on a network can reach each other."
    return Finding(
      .noSharedNetwork, of: .service(client.name), severity, message, quotes: quotes.filter { !$0.lines.isEmpty },
      remedies: [remedy])
  }

  private func asksWrongPort(_ reference: ServiceReference) -> Bool {
    guard let port = reference.port else { return false }
    let target = reference.target
    if let listening = target.listeningPorts, !listening.isEmpty { return !listening.contains(port) }
    return target.ports.contains { $0.publishedPort == port } && !target.ports.contains { $0.targetPort == port }
  }

  private func wrongPortFinding(_ reference: ServiceReference, of service: ObservedService) -> Finding {
    let target = reference.target
    let published = target.ports.first { $0.publishedPort == reference.port }
    let right = published.map { [$0.targetPort] } ?? target.listeningPorts ?? []
    var message =
      "\(phrase(reference, of: service)), but \(target.name) listens on port \(right.map { "\($0)" }.listed)."
    if published != nil { message += " A published port exists only on the nodes, and not inside a network." }
    var remedy = Remedy.advice("Let \(service.name) use port \(right[0]).")
    let setting = service.container.env.first { $0.prefix(before: "=") == reference.variable }?.suffix(after: "=")
    if let variable = reference.variable, let setting, let port = reference.port,
      CredentialMask(service).masking(setting) == setting, setting.includes("\(reference.host):\(port)")
    {
      let value = setting.replacing("\(reference.host):\(port)", with: "\(reference.host):\(right[0])")
      remedy = service.remedy(.addVariable(variable, value), remedy.advice)
    }
    let isCertain = reference.error != nil || target.listeningPorts != nil
    return Finding(
      .wrongPort, of: .service(service.name), isCertain ? .degraded : .doubt, message,
      quotes: quotes(reference, of: service), remedies: [remedy])
  }

  /// Reports a name in an error that no service has.
  private mutating func examineUnknownName(of service: ObservedService) {
    guard let error = networkErrors(of: service).first(where: { $0.kind == .unknownName }),
      nameDeadlock(of: service) == nil
    else { return }
    let names = evidence.services.filter { $0.name != service.name }.flatMap { [$0.name] + $0.aliases }
    let quoted = error.line.split(omittingEmptySubsequences: false) { "'\"".contains($0) }.dropFirst().first
    let host = quoted.map { String($0).prefix(before: ":") }
    let guess = host.flatMap { host in names.first { $0.hasSuffix("_" + host) } ?? closestMatch(to: host, among: names)
    }
    // A running program may have got over it, unless the error is the last thing that it wrote.
    let isCertain =
      error.task.failure != nil || error.task.log.suffix(3).count { NetworkErrorLine($0.text) == .unknownName } > 1
    let finding = Finding(
      .unknownName, of: .service(service.name), isCertain ? .degraded : .doubt,
      "\(service.name) cannot resolve a name, and no service that it could reach has that name.\(guess.map { " There is \($0)." } ?? "")",
      quotes: [service.quoteLog([error.line], of: error.task)],
      remedies: [
        .advice(
          "Correct the name, or deploy that service on one of its networks. For a name outside, check the nodes' DNS.")
      ])
    add(finding)
  }
}

extension ObservedService {
  var stack: String? { spec.stackName }
  var aliases: [String] { spec.joinedNetworks.flatMap(\.aliases) }

  /// The ports on which a running task listens; nil if they are not known.
  var listeningPorts: [UInt32]? {
    guard let all = runningTasks.lazy.compactMap(\.listeningPorts).max(by: { $0.count < $1.count }) else { return nil }
    // A port on 127.0.0.1 beside others is for the program's own use.
    let own: [UInt16] = runningTasks.flatMap(\.loopbackPorts).filter { port in !ports.contains { $0.targetPort == port }
    }
    return (all.allSatisfy(own.contains) ? all : all.filter { !own.contains($0) }).map(UInt32.init)
  }

  fileprivate func answers(to host: String) -> Bool {
    if IPv4Address(host) != nil {
      return virtualIPs.contains(host) || tasks.contains { $0.isRunning && $0.addresses.contains(host) }
    }
    return spec.hostNames.contains(host.lowercased())
  }
}
