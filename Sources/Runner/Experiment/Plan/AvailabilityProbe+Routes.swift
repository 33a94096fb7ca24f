import EngineTypes
import SimBase

extension AvailabilityProbe {
  /// Returns a probe for each combination of a Traefik router and a port that Traefik publishes. The routers come from
  /// the services' labels. A later test run shows which probes reach their service.
  static func probesForTraefikRoutes(
    in services: [(key: String, value: JSON)], publishedPortProbes published: [AvailabilityProbe]
  )
    -> [AvailabilityProbe]
  {
    let proxies = services.filter { (try? ImageReference($0.value["image"].string ?? ""))?.lastComponent == "traefik" }
    let ports = published.filter { probe in proxies.contains { $0.key == probe.service } }
    let rules = services.filter { service in !proxies.contains { $0.key == service.key } }
      .flatMap { name, service in
        (service["deploy"]["labels"].fields ?? []).map { (name, $0.key, $0.value.string ?? "") }
      }
      .filter { $0.1.lowercased().wholeMatch(of: /traefik\.http\.routers\.[^.]+\.rule/) != nil }
    return rules.flatMap { service, _, rule in
      ports.map { port in
        var probe = port
        probe.hostHeader = rule.firstMatch(of: /Host\([`"]([\w.-]+)[`"]/).map { String($0.1) }
        probe.path = rule.firstMatch(of: /(?:^|[^!])Path(?:Prefix)?\([`"](\/[\w.\/-]*)[`"]/).map { String($0.1) } ?? "/"
        probe.onlyConnects = false
        probe.needsSuccess = true
        probe.routedTo = service
        return probe
      }
    }
  }
}
