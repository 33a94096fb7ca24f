import DockerCLI
import EngineTypes
import SimBase

/// What compose files come to: services, and what they share.
struct Project: Sendable {
  var name: String
  /// What relative paths are relative to.
  var folder = ""
  /// The files' absolute paths.
  var files: [String] = []
  /// The files of `--env-file` as they were named.
  var environmentFiles: [String] = []
  var services = Table<String, Service>()
  /// Services whose profile nobody asked for, or that were not named.
  var disabled = Table<String, Service>()
  var profiles: [String] = []
  /// By their key in the file; each has a `name`.
  var networks = Table<String, JSON>()
  var volumes = Table<String, JSON>()
  var secrets = Table<String, JSON>()
  var configs = Table<String, JSON>()
  /// What secrets and configs hold that take it of a variable, by `secrets.NAME` and `configs.NAME`.
  var contents = Table<String, String>()
  var extensions: [JSON.Field] = []
  /// What stands between the parts of a container's name.
  var separator = "-"

  init(name: String) { self.name = name }

  /// The service of this name; one that is disabled is not there.
  func service(_ name: String) throws(Failure) -> Service {
    guard let found = services[name] else {
      let isDisabled = disabled.contains(name)
      throw Failure("no such service: \(name)\(isDisabled ? ": disabled" : "")")
    }
    return found
  }

  /// The image that a service runs: as named, or made of the two names.
  func image(of service: Service) -> String { service.image ?? "\(name)\(separator)\(service.name)" }

  // MARK: Selection

  /// The project with the profiles of these services on, as naming one asks for it.
  func enabling(_ names: [String]) -> Project {
    var wanted = profiles
    for name in names where !services.contains(name) { wanted += disabled[name]?.profiles ?? [] }
    return names.isEmpty ? self : withProfiles(wanted)
  }

  /// The services that belong to these profiles, or to none.
  func withProfiles(_ profiles: [String]) -> Project {
    var result = self
    result.profiles = profiles
    let all = services.map { $0.value } + disabled.map { $0.value }
    (result.services, result.disabled) = (Table(), Table())
    for service in all {
      let isOn =
        service.profiles.isEmpty || profiles.contains("*") || service.profiles.contains(where: profiles.contains)
      if isOn { result.services[service.name] = service } else { result.disabled[service.name] = service }
    }
    return result
  }

  /// How far a selection of services reaches.
  enum Reach { case dependencies, dependents, none }

  /// The named services and those that they lead to, what they need first; all services where none is named.
  func names(from roots: [String], reaching reach: Reach = .dependencies) throws(Failure) -> [String] {
    var seen: Set<String> = []
    var order: [String] = []
    func visit(_ name: String, isRequired: Bool) throws(Failure) {
      guard let service = services[name] else {
        if isRequired { throw Failure("no such service: \(name)") }
        return
      }
      if !seen.insert(name).inserted { return }
      switch reach {
      case .dependencies:
        for (other, dependency) in service.dependencies { try visit(other, isRequired: dependency.isRequired) }
      case .dependents:
        for (other, value) in services where value.dependencies.contains(name) { try visit(other, isRequired: true) }
      case .none: break
      }
      order.append(name)
    }
    for name in roots.isEmpty ? services.keys : roots { try visit(name, isRequired: true) }
    return order
  }

  /// The project with only these services and what they need.
  func selecting(_ roots: [String], reaching reach: Reach = .dependencies) throws(Failure) -> Project {
    if roots.isEmpty { return self }
    let kept = Set(try names(from: roots, reaching: reach))
    return disabling(services.keys.filter { !kept.contains($0) })
  }

  /// The project without these services, which others then no longer wait for.
  func disabling(_ names: [String]) -> Project {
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

  /// The project without what no service uses.
  var withoutUnused: Project {
    var result = self
    func keep(_ table: Table<String, JSON>, _ used: (Service) -> [String]) -> Table<String, JSON> {
      let names = Set(services.flatMap { used($0.value) })
      return Table(table.filter { names.contains($0.key) }.map { ($0.key, $0.value) })
    }
    func sources(_ json: JSON) -> [String] { (json.array ?? []).compactMap { $0["source"].string } }
    result.networks = keep(networks) { $0.networks }
    result.volumes = keep(volumes) { $0.volumes }
    result.secrets = keep(secrets) { sources($0["secrets"]) + sources($0["build"]["secrets"]) }
    result.configs = keep(configs) { sources($0["configs"]) }
    return result
  }

  // MARK: Order

  /// The services in groups: each needs only services of earlier groups. What real compose does at the same time is a
  /// group here.
  var waves: [[String]] {
    var done: Set<String> = []
    var left = services.keys
    var result: [[String]] = []
    while !left.isEmpty {
      let ready = left.filter { name in
        services[name]?.dependencies.keys.allSatisfy { done.contains($0) || services[$0] == nil } ?? true
      }
      // A circle was refused when the file was read; one out of labels is taken as it is.
      let wave = ready.isEmpty ? left : ready
      result.append(wave)
      done.formUnion(wave)
      left.removeAll(where: wave.contains)
    }
    return result
  }
}
