import DockerCLI
import EngineTypes
import SimBase

/// A loaded Compose project: its services, networks, volumes, secrets and configs.
struct ComposeProject: Sendable {
  var name: String
  /// The project directory, against which relative paths are resolved.
  var folder = ""
  /// The absolute paths of the project's Compose files.
  var files: [String] = []
  /// The `--env-file` paths as given.
  var environmentFiles: [String] = []
  var services = SortedMap<String, ComposeService>()
  /// Services whose profile is inactive, or that were not selected on the command line.
  var disabled = SortedMap<String, ComposeService>()
  var profiles: [String] = []
  /// The networks by their key in the file; each has a `name`.
  var networks = SortedMap<String, JSON>()
  var volumes = SortedMap<String, JSON>()
  var secrets = SortedMap<String, JSON>()
  var configs = SortedMap<String, JSON>()
  /// The contents of the secrets and configs that are read from environment variables. The keys have the form
  /// `secrets.NAME` or `configs.NAME`.
  var contents = SortedMap<String, String>()
  var extensions: [JSON.Field] = []
  /// The separator between the parts of a container's name.
  var separator = "-"

  init(name: String) { self.name = name }

  /// Returns the named service. Throws if it is unknown or disabled.
  func service(_ name: String) throws(CLIError) -> ComposeService {
    guard let found = services[name] else {
      let isDisabled = disabled.contains(name)
      throw CLIError("no such service: \(name)\(isDisabled ? ": disabled" : "")")
    }
    return found
  }

  /// Returns a service's image name: its `image`, or else the project and service names joined.
  func imageName(of service: ComposeService) -> String { service.image ?? "\(name)\(separator)\(service.name)" }

  // MARK: Selection

  /// Returns the project with the named services' profiles activated.
  func enablingServices(_ names: [String]) -> ComposeProject {
    var wanted = profiles
    for name in names where !services.contains(name) { wanted += disabled[name]?.profiles ?? [] }
    return names.isEmpty ? self : withProfiles(wanted)
  }

  /// Returns a copy of the project in which a service is enabled only if it has one of these profiles or has no profile
  /// at all.
  func withProfiles(_ profiles: [String]) -> ComposeProject {
    var result = self
    result.profiles = profiles
    let all = services.map { $0.value } + disabled.map { $0.value }
    result.services = SortedMap()
    result.disabled = SortedMap()
    for service in all {
      let isOn =
        service.profiles.isEmpty || profiles.contains("*") || service.profiles.contains(where: profiles.contains)
      if isOn { result.services[service.name] = service } else { result.disabled[service.name] = service }
    }
    return result
  }

  /// Which related services are selected along with those that the user names: their dependencies, their dependents or
  /// none.
  enum RelatedServiceSelection { case dependencies, dependents, none }

  /// Returns the names in `roots`, preceded by the names of their related services. `includingRelated` selects those
  /// services, such as dependencies. An empty `roots` means all services.
  func serviceNames(startingFrom roots: [String], includingRelated reach: RelatedServiceSelection = .dependencies)
    throws(CLIError) -> [String]
  {
    var seen: Set<String> = []
    var order: [String] = []
    func selectServiceAndRelated(named name: String, throwsIfMissing isRequired: Bool) throws(CLIError) {
      guard let service = services[name] else {
        if isRequired { throw CLIError("no such service: \(name)") }
        return
      }
      if !seen.insert(name).inserted { return }
      switch reach {
      case .dependencies:
        for (other, dependency) in service.dependencies {
          try selectServiceAndRelated(named: other, throwsIfMissing: dependency.isRequired)
        }
      case .dependents:
        for (other, value) in services where value.dependencies.contains(name) {
          try selectServiceAndRelated(named: other, throwsIfMissing: true)
        }
      case .none: break
      }
      order.append(name)
    }
    for name in roots.isEmpty ? services.keys : roots {
      try selectServiceAndRelated(named: name, throwsIfMissing: true)
    }
    return order
  }

  /// Returns a copy of the project in which only the named services and their related services are enabled. `including`
  /// selects the related services, such as dependencies.
  func selectingServices(_ roots: [String], including reach: RelatedServiceSelection = .dependencies) throws(CLIError)
    -> ComposeProject
  {
    if roots.isEmpty { return self }
    let kept = Set(try serviceNames(startingFrom: roots, includingRelated: reach))
    return disablingServices(services.keys.filter { !kept.contains($0) })
  }

  /// Returns the project with the named services disabled and removed from the others' dependencies.
  func disablingServices(_ names: [String]) -> ComposeProject {
    var result = self
    for name in names {
      if let service = result.services.removeValue(name) { result.disabled[name] = service }
    }
    for key in result.services.keys {
      guard var service = result.services[key] else { continue }
      var left = service.dependencies
      for name in names where left.contains(name) { left.removeValue(name) }
      if left.count != service.dependencies.count {
        service.dependencies = left
        result.services[key] = service
      }
    }
    return result
  }

  /// The project without the networks, volumes, secrets and configs that no service uses.
  var withoutUnusedResources: ComposeProject {
    var result = self
    func resourcesUsedByServices(
      _ table: SortedMap<String, JSON>, referencedKeys used: (ComposeService) -> [String]
    )
      -> SortedMap<
        String, JSON
      >
    {
      let names = Set(services.flatMap { used($0.value) })
      return SortedMap(table.filter { names.contains($0.key) }.map { ($0.key, $0.value) })
    }
    func sourceNames(ofEntries json: JSON) -> [String] { (json.array ?? []).compactMap { $0["source"].string } }
    result.networks = resourcesUsedByServices(networks) { $0.networks }
    result.volumes = resourcesUsedByServices(volumes) { $0.volumes }
    result.secrets = resourcesUsedByServices(secrets) {
      sourceNames(ofEntries: $0["secrets"]) + sourceNames(ofEntries: $0["build"]["secrets"])
    }
    result.configs = resourcesUsedByServices(configs) { sourceNames(ofEntries: $0["configs"]) }
    return result
  }

  // MARK: Order

  /// The service names, grouped so that each service depends only on services in earlier groups. The real Compose
  /// handles the services of one group concurrently.
  var dependencyLevels: [[String]] {
    var done: Set<String> = []
    var left = services.keys
    var result: [[String]] = []
    while !left.isEmpty {
      let ready = left.filter { name in
        services[name]?.dependencies.keys.allSatisfy { done.contains($0) || services[$0] == nil } ?? true
      }
      // Cycles in a file are rejected on load. A cycle reconstructed from labels becomes one group.
      let wave = ready.isEmpty ? left : ready
      result.append(wave)
      done.formUnion(wave)
      left.removeAll(where: wave.contains)
    }
    return result
  }
}
