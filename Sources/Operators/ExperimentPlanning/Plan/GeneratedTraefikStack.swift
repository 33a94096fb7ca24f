import Applications
import ClusterControl
import DockerCLI
import EngineTypes
import SimBase
import SwarmModel

/// The Traefik service that an experiment adds when the stacks have Traefik labels but do not run Traefik.
///
/// It runs on every manager with host-mode ports, so that its own failures affect the results as little as possible.
package struct GeneratedTraefikStack: Sendable {
  package static let stackName: String = "swarmlab"

  /// The stack that contains the added Traefik. It lists no files of the user's, because its only file is generated.
  package let stack: ExperimentSpec.Stack = ExperimentSpec.Stack(name: stackName, files: [])
  private let fileText: String
  package let serviceName: String = stackName + "_traefik"

  /// Generates a Traefik stack for the services. Returns nil if no service defines a Traefik router in its labels.
  init?(for services: [StackService]) {
    let routed = services.filter { !ProxyRoutes.traefikRoutes(of: $0).isEmpty }
    if routed.isEmpty { return nil }
    let labels = routed.flatMap(\.labels).map { (key: $0.key.lowercased(), value: $0.value) }
    func routerLabelValues(withKeySuffix suffix: String) -> [String] {
      let lists = labels.filter { $0.key.hasPrefix("traefik.http.routers.") && $0.key.hasSuffix(suffix) }
      let names = lists.flatMap { $0.value.lowercased().matches(of: /(?:^|,)\s*([\w-]+)/) }
      return Set(names.map { String($0.1) }).sorted()
    }
    let entryPoints = Self.assignPorts(to: routerLabelValues(withKeySuffix: ".entrypoints"), besides: services)
    // Only version 2 accepts several values in one matcher.
    let isVersion2 = labels.contains { $0.key.hasSuffix(".rule") && $0.value.firstMatch(of: /`\s*,\s*`/) != nil }
    // Middlewares that the user's own Traefik defines are taken to let requests through.
    let missing = routerLabelValues(withKeySuffix: ".middlewares").filter { name in
      !labels.contains { $0.key.hasPrefix("traefik.http.middlewares.\(name).") }
    }
    let networks = Set(routed.flatMap(\.networks)).subtracting(["host"]).sorted()
    // A name such as `auth@docker` shows that the user's own Traefik has that provider.
    let namesDocker = labels.contains { $0.key.hasSuffix(".middlewares") && $0.value.includes("@docker") }
    let namesSwarm = labels.contains { $0.key.hasSuffix(".middlewares") && $0.value.includes("@swarm") }
    let version3Providers = ["--providers.swarm=true"] + (namesDocker ? ["--providers.docker=true"] : [])
    let isOld = isVersion2 && !namesSwarm
    let service: JSON = [
      "image": isOld ? "traefik:v2.11" : "traefik:v3.6",
      "command": .stringArray(
        (isOld ? ["--providers.docker.swarmMode=true"] : version3Providers)
          + entryPoints.map { "--entrypoints.\($0.name).address=:\($0.port)" }),
      "ports": .array(entryPoints.map { ["target": .int($0.port), "published": .int($0.port), "mode": "host"] }),
      "volumes": ["/var/run/docker.sock:/var/run/docker.sock:ro"],
      "networks": .stringArray(networks),
      "deploy": [
        "mode": "global", "placement": ["constraints": ["node.role == manager"]],
        "labels": .stringArray(
          ["traefik.http.services.swarmlab.loadbalancer.server.port=1"]
            + missing.map { "traefik.http.middlewares.\($0).compress=true" }),
      ],
    ]
    fileText = YAMLWriter.serialize([
      "services": ["traefik": service], "networks": .object(networks.map { .init($0, ["external": true]) }),
    ])
  }

  /// Adds the generated Traefik stack file to `host`, and returns the Traefik service that the file defines.
  func loadProxyServices(in host: ExperimentDockerCLIEnvironment, reading input: ExperimentInputReader)
    throws(ExperimentError) -> [CatalogedService]
  {
    host.addGeneratedFile(fileText, toStack: stack.name)
    return try LoadedStack(stack, in: host, reading: input).services.map { CatalogedService($0, reading: input) }
  }

  /// Assigns a port to each Traefik entry point. An entry point gets the port that its name suggests, or the next free
  /// port if that one is taken.
  private static func assignPorts(to names: [String], besides services: [StackService]) -> [(name: String, port: Int64)]
  {
    var taken = Set(services.flatMap(\.ports).map { Int64($0.publishedPort) })
    return (names.isEmpty ? ["web"] : names).map { name in
      var port: Int64 = ["secure", "https", "tls", "ssl"].contains(where: name.includes) ? 443 : 80
      while !taken.insert(port).inserted { port += 1 }
      return (name, port)
    }
  }
}
