import Applications
import ClusterControl
import EngineTypes
import OSSupport
import Shell
import SimBase
import SimKernel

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
