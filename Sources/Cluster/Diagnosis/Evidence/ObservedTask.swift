import Causes
import EngineTypes
import SimBase
import SwarmModel

/// A task as its manager lists it, with what was read about it besides.
package struct ObservedTask {
  /// What `docker inspect` says of a task's container.
  package struct ContainerState {
    let isOOMKilled: Bool
    let isUnhealthy: Bool
    /// The output of the last health check, if that failed.
    let healthOutput: String?
    /// Whether as many checks have failed in a row as make Swarm stop it.
    let hasUsedUpRetries: Bool

    package init(inspected json: JSON) {
      isOOMKilled = json["State"]["OOMKilled"] == true
      isUnhealthy = json["State"]["Health"]["Status"] == "unhealthy"
      let last = json["State"]["Health"]["Log"].elements.last
      healthOutput = last?["ExitCode"] == 0 ? nil : last?["Output"].string?.trimmed()
      let retries: Int64 = json["Config"]["Healthcheck"]["Retries"].int ?? 0
      let streak: Int64 = json["State"]["Health"]["FailingStreak"].int ?? 0
      hasUsedUpRetries = streak >= (retries > 0 ? retries : 3)
    }
  }

  package let id: String
  /// Such as `web.1`, or `web.node2` in a global service. The tasks that replace each other have the same name.
  package let name: String
  /// The name of its node; nil until it is scheduled.
  package let node: String?
  package let containerID: String?
  let addresses: [String]
  let state: TaskState
  let desiredState: TaskState
  /// Of a capture, only the scheduler's errors are known.
  let error: String
  let failure: TaskFailure?
  /// Whether it failed before it counted as running, so that its health check had never passed.
  let endedWhileStarting: Bool
  let image: String
  /// Whether it has the service's present spec.
  var isCurrent: Bool
  /// Its own spec, if that is not the service's present one. It is null otherwise, and in a capture.
  let earlierSpec: JSON
  let createdAt: Timestamp
  /// When it got its state.
  let changedAt: Timestamp
  /// How far its node's clock must be ahead, judging by the times in its status. Negative if it is behind.
  let clockOffset: Duration

  /// The last lines of its log, oldest first.
  var log: [ObservedLine] = []
  var container: ContainerState?
  /// The TCP ports on which it listens; nil if that is not known, or if it takes any port.
  package var listeningPorts: [UInt16]?
  /// The TCP ports on which it listens only on a loopback address.
  package var loopbackPorts: [UInt16] = []
  /// A port on which it accepts a request and gives no answer.
  package var silentPort: UInt16?
  /// For a task that lacked a bind source: whether its node still lacks one. Only a lab knows.
  package var stillLacksBindSource: Bool?

  var shortContainerID: String { String((containerID ?? "CONTAINER").prefix(12)) }
  package var isWanted: Bool { desiredState <= .complete }
  package var isRunning: Bool { isWanted && state == .running }

  package var lackedBindSource: Bool { failure?.kind == .bindSourceMissing }

  func hasVersion(of other: ObservedTask) -> Bool { isCurrent == other.isCurrent && earlierSpec == other.earlierSpec }

  private static let specFields: [String] = [
    "ContainerSpec", "ForceUpdate", "LogDriver", "Networks", "Placement", "Resources", "RestartPolicy",
  ]
  private static let states: SortedMap<String, TaskState> = SortedMap(TaskState.allCases.map { ($0.apiName, $0) })

  init(_ json: JSON, of service: ServiceSpec, template: JSON, nodeNames: SortedMap<String, String>, isCaptured: Bool) {
    let status = json["Status"]
    let spec = json["Spec"]
    id = json["ID"].string ?? ""
    node = json["NodeID"].string.map { nodeNames[$0] ?? $0 }
    name = "\(service.name).\(service.mode.isGlobal ? node ?? "" : "\(json["Slot"].int ?? 0)")"
    addresses = json["NetworksAttachments"].elements.compactMap { $0["Addresses"][0].string?.prefix(before: "/") }
    containerID = status["ContainerStatus"]["ContainerID"].string.flatMap { $0.isEmpty ? nil : $0 }
    state = Self.states[status["State"].string ?? ""] ?? .new
    desiredState = Self.states[json["DesiredState"].string ?? ""] ?? .running
    error = status["Err"].string ?? json["SchedulerError"].string ?? json["FinalSchedulerError"].string ?? ""
    failure = isCaptured ? Self.capturedFailure(of: json, in: state) : TaskFailure(state: state.apiName, error: error)
    endedWhileStarting = status["Message"] == "starting"
    image = spec["ContainerSpec"]["Image"].string ?? ""
    isCurrent = isCaptured ? json["OutdatedFields"].isNull : Self.specFields.allSatisfy { spec[$0] == template[$0] }
    earlierSpec = isCurrent || isCaptured ? .null : spec

    // The status has the node's time. It was stored between two times of the leader.
    createdAt = json["CreatedAt"].timestamp ?? .distantPast
    let reported = status["Timestamp"].timestamp ?? createdAt
    changedAt = max(createdAt, min(reported, json["UpdatedAt"].timestamp ?? reported))
    clockOffset = reported - changedAt
  }

  /// A capture of the first format has only the exit code.
  private static func capturedFailure(of json: JSON, in state: TaskState) -> TaskFailure? {
    if let kind = json["Failure"]["Kind"].string.flatMap(TaskFailure.Kind.init) {
      return TaskFailure(kind, exitCode: json["Failure"]["ExitCode"].int.map(Int.init))
    }
    if state == .failed, let code = json["Status"]["ContainerStatus"]["ExitCode"].int, (1..<126).contains(code) {
      return TaskFailure(.nonZeroExit, exitCode: Int(code))
    }
    return TaskFailure(state: state.apiName, error: "")
  }
}
