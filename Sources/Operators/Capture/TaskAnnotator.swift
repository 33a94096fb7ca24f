import Causes
import DockerCLI
import EngineTypes
import SimBase

/// Adds to a task what a restore must know of its earlier spec and its history, which a capture leaves out.
struct TaskAnnotator {
  private let services: SortedMap<String, JSON>
  /// The last change that made the scheduler run: a node was written, or a task was created or ended.
  private let lastSchedulingPass: Timestamp?

  private static let templateFields: [String] = [
    "ContainerSpec", "ForceUpdate", "LogDriver", "Networks", "Placement", "Resources", "RestartPolicy",
  ]

  init(_ listing: SwarmListing) {
    services = SortedMap(listing.services.map { ($0["ID"].text, $0) })
    let nodeWrites: [JSON] = listing.nodes.map { $0["UpdatedAt"] }
    let creations: [JSON] = listing.tasks.filter { !$0["Slot"].isNull }.map { $0["CreatedAt"] }
    let ends: [JSON] = listing.tasks.filter { $0["DesiredState"] == "shutdown" }.map { $0["Status"]["Timestamp"] }
    lastSchedulingPass = (nodeWrites + creations + ends).compactMap(Self.time).max()
  }

  /// Returns the task with the keys that only a capture has, where they apply.
  func annotate(_ task: JSON) -> JSON {
    guard let service = services[task["ServiceID"].text] else { return task }
    var result: JSON = task
    let outdated = Self.differingFields(of: task, from: service["Spec"])
    if outdated.isEmpty {
      result[field: "Spec"] = ["ContainerSpec": ["Image": task["Spec"]["ContainerSpec"]["Image"]]]
    } else {
      result[field: "OutdatedFields"] = .array(outdated.map(JSON.string))
      let previous = service["PreviousSpec"]
      if !previous.isNull, Self.differingFields(of: task, from: previous).isEmpty {
        result[field: "HasPreviousSpec"] = true
      }
    }
    result[field: "Failure"] = TaskFailure.captureValue(ofListed: task)
    let status: JSON = task["Status"]
    // The scheduler's errors have only fixed phrases and numbers of nodes, so they hold no credential.
    if status["State"] == "pending", status["Err"].string?.hasPrefix("no suitable node") == true {
      result[field: "SchedulerError"] = status["Err"]
      if isNoLongerRetried(task, of: service) { result[field: "FinalSchedulerError"] = status["Err"] }
    }
    return result
  }

  private static func differingFields(of task: JSON, from spec: JSON) -> [String] {
    templateFields.filter { task["Spec"][$0] != spec["TaskTemplate"][$0] }
  }

  /// After any update of a service, the scheduler tries its pending tasks only once more. The Engine API does not show
  /// this, so it is inferred from times. A new leader also writes to every service, but then renews the errors of the
  /// tasks that it retries.
  private func isNoLongerRetried(_ task: JSON, of service: JSON) -> Bool {
    guard !service["PreviousSpec"].isNull, service["UpdateStatus"]["State"].string?.hasPrefix("rollback") != true,
      let lastError = Self.time(task["Status"]["Timestamp"]),
      let lastWrite = CapturedSwarm.lastWrite(ofService: service),
      let lastSchedulingPass
    else { return false }
    return lastError < lastWrite && lastWrite < lastSchedulingPass
  }

  private static func time(_ value: JSON) -> Timestamp? { value.string.flatMap { Timestamp(rfc3339: $0) } }
}
