import EngineTypes
import SimBase
import SimKernel

/// The services and tasks that a manager knows at one moment.
struct SwarmStateSnapshot {
  struct Task {
    let id: String
    let service: String
    /// The name of the task's node; empty while the task is unassigned.
    let node: String
    let state: String
    let isWanted: Bool
    let error: String

    var isBeforeRunning: Bool { ["assigned", "accepted", "preparing", "ready", "starting"].contains(state) }
    var isRunning: Bool { isWanted && state == "running" }
  }

  /// The services as the Engine API returns them, by name.
  let services: SortedMap<String, JSON>
  /// All tasks, least recently updated first.
  let tasks: [Task]
  let readyNodeNames: [String]

  /// Fetches the services and tasks from a manager. `nodeNames` maps node IDs to names.
  init(on backend: any ExperimentBackend, at manager: HostID, nodeNames: SortedMap<String, String>)
    throws(ExperimentError)
  {
    let objects = try backend.callEngineAPI(method: "GET", path: "/services", at: manager).array ?? []
    services = SortedMap(objects.map { ($0["Spec"]["Name"].string ?? "", $0) })
    let names = SortedMap(services.map { ($0.value["ID"].string ?? "", $0.key) })
    let nodes = try backend.callEngineAPI(method: "GET", path: "/nodes", at: manager).array ?? []
    readyNodeNames = nodes.filter { $0["Status"]["State"] == "ready" }.compactMap { nodeNames[$0["ID"].string ?? ""] }
    let all = try backend.callEngineAPI(method: "GET", path: "/tasks", at: manager).array ?? []
    tasks = all.sorted { $0["Version"]["Index"].int ?? 0 < $1["Version"]["Index"].int ?? 0 }.map { task in
      Task(
        id: task["ID"].string ?? "", service: names[task["ServiceID"].string ?? ""] ?? "",
        node: nodeNames[task["NodeID"].string ?? ""] ?? "", state: task["Status"]["State"].string ?? "",
        isWanted: ["running", "ready"].contains(task["DesiredState"].string), error: task["Status"]["Err"].string ?? "")
    }
  }

  func tasks(of service: String) -> [Task] { tasks.filter { $0.service == service } }

  /// Returns the sorted, distinct names of the nodes that run a service's tasks.
  func runningNodeNames(of service: String) -> [String] {
    Set(tasks(of: service).filter(\.isRunning).map(\.node)).sorted()
  }

  /// Returns the latest error of a service's tasks, preferring tasks whose desired state is running or ready.
  func lastError(of service: String) -> String? {
    let failing = tasks(of: service).filter { !$0.error.isEmpty }
    return (failing.last(where: \.isWanted) ?? failing.last)?.error
  }
}
