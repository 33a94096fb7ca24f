import Causes
import ImageCatalog
import ServiceReading
import SimBase
import SwarmModel

extension SwarmEvidence {
  /// Returns a request for each published TCP port and each plain route of the services that are of interest.
  package func plannedRequests(isOfInterest: (String) -> Bool) -> [ObservedRequest] {
    let senders = machines.filter { $0.power == .running && $0.hasLink && node(named: $0.name)?.isReady == true }.map(
      \.name)
    func request(to port: PortConfig, of server: ObservedService, route: ProxyRoute? = nil) -> ObservedRequest? {
      let hosts = server.runningNodes
      // A node without a task has to send the request on to another.
      let sender =
        port.mode == .host
        ? senders.first(where: hosts.contains) : senders.first { !hosts.contains($0) } ?? senders.first
      guard let sender, !hosts.isEmpty, port.protocol == .tcp, port.publishedPort > 0 else { return nil }
      let header = route?.router.host.map { ["-H", "Host: " + $0] } ?? []
      let path = route?.router.path ?? "/"
      return ObservedRequest(
        service: route?.service.name ?? server.name, proxy: route?.proxy.name, node: sender, port: port.publishedPort,
        command: ["curl", "-sSi", "-m", "5"] + header + ["http://127.0.0.1:\(port.publishedPort)\(path)"])
    }
    let direct = services.filter { isOfInterest($0.name) }.flatMap { service in
      service.ports.prefix(10).compactMap { request(to: $0, of: service) }
    }
    let routed = routes.filter {
      $0.isPlain && !$0.service.runningTasks.isEmpty && [$0.service.name, $0.proxy.name].contains(where: isOfInterest)
    }
    return direct
      + routed.compactMap { route in
        route.proxy.ports.first { $0.targetPort == 80 }.flatMap { request(to: $0, of: route.proxy, route: route) }
      }
  }

  /// Returns whether a request was refused at a port that the image declares and its model lacks, as with the web
  /// interface of RabbitMQ. A proxy's ports follow its configuration, which the lab reads.
  package func isRefusedOnlyByModel(_ request: ObservedRequest) -> Bool {
    guard request.outcome == .refused, let service = service(named: request.service), let profile = service.profile,
      let target = service.ports.first(where: { $0.publishedPort == request.port }).flatMap({
        UInt16(exactly: $0.targetPort)
      })
    else { return false }
    let servers = profile.model.servers
    if servers.first?.kind == .otherProxy { return true }
    return profile.application?.role != .proxy && profile.config.tcpPorts.contains(target)
      && !servers.contains { $0.port == target }
      && service.listeningPorts?.isEmpty == false
  }
}

extension ObservedRequest {
  var hasFailed: Bool {
    guard case .answered(let status) = outcome else { return outcome != nil }
    // An application may have no page at that path. This body is the proxy's own.
    return status >= 500 || proxy != nil && output.last == "404 page not found"
  }
}

/// Rules for requests that fail although the tasks run.
extension Diagnosis {
  mutating func examineTraffic() {
    for service in evidence.services where !service.runningTasks.isEmpty {
      examineLoopbackPorts(of: service)
      examinePublishedPorts(of: service)
      examineSilentTasks(of: service)
      examineLoggedErrors(of: service)
      examineIdleConnections(of: service)
    }
    for request in evidence.requests where request.hasFailed && !isForSparePort(request) { examine(request) }
  }

  private mutating func examinePublishedPorts(of service: ObservedService) {
    for port in service.ports where port.protocol == .tcp {
      let isRefused = evidence.requests.contains {
        $0.proxy == nil && $0.port == port.publishedPort && $0.service == service.name && $0.outcome == .refused
      }
      let start = "\(service.name) publishes port \(port.publishedPort) to port \(port.targetPort) of its tasks"
      if let listening = service.listeningPorts, isRefused, !listening.contains(port.targetPort) {
        if listening.isEmpty {
          examineClosedProgram(of: service, message: "\(start), which listen on no port.")
          continue
        }
        let unpublished = listening.filter { number in !service.ports.contains { $0.targetPort == number } }
        var finding: Finding = Finding(
          .wrongPort, of: .service(service.name), .outage,
          "\(start), which listen on \(listening.map { "\($0)" }.listed).",
          remedies: republish(port, of: service, to: unpublished))
        if isSpare(port, of: service) {
          finding.ownSeverity = .note
          finding.cause.evidence += " That is fine until it is to serve HTTPS."
          finding.cause.remedies = []
        }
        add(finding)
      } else if !service.exposedPorts.isEmpty, !service.exposedPorts.contains(port.targetPort),
        !service.mayChoose(port.targetPort), !isSpare(port, of: service)
      {
        let message = "\(start), but its image declares only port \(service.exposedPorts.map { "\($0)" }.listed)."
        let test = Finding.Quote.on(
          service.runningNodes[0], "curl", "-i", "-m", "5", "http://127.0.0.1:\(port.publishedPort)/")
        add(
          Finding(
            .wrongPort, of: .service(service.name), .doubt, message, quotes: [test],
            remedies: republish(port, of: service, to: service.exposedPorts)))
      }
    }
  }

  /// Returns whether a port is that of HTTPS, which stacks often publish beside a working one before they use it.
  private func isSpare(_ port: PortConfig, of service: ObservedService) -> Bool {
    let open: [UInt32] = service.listeningPorts ?? service.exposedPorts
    return port.targetPort == 443 && !open.contains(443) && service.ports.contains { open.contains($0.targetPort) }
  }

  private func isForSparePort(_ request: ObservedRequest) -> Bool {
    guard request.outcome == .refused, let service = evidence.service(named: request.service) else { return false }
    return service.ports.contains { $0.publishedPort == request.port && isSpare($0, of: service) }
  }

  /// Reports a program that runs and has opened no port. It may have given up on another service as it started.
  private mutating func examineClosedProgram(of service: ObservedService, message: String) {
    var finding: Finding = Finding(.wrongPort, of: .service(service.name), .outage, message)
    guard let error = lastStartError(of: service) else {
      finding.cause.remedies = [.advice("Let the program listen on that port, or do not publish it.")]
      let task: ObservedTask? = service.runningTasks.first { !$0.log.isEmpty }
      finding.quotes = task.map { [service.quoteLog(Self.tellingLines(of: $0.log), of: $0)] } ?? []
      return add(finding)
    }
    finding.cause.kind = .requestsFail
    finding.cause.evidence += " It could not reach \(error.callee) as it started, and has not tried again."
    finding.quotes = [service.quoteLog([error.line], of: error.task)]
    finding.cause.remedies = [
      .forceUpdate(service.name).advising("Start it again, now that \(error.callee) runs."),
      .advice("Swarm has no start order. Let the program retry, or exit with an error so that Swarm restarts it."),
    ]
    add(finding) { root in
      root.keepsTasksFromRunning(of: error.callee) || root.blocksRequests && root.ownServices.contains(service.name)
    }
  }

  /// Returns a running task whose log ends in an error about another service, however long ago that was.
  private func lastStartError(of service: ObservedService) -> (task: ObservedTask, line: String, callee: String)? {
    for task in service.runningTasks {
      for line in task.log.reversed().map(\.text) where NetworkErrorLine(line) != nil {
        if let callee = references(in: line, from: service).first { return (task, line, callee.target.name) }
      }
    }
    return nil
  }

  private func republish(_ port: PortConfig, of service: ObservedService, to targets: [UInt32]) -> [Remedy] {
    if port.targetPort == 443 { return [.advice("Let the program serve HTTPS on that port, or do not publish it.")] }
    guard let target = targets.first else {
      return [.advice("Let the program listen on that port, or do not publish it.")]
    }
    let change = ServiceChange.republish(port.publishedPort, from: port.targetPort, to: target, mode: port.mode.apiName)
    return [service.remedy(change, "Publish the port on which the program listens.")]
  }

  private mutating func examineSilentTasks(of service: ObservedService) {
    let silent = service.runningTasks.filter { $0.silentPort != nil }
    guard let task = silent.first, let port = task.silentPort else { return }
    let names = silent.map(\.name).sorted()
    let finding = Finding(
      .hangUnnoticed, of: .service(service.name, on: silent.compactMap(\.node).distinct),
      silent.count == service.runningTasks.count ? .outage : .degraded,
      "\(names.listed("accepts", "accept")) connections on port \(port), and \(names.count == 1 ? "answers" : "answer") nothing. No health check has noticed.",
      quotes: [
        .docker(
          "run", "--rm", "--quiet", "--network", "container:" + task.shortContainerID, "busybox", "wget", "-qO-", "-T",
          "3", "http://127.0.0.1:\(port)/", on: task.node)
      ],
      remedies: [
        .forceUpdate(service.name).advising(
          "Replace the tasks, and add a health check so that Swarm does it next time.")
      ])
    // A program that waits for another service is silent in all its tasks.
    let mayBeWaiting = silent.count == service.runningTasks.count
    add(finding) { mayBeWaiting && $0.isAboutServiceLink && $0.blocksRequests && $0.ownServices.contains(service.name) }
  }

  /// Files the network errors that a running program logs about another service.
  private mutating func examineLoggedErrors(of service: ObservedService) {
    for name in missingDependencies(of: service) {
      guard let error = references(of: service).first(where: { $0.target.name == name })?.error, error.task.isRunning
      else { continue }
      let message = "\(service.name) cannot reach \(name), which has no running task."
      let finding = Finding(
        .requestsFail, of: .service(service.name), .degraded, message,
        quotes: [service.quoteLog([error.line], of: error.task)])
      addEffect(finding) { $0.keepsTasksFromRunning(of: name) }
    }
    if missingDependencies(of: service).isEmpty { examineLastingErrors(of: service) }
  }

  /// Finds a running task whose log ends in errors about another service that runs too.
  private mutating func examineLastingErrors(of service: ObservedService) {
    let logged = references(of: service).filter {
      $0.isReachable && $0.error?.task.isRunning == true && $0.error?.kind != .connectionLost
    }
    guard let reference = logged.first, let (line, kind, task) = reference.error,
      task.log.suffix(6).count(where: { NetworkErrorLine($0.text) == kind }) >= 3,
      let last = task.log.suffix(2).last(where: { NetworkErrorLine($0.text) == kind }),
      evidence.now - last.time < .minutes(1),
      // Errors from before the other's start are over.
      reference.target.runningTasks.allSatisfy({ $0.changedAt + .seconds(10) < last.time })
    else { return }
    let target = reference.target
    var message =
      "\(task.name) on \(task.node ?? "") keeps failing to reach \(target.name), which runs on \(target.runningNodes.listed)."
    if line.lowercased().includes("refused") {
      let declared =
        target.exposedPorts.isEmpty ? "" : " Its image declares port \(target.exposedPorts.map { "\($0)" }.listed)."
      message +=
        " The connection is refused: \(target.name) does not listen on that port, or listens only on 127.0.0.1.\(declared)"
    } else if kind == .noConnection, target.runningNodes != [task.node] {
      message += " Overlay traffic between these nodes may be lost: test \(evidence.dataPathPort)/udp and the MTU."
    }
    let finding = Finding(
      .requestsFail, of: .service(service.name), .degraded, message, quotes: [service.quoteLog([line], of: task)])
    add(finding) { $0.withEffects.contains { $0.blocksRequests && $0.ownServices.contains(service.name) } }
  }

  private mutating func examineIdleConnections(of service: ObservedService) {
    let containers = service.runningTasks.compactMap(\.containerID)
    let idle = evidence.idleConnections.filter { containers.contains($0.clientContainerID) }.map(\.serverContainerID)
    if !idle.isEmpty,
      let server = evidence.services.first(where: { $0.runningTasks.compactMap(\.containerID).overlaps(idle) })
    {
      return add(
        idleFinding(
          from: service, to: server, .degraded,
          "has an open connection to \(server.name) that has been idle for over 15 minutes"))
    }
    guard let error = networkErrors(of: service).first(where: { $0.kind == .connectionLost }),
      error.task.log.last?.time ?? .distantPast > error.task.changedAt + .minutes(15),
      let server = references(of: service).map(\.target).first(where: {
        $0.spec.endpoint?.mode != .dnsrr && !$0.runningTasks.isEmpty
      })
    else { return }
    var finding = idleFinding(
      from: service, to: server, .doubt, "loses connections, perhaps idle ones to \(server.name)")
    finding.quotes = [service.quoteLog([error.line], of: error.task)]
    add(finding)
  }

  /// Source: moby/moby#31208.
  private func idleFinding(
    from client: ObservedService, to server: ObservedService, _ severity: Finding.Severity, _ sign: String
  ) -> Finding {
    var remedies = [
      client.remedy(
        .addSysctl("net.ipv4.tcp_keepalive_time", "600"), "Let connections with keepalive send one every 10 minutes.")
    ]
    if !server.spec.publishesByMesh {
      remedies.append(
        server.remedy(.roundRobinDNS, "Bypass the virtual IP.").costing(
          "Clients must look the name up again after a task has moved."))
    }
    var finding = Finding(
      .idleConnections, of: .service(client.name), severity,
      "\(client.name) \(sign). The load balancer of a virtual IP forgets a connection after 900 s, and tells neither end.",
      remedies: remedies)
    finding.observationTime = .minutes(17)
    return finding.affecting(services: [server.name])
  }

  /// Returns nil if the callee's real program may listen on that port.
  private func describe(_ call: ObservedRequest.RefusedCall, behind service: ObservedService) -> Finding? {
    guard let callee = evidence.service(named: call.callee), let open = callee.listeningPorts, !open.isEmpty,
      !open.contains(UInt32(call.port))
    else { return nil }
    if callee.profile?.application?.role != .proxy, callee.profile?.config.tcpPorts.contains(call.port) == true {
      return nil
    }
    let message: String =
      call.isToItself
      ? "\(callee.name) calls port \(call.port) of localhost, which is its own container, and nothing listens there."
      : "A request to \(service.name) is passed on to port \(call.port) of \(callee.name), which listens on "
        + "\(open.map { "\($0)" }.listed)."
    let advice: String =
      call.isToItself
      ? "To reach another service, give it that service's name, and put both on one overlay network."
      : "Where the caller's configuration names \(callee.name), give it port \(open[0])."
    return Finding(.wrongPort, of: .service(service.name), .outage, message, remedies: [.advice(advice)])
  }

  private mutating func examine(_ request: ObservedRequest) {
    guard let service = evidence.service(named: request.service) else { return }
    let result =
      switch request.outcome {
      case .answered(let status): "gets the status \(status)"
      case .refused: "is refused"
      case .reset: "is reset"
      default: "times out"
      }
    let way = request.proxy.map { " through \($0)" } ?? ""
    var finding = Finding(
      .requestsFail, of: .service(service.name), .outage,
      "A request to \(service.name)\(way), at port \(request.port) of \(request.node), \(result).",
      quotes: [Finding.Quote(node: request.node, words: request.command, lines: request.output)])
    let involved = [service.name] + [request.proxy].compactMap { $0 }
    let needed = references(of: service).filter { $0.target.runningTasks.isEmpty }.map(\.target.name)
    let isExplained = addEffect(finding) { root in
      let isOnPath = root.withEffects.contains {
        $0.ownServices.overlaps(involved) && $0.cause.kind != .requestsFail && $0.blocksRequests
      }
      return isOnPath || needed.contains(where: root.keepsTasksFromRunning)
    }
    if isExplained { return }
    if let cause = request.refusedCall.flatMap({ describe($0, behind: service) }) {
      return add(finding, underShared: cause)
    }
    let isSameCause: (Finding) -> Bool = { $0.cause.kind == .requestsFail && $0.ownServices.overlaps(involved) }
    if addEffect(finding, under: isSameCause) { return }
    if let task = service.runningTasks.first(where: { !$0.log.isEmpty }) {
      finding.quotes.append(service.quoteLog(Self.tellingLines(of: task.log), of: task))
    }
    add(finding)
  }
}

extension Finding {
  /// Whether this can make a request fail that a running task should answer.
  fileprivate var blocksRequests: Bool {
    let kinds: [Cause.Kind] = [
      .nodeOff, .nodeFrozen, .engineStopped, .addressChanged, .nodesCutOff, .portClosed, .gossipBroken, .smallMTU,
      .poorLink,
      .subnetOverlap, .wrongPort, .noSharedNetwork, .unknownName, .proxyRoute, .hangUnnoticed, .scaledToZero,
    ]
    return kinds.contains(cause.kind) && ownSeverity >= .doubt
  }
}
