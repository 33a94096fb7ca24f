import EngineTypes
import SimBase
import SimKernel

/// The services and tasks that a manager knows at one moment.
struct SwarmView {
  struct Task {
    let id: String
    let service: String
    /// Its node's name; empty before it has one.
    let node: String
    let state: String
    let isWanted: Bool
    let error: String

    var isRunning: Bool { isWanted && state == "running" }
  }

  /// The services' objects, by name.
  let services: Table<String, JSON>
  /// Oldest first.
  let tasks: [Task]

  /// `nodeNames` are by node ID.
  init(on testbed: any Testbed, at manager: HostID, nodeNames: Table<String, String>) throws(ExperimentError) {
    let objects = try testbed.call("GET", "/services", at: manager).array ?? []
    services = Table(objects.map { ($0["Spec"]["Name"].string ?? "", $0) })
    let names = Table(services.map { ($0.value["ID"].string ?? "", $0.key) })
    let all = try testbed.call("GET", "/tasks", at: manager).array ?? []
    tasks = all.sorted { $0["Version"]["Index"].int ?? 0 < $1["Version"]["Index"].int ?? 0 }.map { task in
      Task(
        id: task["ID"].string ?? "", service: names[task["ServiceID"].string ?? ""] ?? "",
        node: nodeNames[task["NodeID"].string ?? ""] ?? "", state: task["Status"]["State"].string ?? "",
        isWanted: ["running", "ready"].contains(task["DesiredState"].string), error: task["Status"]["Err"].string ?? "")
    }
  }

  func tasks(of service: String) -> [Task] { tasks.filter { $0.service == service } }

  /// The nodes on which a service's tasks run, in order, each once.
  func nodes(of service: String) -> [String] { Set(tasks(of: service).filter(\.isRunning).map(\.node)).sorted() }

  /// The latest error among a service's tasks; those that are still wanted come first.
  func lastError(of service: String) -> String? {
    let failing = tasks(of: service).filter { !$0.error.isEmpty }
    return (failing.last(where: \.isWanted) ?? failing.last)?.error
  }
}
