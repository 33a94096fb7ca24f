import ClusterControl
import DockerCLI
import EngineTypes
import SimBase

extension StackService {
  /// Describes a captured service as its stack file would, so that the application is inferred in the same way.
  ///
  /// `networks` has the captured networks by ID, and `configFiles` the path of each config whose content was captured.
  init(_ service: CapturedService, networks: [String: JSON], configFiles: [String: String]) {
    let namespace = service.spec["Labels"][Self.stackLabel].string ?? ""
    let attachments = service.template["Networks"].array ?? service.spec["Networks"].array ?? []
    let joined = attachments.map { networks[$0["Target"].string ?? ""] ?? ["Name": "host"] }
    let names = joined.map { $0["Name"].string ?? "" }
    var definition = Self.definition(of: service)
    definition[field: "networks"] = .object(zip(names, attachments).map { .init($0, ["aliases": $1["Aliases"]]) })
    let files = [("Configs", "/"), ("Secrets", "/run/secrets/")].flatMap { key, folder in
      (service.container[key].array ?? []).compactMap { reference -> (target: String, source: String?)? in
        guard let target = reference["File"]["Name"].string else { return nil }
        return (target.hasPrefix("/") ? target : folder + target, configFiles[reference["ConfigID"].string ?? ""])
      }
    }
    let shortName = String(service.name.trimmingPrefix(namespace + "_"))
    self.init(
      name: service.name, shortName: shortName, stackName: namespace, folder: ExperimentInputReader.capturedFolder,
      definition: definition, networks: names,
      privateNetworks: joined.filter { $0["Labels"][Self.stackLabel].string == namespace }.compactMap {
        $0["Name"].string
      },
      mounts: (service.container["Mounts"].array ?? []).map(Self.mount), injectedFiles: files,
      hostNames: Self.hostNames(of: definition, names: [shortName, service.name]))
  }

  /// Whether the service is known only from a captured swarm, and from no stack file.
  var isCaptured: Bool { folder == ExperimentInputReader.capturedFolder }

  private static let stackLabel: String = "com.docker.stack.namespace"

  private static func definition(of service: CapturedService) -> JSON {
    let container = service.container
    let placement = service.template["Placement"]
    let variables = container["Env"].strings.map { variable in
      let name = variable.prefix { $0 != "=" }
      let kept = readablePart(of: variable).dropFirst(name.count + 1)
      // A variable whose whole value is hidden is still set.
      return JSON.Field(String(name), .string(String(kept.isEmpty ? variable.dropFirst(name.count + 1) : kept)))
    }
    let ports: [JSON] = (service.spec["EndpointSpec"]["Ports"].array ?? []).map {
      [
        "target": $0["TargetPort"], "published": $0["PublishedPort"], "protocol": $0["Protocol"],
        "mode": $0["PublishMode"],
      ]
    }
    let preferences: [JSON] = (placement["Preferences"].array ?? []).map {
      ["spread": $0["Spread"]["SpreadDescriptor"]]
    }
    let deploy: JSON = [
      "mode": .string((service.isGlobal ? "global" : "replicated") + (service.isJob ? "-job" : "")),
      "replicas": .int(min(Int64(InputLimits.tasks), max(0, service.spec["Mode"]["Replicated"]["Replicas"].int ?? 1))),
      "labels": service.spec["Labels"], "endpoint_mode": service.spec["EndpointSpec"]["Mode"],
      "placement": ["constraints": placement["Constraints"], "preferences": .array(preferences)],
    ]
    return [
      "image": .string(String(service.image.prefix { $0 != "@" })), "hostname": container["Hostname"],
      "entrypoint": words(container["Command"]), "command": words(container["Args"]),
      "environment": .object(variables), "labels": container["Labels"], "ports": .array(ports),
      "healthcheck": healthCheck(container["Healthcheck"]), "deploy": deploy,
    ]
  }

  private static func readablePart(of text: String) -> String { HiddenValue(text)?.kept ?? text }

  private static func words(_ list: JSON) -> JSON { list.isNull ? .null : .stringArray(list.strings.map(readablePart)) }

  private static func healthCheck(_ check: JSON) -> JSON {
    if check.isNull { return .null }
    func duration(_ key: String) -> JSON {
      guard let nanoseconds = check[key].int, nanoseconds > 0 else { return .null }
      return .string(min(Duration.hours(24), .nanoseconds(nanoseconds)).description)
    }
    return [
      "disable": .bool(check["Test"][0] == "NONE"), "interval": duration("Interval"),
      "start_period": duration("StartPeriod"), "retries": check["Retries"].int ?? 0 > 0 ? check["Retries"] : .null,
    ]
  }

  private static func mount(_ object: JSON) -> Mount {
    let driver = object["VolumeOptions"]["DriverConfig"]
    let isClusterVolume = object["Type"] == "cluster"
    return Mount(
      type: isClusterVolume ? "volume" : object["Type"].string ?? "bind", source: object["Source"].string ?? "",
      target: cleanPath(object["Target"].string ?? "/"), isWritable: object["ReadOnly"] != true,
      volume: ["driver": isClusterVolume ? "csi" : driver["Name"], "driver_opts": driver["Options"]])
  }
}
