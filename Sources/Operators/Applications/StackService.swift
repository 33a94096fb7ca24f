import Capture
import DockerCLI
import EngineTypes
import ServiceReading
import SimBase
import SwarmModel

/// One service of a stack file or a captured swarm: its spec, and what a spec does not say.
package struct StackService: Sendable {
  /// The `build:` of a stack file.
  package struct Build: Sendable {
    package let context: String?
    package let dockerfile: String?
    package let target: String?
    package let arguments: SortedMap<String, String>

    /// Reads the key from a service of a merged stack. Returns nil if the service has none.
    package init?(ofService entry: JSON) {
      let build = entry["build"]
      if build.isNull { return nil }
      context = build["context"].string
      dockerfile = build["dockerfile"].string
      target = build["target"].string
      let given = (build["args"].fields ?? []).compactMap { field in field.value.string.map { (field.key, $0) } }
      arguments = SortedMap(given)
    }
  }

  /// The service's spec, in which networks have their names instead of IDs.
  package let spec: ServiceSpec
  package let container: ContainerSpec
  /// The key in the stack file, such as `web`.
  package let shortName: String
  package let stackName: String
  /// The folder of the stack's first file.
  package let folder: String
  /// The networks that the service's own stack creates.
  package let privateNetworks: [String]
  /// For each config and secret, its path in the container and the user's file. An external one has no file.
  let injectedFiles: [(target: String, source: String?)]
  package var build: Build?
  /// The full names of the services under `depends_on`.
  package var dependsOn: [String] = []

  package static let stackLabel: String = "com.docker.stack.namespace"

  /// `ownNetworks` are those that the service's stack creates. The files of configs and secrets are given by name.
  package init(
    _ spec: ServiceSpec, folder: String, ownNetworks: [String] = [], configFiles: [String: String] = [:],
    secretFiles: [String: String] = [:]
  ) {
    var container = spec.task.container ?? ContainerSpec()
    for index in container.mounts.indices { container.mounts[index].target = cleanPath(container.mounts[index].target) }
    self.spec = spec
    self.container = container
    self.folder = folder
    stackName = spec.annotations.labels[Self.stackLabel] ?? ""
    shortName = String(spec.name.trimmingPrefix(stackName + "_"))
    privateNetworks = spec.joinedNetworks.map(\.target).filter(ownNetworks.contains)
    let configs = container.configs.map { ($0.file, "/", configFiles[$0.configName]) }
    let secrets = container.secrets.map { ($0.file, "/run/secrets/", secretFiles[$0.secretName]) }
    injectedFiles = (configs + secrets).compactMap { file, defaultFolder, source in
      guard let path = file?.name else { return nil }
      return (path.hasPrefix("/") ? path : defaultFolder + path, source)
    }
  }

  /// The name in the swarm, such as `s_web`.
  package var name: String { spec.name }
  /// Whether the service is known only from a captured swarm, and from no stack file.
  package var isCaptured: Bool { folder == ExperimentInputReader.capturedFolder }
  /// The image as the user wrote it. The digest of a captured service was added by docker.
  package var image: String { isCaptured ? String(container.image.prefix { $0 != "@" }) : container.image }
  package var networks: [String] { spec.joinedNetworks.map(\.target) }
  package var mounts: [Mount] { container.mounts }
  /// The number of tasks of a replicated service or job; 1 for a global one.
  package var replicas: Int {
    switch spec.mode {
    case .replicated(let count), .replicatedJob(_, let count): min(InputLimits.tasks, Int(clamping: count))
    case .global, .globalJob: 1
    }
  }
  /// Whether the service is neither a job nor scaled to zero.
  package var keepsRunning: Bool { !spec.mode.isJob && replicas != 0 }
  package var ports: [PortConfig] { spec.endpoint?.ports ?? [] }
  package var mountsDockerSocket: Bool { mounts.contains { $0.source.hasSuffix("/docker.sock") } }
  /// The entrypoint followed by the command, without the markers of hidden values.
  package var arguments: [String] { container.arguments }
  package var variables: [(key: String, value: String)] { container.variables }
  package var namedHosts: [(variable: String, host: String)] { container.calledAddresses.map { ($0, $1.host) } }
  /// The labels of the service, as opposed to those of its containers.
  package var labels: [(key: String, value: String)] { spec.annotations.labels.map { ($0.key, $0.value) } }
  package var containerLabels: [(key: String, value: String)] { container.labels.map { ($0.key, $0.value) } }

  var disablesHealthCheck: Bool { container.healthcheck?.test.first == "NONE" }

  /// How long a new task may fail its health check before it is replaced; nil if the spec defines no check.
  package var healthCheckTolerance: Duration? {
    guard let check = container.healthcheck, check.test.first != "NONE" else { return nil }
    let interval = check.interval > .zero ? min(check.interval, .hours(24)) : .seconds(30)
    let retries = check.retries > 0 ? min(check.retries, 1_000) : 3
    return min(max(check.startPeriod, .zero), .hours(24)) + interval * retries
  }

  /// Returns the names of the services that its variables mean, whether or not it reaches them.
  package func calledServices(in directory: ServiceDirectory) -> [String] {
    namedHosts.compactMap { directory.destination(of: $0.host, from: spec).meant?.name }
  }

  package func sharesNetwork(with other: StackService) -> Bool { spec.sharesNetwork(with: other.spec) }

  /// Returns the first pattern that matches an argument, the whole command, or a variable as `NAME=value`.
  func firstSetting(matching patterns: [String]) -> String? {
    let settings = self.settings + [arguments.joined(separator: " ")]
    return patterns.first { pattern in settings.contains { $0.matches(wildcard: pattern) } }
  }

  /// The command's arguments, and the variables as `NAME=value`.
  package var settings: [String] { container.settings }
}
