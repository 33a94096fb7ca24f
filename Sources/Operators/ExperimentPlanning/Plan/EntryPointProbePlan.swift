import Applications
import EngineTypes
import SimBase
import SwarmModel

/// The probes of an experiment: one for each published port and proxy route, or those that the user has named.
struct EntryPointProbePlan {
  private(set) var probes: [AvailabilityProbe] = []
  /// A report line for each port that is not probed, although other probes cover its service.
  private(set) var gaps: [String] = []
  /// A report line for each way into the application that no probe covers.
  private(set) var unmeasured: [String] = []

  /// The usual port of Traefik's dashboard. A route is expected there only if its router says so.
  private static let dashboardPort: UInt16 = 8080

  init(of application: ApplicationDescription, spec: ExperimentSpec) throws(ExperimentError) {
    let services = application.facts.values.map(\.service).filter { !application.ignored.contains($0.name) }
    var published: [AvailabilityProbe] = []
    for service in services { published += publishedPorts(of: service, in: application, spec: spec) }
    if !spec.probes.isEmpty {
      unmeasured = []
      for probe in spec.probes { try addNamedProbe(probe, among: published, in: application) }
      return
    }
    for probe in Self.makeProxyRouteProbes(in: application, onPortsOf: published) + published
    where !probes.contains(where: { $0.name == probe.name }) {
      probes.append(probe)
    }
  }

  /// Returns the probes, with one for each node where the user has named the nodes through which clients enter.
  func probes(enteringThrough standard: [String], among nodes: [String]) throws(ExperimentError) -> [AvailabilityProbe]
  {
    var all: [AvailabilityProbe] = []
    for var probe in probes {
      let origin = probe.entryNodes.isEmpty ? "entry-nodes" : probe.origin
      let written = probe.entryNodes.isEmpty ? standard : probe.entryNodes
      let patterns = written.flatMap { $0.split(separator: ",") }.map { String($0).trimmed() }
      for pattern in patterns where !nodes.contains(where: { $0.matches(wildcard: pattern) }) {
        throw .badInput("\(origin): there is no node \(pattern); there are \(nodes.joined(separator: ", ")).")
      }
      if patterns.isEmpty { all.append(probe) }
      for node in nodes where patterns.contains(where: node.matches(wildcard:)) {
        probe.entryNodes = [node]
        all.append(probe)
      }
    }
    return all
  }

  private mutating func publishedPorts(
    of service: StackService, in application: ApplicationDescription, spec: ExperimentSpec
  )
    -> [AvailabilityProbe]
  {
    var found: [AvailabilityProbe] = []
    var skipped: [String] = []
    for port in service.ports {
      guard let number = UInt16(exactly: port.publishedPort), number > 0, port.protocol == .tcp else {
        let line = "port \(port.targetPort) of \(service.name) is not probed: only TCP ports with a fixed number are"
        // Clients cannot rely on a port that Swarm chooses, so it is no entry point.
        if port.publishedPort == 0 { gaps.append(line) } else { skipped.append(line) }
        continue
      }
      var probe = AvailabilityProbe(port: number, rate: spec.rate, timeout: spec.timeout, service: service.name)
      probe.isHostMode = port.mode == .host
      probe.targetPort = UInt16(exactly: port.targetPort) ?? number
      probe.evidence = "published by \(service.name)"
      found.append(probe)
    }
    if found.isEmpty, application[service.name].isCritical { unmeasured += skipped } else { gaps += skipped }
    return found
  }

  /// Returns a probe for each combination of a proxy route and a published port that may serve it. A test before the
  /// first fault later shows which combinations work.
  private static func makeProxyRouteProbes(
    in application: ApplicationDescription, onPortsOf published: [AvailabilityProbe]
  )
    -> [AvailabilityProbe]
  {
    var probes: [AvailabilityProbe] = []
    for (proxy, configuration) in application.routes {
      let ports = published.filter { $0.service == proxy }
      for route in configuration.routes where !application.ignored.contains(route.backend) {
        // The probe of the port itself covers a default route.
        if route.host == nil, route.path == "/", application[proxy].needs.contains(route.backend) { continue }
        for var probe in candidates(for: route, among: ports, beside: configuration.routes) {
          probe.hostHeader = route.host
          probe.path = route.path
          probe.evidence = route.evidence
          probe.markAsProxyRoute(toService: route.backend)
          probes.append(probe)
        }
      }
    }
    return probes
  }

  /// Returns those of a proxy's ports that may serve a route. A request may be redirected from its router's entry point.
  private static func candidates(
    for route: ProxyRoutes.Route, among ports: [AvailabilityProbe], beside routes: [ProxyRoutes.Route]
  ) -> [AvailabilityProbe] {
    if let port = route.port { return ports.filter { $0.targetPort == port } }
    let webPorts = ports.filter { $0.targetPort != dashboardPort }
    if webPorts.isEmpty { return ports }
    let named = ports.filter { route.routerPorts.contains($0.targetPort) }
    if named.isEmpty { return webPorts }
    let needsDashboardPort = named.allSatisfy { $0.targetPort == dashboardPort }
    // On another entry point, the same request may belong to another service.
    let rivals = routes.filter { $0.backend != route.backend && $0.host == route.host && $0.path == route.path }
    let taken = Set(rivals.flatMap(\.routerPorts)).subtracting(route.routerPorts)
    return (needsDashboardPort ? ports : webPorts).filter { !taken.contains($0.targetPort) }
  }

  private mutating func addNamedProbe(
    _ named: AvailabilityProbe, among published: [AvailabilityProbe], in application: ApplicationDescription
  ) throws(ExperimentError) {
    guard let known = published.first(where: { $0.port == named.port }) else {
      if application.ignored.contains(where: { name in
        application.facts[existing: name].service.ports.contains { $0.publishedPort == named.port }
      }) {
        return
      }
      let ports = published.map { String($0.port) }.joined(separator: ", ")
      throw .badInput(
        "\(named.origin): no service publishes port \(named.port)\(ports.isEmpty ? "" : "; there are " + ports).")
    }
    var probe = named
    probe.service = known.service
    probe.isHostMode = known.isHostMode
    if let backend = named.routedTo {
      probe.markAsProxyRoute(toService: try application.resolveServiceName(backend, errorPrefix: named.origin))
    } else {
      let routes = application.routes[known.service]?.routes ?? []
      let matching = routes.filter { $0.host != nil && $0.host == named.hostHeader && named.path.hasPrefix($0.path) }
      probe.routedTo = matching.max { $0.path.count < $1.path.count }?.backend
    }
    if !application.ignored.contains(probe.routedTo ?? "") { probes.append(probe) }
  }
}

extension AvailabilityProbe {
  fileprivate mutating func markAsProxyRoute(toService backend: String) {
    routedTo = backend
    onlyConnects = false
    needsSuccess = true
  }
}
