import Applications
import EngineAPI
import EngineTypes
import ExperimentPlanning
import SimBase
import SimKernel
import SwarmModel
import SwarmStore

/// The services and tasks that a manager knows at one moment.
struct SwarmStateSnapshot: Equatable {
  struct Task: Equatable {
    let id: String
    /// The name of the task's node; empty while the task is unassigned.
    let node: String
    let state: String
    let isWanted: Bool
    let error: String

    var isBeforeRunning: Bool { ["assigned", "accepted", "preparing", "ready", "starting"].contains(state) }
    var isRunning: Bool { isWanted && state == "running" }
  }

  /// The specs of the services by name.
  private(set) var specs: [String: Shared<ServiceSpec>] = [:]
  /// The state and the message of each service's last update, if it has had one.
  private(set) var updates: [String: UpdateStatus] = [:]
  /// The tasks of each service that has any, least recently updated first.
  private var tasksByService: [String: [Task]] = [:]
  /// The number of running tasks on each node that has any, by the node's name.
  private(set) var runningTaskCounts: [String: Int] = [:]
  let readyNodeNames: [String]

  /// Fetches the services and tasks from a manager's Engine API. `nodeNames` maps node IDs to names.
  init(on backend: any ExperimentBackend, at manager: HostID, nodeNames: SortedMap<String, String>)
    throws(ExperimentError)
  {
    let objects = try backend.callEngineAPI(method: "GET", path: "/services", at: manager).array ?? []
    let nodes = try backend.callEngineAPI(method: "GET", path: "/nodes", at: manager).array ?? []
    let tasks = try backend.callEngineAPI(method: "GET", path: "/tasks", at: manager).array ?? []
    readyNodeNames = nodes.filter { $0["Status"]["State"] == "ready" }.compactMap { nodeNames[$0["ID"].string ?? ""] }
    var serviceNames: [String: String] = [:]
    for object in objects {
      let name = object["Spec"]["Name"].string ?? ""
      serviceNames[object["ID"].string ?? ""] = name
      specs[name] = Shared(ServiceSpec(examining: object["Spec"]))
      let state = (0...UpdateState.rollbackCompleted.rawValue).compactMap(UpdateState.init).first {
        $0.apiName == object["UpdateStatus"]["State"].string
      }
      addUpdate(state, message: object["UpdateStatus"]["Message"].string, toService: name)
    }
    let versions = tasks.map { $0["Version"]["Index"].int ?? 0 }
    for index in tasks.indices.sorted(by: { versions[$0] < versions[$1] }) {
      let object = tasks[index]
      let task = Task(
        id: object["ID"].string ?? "", node: nodeNames[object["NodeID"].string ?? ""] ?? "",
        state: object["Status"]["State"].string ?? "",
        isWanted: ["running", "ready"].contains(object["DesiredState"].string),
        error: object["Status"]["Err"].string ?? "")
      add(task, toService: serviceNames[object["ServiceID"].string ?? ""] ?? "")
    }
  }

  /// Reads the services and tasks from a simulated manager's store, which is much cheaper than its Engine API.
  init(of store: Store, nodeNames: SortedMap<String, String>) {
    var names = SortedMap<NodeID, String>()
    for id in store.nodes.keys { names[id] = nodeNames[id.description] }
    readyNodeNames = store.nodes.values.filter { $0.value.status.state == .ready }.compactMap { names[$0.value.id] }
    for service in store.services.values {
      let name = service.value.name
      specs[name] = service.value.spec
      addUpdate(service.value.updateStatus?.state, message: service.value.updateStatus?.message, toService: name)
      for stored in store.tasks(of: service.value.id).sorted(by: { $0.value.meta.version < $1.value.meta.version }) {
        let task = Task(
          id: stored.value.id.description, node: stored.value.nodeID.flatMap { names[$0] } ?? "",
          state: stored.value.status.state.apiName,
          isWanted: stored.value.desiredState == .running || stored.value.desiredState == .ready,
          error: stored.value.status.error)
        add(task, toService: name)
      }
    }
  }

  private mutating func addUpdate(_ state: UpdateState?, message: String?, toService service: String) {
    guard let state, state != .unknown else { return }
    var status = UpdateStatus()
    status.state = state
    status.message = message ?? ""
    updates[service] = status
  }

  private mutating func add(_ task: Task, toService service: String) {
    tasksByService[service, default: []].append(task)
    if task.isRunning { runningTaskCounts[task.node, default: 0] += 1 }
  }

  func tasks(of service: String) -> [Task] { tasksByService[service] ?? [] }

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
