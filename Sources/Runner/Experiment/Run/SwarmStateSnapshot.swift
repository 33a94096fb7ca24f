import EngineTypes
import SimBase
import SimKernel
import SwarmModel
import SwarmStore

/// The services and tasks that a manager knows at one moment.
struct SwarmStateSnapshot: Equatable {
  /// The settings and the update status of a service, as far as findings depend on them.
  struct Service: Equatable {
    var isGlobal: Bool = false
    var hasHealthCheck: Bool = false
    var updatesStartFirst: Bool = false
    var constraints: [String] = []
    /// Whether the restart policy has a condition or a maximum number of attempts.
    var limitsRestarts: Bool = false
    /// The state of the last update, as the Engine API names it; empty if there has been none.
    var updateState: String = ""
    var updateMessage: String = ""
  }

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

  /// The services by name.
  private(set) var services: [String: Service] = [:]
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
      services[name] = Service(object)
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
      services[name] = Service(service.value)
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

extension SwarmStateSnapshot.Service {
  fileprivate init(_ object: JSON) {
    let spec = object["Spec"]
    let task = spec["TaskTemplate"]
    let restart = task["RestartPolicy"]
    self.init()
    isGlobal = !spec["Mode"]["Global"].isNull
    hasHealthCheck = !task["ContainerSpec"]["Healthcheck"].isNull
    updatesStartFirst = spec["UpdateConfig"]["Order"] == "start-first"
    constraints = task["Placement"]["Constraints"].array?.compactMap(\.string) ?? []
    limitsRestarts = restart["Condition"].string ?? "any" != "any" || restart["MaxAttempts"].int ?? 0 > 0
    updateState = object["UpdateStatus"]["State"].string ?? ""
    updateMessage = object["UpdateStatus"]["Message"].string ?? ""
  }

  fileprivate init(_ service: SwarmModel.Service) {
    let spec = service.spec.value
    self.init()
    isGlobal = spec.mode == .global
    hasHealthCheck = spec.task.container?.healthcheck != nil
    updatesStartFirst = spec.update?.order == .startFirst
    constraints = spec.task.placement?.constraints ?? []
    if let restart = spec.task.restart { limitsRestarts = restart.condition != .any || restart.maxAttempts ?? 0 > 0 }
    guard let status = service.updateStatus else { return }
    updateState = status.state == .unknown ? "" : status.state.apiName
    updateMessage = status.message
  }
}
