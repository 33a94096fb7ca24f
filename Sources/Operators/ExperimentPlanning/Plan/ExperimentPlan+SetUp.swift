import Applications
import ClusterControl
import Crypto
import EngineTypes
import OSSupport
import Shell
import SimBase
import SimKernel
import SimServers

extension ExperimentPlan {
  /// Restores the captured swarm on a newly formed swarm of this plan's nodes. Returns a line for each difference.
  package func restoreCapturedSwarm(on backend: any ExperimentBackend) throws(ExperimentError) -> [String] {
    guard let restore else { return [] }
    var restorer = SwarmRestorer(plan: self, source: restore, backend: backend)
    try restorer.run()
    return (restore.gaps + restorer.gaps).map(\.printable)
  }

  /// Creates the sources of bind mounts on every node.
  package func copyBindSources(to backend: any ExperimentBackend) throws(ExperimentError) {
    for node in backend.firstNodeNames where !supplies.files.isEmpty {
      do { try backend.applyFileChanges(supplies.files, toNode: node) } catch { throw .cannotTell("\(error)") }
    }
  }

  /// Creates the external networks, secrets and configs that the swarm lacks.
  package func createExternalObjects(on backend: any ExperimentBackend, at manager: HostID) throws(ExperimentError) {
    let data = JSON.string(Base64.encode(PlaceholderFile.contents))
    let objects: [(kind: String, names: [String], field: JSON.Field)] = [
      ("networks", supplies.networks, .init("Driver", "overlay")), ("secrets", supplies.secrets, .init("Data", data)),
      ("configs", supplies.configs, .init("Data", data)),
    ]
    for (kind, names, field) in objects where !names.isEmpty {
      let existing = try backend.callEngineAPI(method: "GET", path: "/" + kind, at: manager).array?.map {
        $0["Name"].string ?? $0["Spec"]["Name"].string
      }
      for name in names where existing?.contains(name) != true {
        // An object with a stack's prefix comes from an earlier deployment of that stack.
        let labels = spec.stacks.filter { name.hasPrefix($0.name + "_") }.prefix(1).map {
          JSON.Field(StackService.stackLabel, .string($0.name))
        }
        let body = JSON.object([.init("Name", .string(name)), .init("Labels", .object(labels)), field])
        try backend.callEngineAPI(method: "POST", path: "/\(kind)/create", body: body, at: manager)
      }
    }
  }

  /// Returns the names of the machines by the IDs of their nodes.
  package func nodeNames(on backend: any ExperimentBackend, at manager: HostID) throws(ExperimentError) -> SortedMap<
    String, String
  > {
    // Captured nodes can share a host name, but no address.
    let renamed = cluster.nodes.filter { $0.hostname ?? $0.name != $0.name && backend.firstNodeNames.contains($0.name) }
    var names = SortedMap<String, String>()
    for node in try backend.callEngineAPI(method: "GET", path: "/nodes", at: manager).array ?? [] {
      let machine = renamed.first { $0.address == node["Status"]["Addr"].string }
      names[node["ID"].string ?? ""] = machine?.name ?? node["Description"]["Hostname"].string ?? ""
    }
    return names
  }
}
