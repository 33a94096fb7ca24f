import DockerCLI
import EngineTypes
import SimBase

/// Makes the implicit parts of a Compose file explicit: resource names, the default network and implied dependencies.
///
/// Source: compose-spec/compose-go `loader/normalize.go`.
struct ComposeNormalizer {
  let name: String
  let environment: ComposeProjectVariables

  func normalize(_ document: JSON) throws(CLIError) -> JSON {
    var document = document
    var usesDefault = false
    if let services = document[field: "services"] {
      document[field: "services"] = try services.mapValues { (_, value) throws(CLIError) in
        var service = value.fields == nil ? JSON.object([]) : value
        if service[field: "network_mode"] == nil, service[field: "provider"] == nil {
          let networks = service["networks"].fields ?? []
          if networks.isEmpty { service[field: "networks"] = ["default": .null] }
          if networks.isEmpty || networks.contains(where: { $0.key == "default" }) { usesDefault = true }
        }
        return normalizedService(service)
      }
    }
    if usesDefault {
      var networks = document[field: "networks"] ?? .object([])
      if networks[field: "default"] == nil { networks[field: "default"] = .null }
      document[field: "networks"] = networks
    }
    for section in ["networks", "volumes", "configs", "secrets"] {
      guard let entries = document[field: section] else { continue }
      document[field: section] = try entries.mapValues { (key, value) throws(CLIError) in
        var value = value.fields == nil ? JSON.object([]) : value
        if value["name"].string == nil {
          value[field: "name"] = .string(value["external"].bool == true ? key : "\(name)_\(key)")
        }
        return value
      }
    }
    return document
  }

  private func normalizedService(_ service: JSON) -> JSON {
    var service = service
    if service["pull_policy"].string == "if_not_present" { service[field: "pull_policy"] = "missing" }
    if var build = service[field: "build"], build.fields != nil {
      if build[field: "dockerfile"] == nil, build[field: "dockerfile_inline"] == nil {
        build[field: "dockerfile"] = "Dockerfile"
      }
      if let arguments = build[field: "args"] {
        build[field: "args"] = fillValuelessVariablesFromEnvironment(arguments, keepsUnresolved: false)
      }
      service[field: "build"] = build
    }
    if let variables = service[field: "environment"] {
      service[field: "environment"] = fillValuelessVariablesFromEnvironment(variables, keepsUnresolved: true)
    }
    let found = impliedDependencies(service)
    if !found.isEmpty {
      var all = service[field: "depends_on"] ?? .object([])
      for (name, restarts) in found where all[field: name] == nil {
        all[field: name] = ServiceDependency(condition: "service_started", restarts: restarts).json
      }
      service[field: "depends_on"] = all
    }
    return service
  }

  /// Returns the services that a service depends on through `links`, shared namespaces or `volumes_from`. `restarts`
  /// says whether the service restarts when that dependency does.
  private func impliedDependencies(_ service: JSON) -> [(name: String, restarts: Bool)] {
    var result = service["links"].stringElements.map { ($0.splitOnce(":")?.before ?? $0, true) }
    for key in ["network_mode", "ipc", "pid", "uts", "cgroup"] {
      if let text = service[key].string, text.hasPrefix("service:") { result.append((String(text.dropFirst(8)), true)) }
    }
    for text in service["volumes_from"].stringElements where !text.hasPrefix("container:") {
      result.append((text.splitOnce(":")?.before ?? text, false))
    }
    return result
  }

  /// Gives each variable that is listed without a value its value from the project's environment. A variable that is
  /// not set there is kept as null if `keepsUnresolved` is true, and is removed otherwise.
  private func fillValuelessVariablesFromEnvironment(_ json: JSON, keepsUnresolved keepsEmpty: Bool) -> JSON {
    var result: [JSON.Field] = []
    for field in ComposeValueConverter.keyValuePairsAsObject(json).fields ?? [] {
      if !field.value.isNull {
        result.append(field)
      } else if let value = environment[field.key] {
        result.append(.init(field.key, .string(value)))
      } else if keepsEmpty {
        result.append(field)
      }
    }
    return .object(result)
  }
}
