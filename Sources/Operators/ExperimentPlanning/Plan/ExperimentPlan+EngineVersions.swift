import Applications
import Engine
import EngineTypes
import ImageCatalog
import SimBase
import World

/// Finds the services whose images are too old for the newest Docker version.
extension ExperimentPlan {
  /// The title of the report's section with the ``engineVersionWarnings``.
  package static let engineVersionTitle: String = "Docker \(EngineVersion.newest.release.major)"

  /// A sentence for each service that fails on the newest Docker version, whichever version the nodes have.
  package var engineVersionWarnings: [String] { legacyClients.map { warning(for: $0.service, client: $0.client) } }

  /// Throws if an old Traefik serves none of its routes, as no fault could then do users more harm.
  package func checkProxiesFindServices(usableProbes: [AvailabilityProbe]) throws(ExperimentError) {
    for (service, client) in legacyClients where isRefusedBySomeNode(client) {
      func isRoute(_ probe: AvailabilityProbe) -> Bool { probe.service == service.name && probe.needsSuccess }
      guard case .traefik = client, probes.contains(where: isRoute), !usableProbes.contains(where: isRoute) else {
        continue
      }
      throw .cannotTell("no steady state: every route fails before any fault. " + warning(for: service, client: client))
    }
  }

  private var legacyClients: [(service: StackService, client: LegacyDockerClient)] {
    application.facts.values.compactMap { facts in
      let service = facts.service
      guard let image = try? ImageReference(service.image), LegacyDockerClient(image: image) != nil else { return nil }
      let settings: [String] = service.arguments + service.variables.map { "\($0.key)=\($0.value)" }
      guard let client = LegacyDockerClient(image: image, settings: settings) else { return nil }
      // A Traefik that takes all of its routes from files never calls the engine.
      if case .traefik = client, !service.mountsDockerSocket,
        application.facts.values.allSatisfy({ ProxyRoutes.traefikRoutes(of: $0.service).isEmpty })
      {
        return nil
      }
      return (service, client)
    }
  }

  private func isRefusedBySomeNode(_ client: LegacyDockerClient) -> Bool {
    cluster.machines.contains { client.isRefused(byMinimum: $0.daemon.minimumAPIVersion) }
  }

  private func warning(for service: StackService, client: LegacyDockerClient) -> String {
    let verb: String = isRefusedBySomeNode(client) ? "fails" : "will fail"
    let request: String = client.apiVersion.map { "client version \($0) is too old" } ?? "its API version is too old"
    return
      "\(service.name) (\(service.image.prefix { $0 != "@" })) \(verb) on \(Self.engineVersionTitle): \(request), so "
      + "\(client.failure). To fix it, \(client.remedy); or, once a node runs \(Self.engineVersionTitle), add "
      + "\"min-api-version\": \"\(APIVersion.oldest)\" to its daemon.json."
  }
}
