import DockerCLI
import EngineTypes
import SimBase

extension ComposeProject {
  /// Reconstructs a project from the labels of its containers, networks and volumes, without a Compose file.
  ///
  /// Source: docker/compose `pkg/compose/compose.go` (`projectFromName`), `down.go` (`getProjectWithResources`).
  init(name: String, from replicas: [ComposeContainer], with engine: DaemonClient) throws(CLIError) {
    self.init(name: name)
    for replica in replicas where !replica.isOneOff {
      let key = replica.service.isEmpty ? replica.name : replica.service
      if services[key] != nil {
        services[key]?.scale += 1
        continue
      }
      var service = ComposeService(name: key, json: ["image": .string(replica.json["Image"].string ?? "")])
      service.scale = 1
      service.dependencies = Self.parseDependsOnLabel(replica.labelValue(ComposeLabel.dependencies))
      services[key] = service
    }
    let filters = APIListFilters(("label", "\(ComposeLabel.project)=\(name)")).query
    for network in try engine.get("/networks", query: filters).array ?? [] {
      networks[network["Labels"][ComposeLabel.network].string ?? ""] = ["name": network["Name"]]
    }
    for volume in try engine.get("/volumes", query: filters)["Volumes"].array ?? [] {
      volumes[volume["Labels"][ComposeLabel.volume].string ?? ""] = ["name": volume["Name"]]
    }
  }

  /// Parses a `depends_on` label such as `db:service_healthy:false,job:service_started:false`.
  private static func parseDependsOnLabel(_ label: String) -> SortedMap<String, ServiceDependency> {
    SortedMap(
      label.split(separator: ",").map { entry in
        let parts = entry.split(separator: ":").map(String.init)
        return (
          parts[0],
          ServiceDependency(
            condition: parts.count > 1 ? parts[1] : "running_or_healthy",
            restarts: parts.count > 2 ? parts[2] == "true" : true, isRequired: false)
        )
      })
  }
}
