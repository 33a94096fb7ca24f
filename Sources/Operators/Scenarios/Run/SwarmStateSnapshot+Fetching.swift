import Applications
import EngineTypes
import ExperimentPlanning
import Harm
import SimBase
import SimKernel

extension SwarmStateSnapshot {
  /// Fetches the services and tasks from a manager's Engine API. `nodeNames` maps node IDs to names.
  init(on backend: any ExperimentBackend, at manager: HostID, nodeNames: SortedMap<String, String>)
    throws(ExperimentError)
  {
    if let store = backend.store(ofLeader: manager) {
      self.init(of: store, nodeNames: nodeNames)
      return
    }
    func list(_ path: String) throws(ExperimentError) -> [JSON] {
      try backend.callEngineAPI(method: "GET", path: path, at: manager).array ?? []
    }
    try self.init(services: list("/services"), nodes: list("/nodes"), tasks: list("/tasks"), nodeNames: nodeNames)
  }
}
