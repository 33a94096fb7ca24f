import Capture
import Causes
import DockerCLI
import EngineAPI
import EngineTypes
import SimBase
import SwarmModel
import SwarmWorker

/// What one task of a captured swarm shows about its node and its spec.
struct TaskRecord: Sendable {
  /// The spec that a task ran with.
  struct Version: Sendable {
    enum Origin { case current, previous, earlier }

    let origin: Origin
    /// Of an earlier spec, only the image, the mounts and the log driver are the task's own.
    let spec: ServiceSpec
    let needs: [TaskNeed]

    init(_ origin: Origin, _ spec: ServiceSpec) {
      self.origin = origin
      self.spec = spec
      needs = TaskNeed.all(of: spec.task)
    }

    var image: String { spec.task.container?.image ?? "" }
  }

  let id: String?
  /// The name of the task's machine.
  let node: String
  /// The slot's number, or the machine's name for a global service.
  let slot: String
  let version: Version
  let state: TaskState
  /// Nil if the task did not fail, or if the capture does not say why.
  let failure: TaskFailure?
  let exitCode: Int?
  /// Whether no later task of its slot runs.
  let isLatest: Bool
  /// How long before the capture the task was created.
  let age: Duration
  /// How long before the capture it reached its state.
  let statusAge: Duration
  private let hadContainer: Bool
  private let failedMountTarget: String?

  /// The parts of a task template whose change does not alter what a container does.
  private static let neutralFields: Set<String> = ["Placement", "RestartPolicy", "ForceUpdate"]

  init(_ task: JSON, node: String, isLatest: Bool, current: Version, previous: Version?, capturedAt: Timestamp?) {
    func age(of time: JSON) -> Duration {
      guard let capturedAt, let time = time.string.flatMap({ Timestamp(rfc3339: $0) }) else { return .zero }
      return max(.zero, min(capturedAt - time, .hours(1_000_000)))
    }
    let status = task["Status"]
    id = task["ID"].string
    self.node = node
    slot = current.spec.mode.isGlobal ? node : String(task["Slot"].int ?? 0)
    self.isLatest = isLatest
    self.age = age(of: task["CreatedAt"])
    statusAge = age(of: status["Timestamp"])
    state = TaskState(capturedName: status["State"])
    failure = TaskFailure(captured: task)
    exitCode = failure?.exitCode ?? status["ContainerStatus"]["ExitCode"].int.map { Int(clamping: $0) }
    hadContainer = status["ContainerStatus"]["ContainerID"].string?.isEmpty == false
    failedMountTarget = task["Failure"]["MountTarget"].string
    let image = task["Spec"]["ContainerSpec"]["Image"].string ?? current.image
    if task["HasPreviousSpec"] == true, let previous, !Self.neutralFields.isSuperset(of: task["OutdatedFields"].strings)
    {
      version = previous
    } else if image == current.image, Self.neutralFields.isSuperset(of: task["OutdatedFields"].strings) {
      version = current
    } else {
      version = Version(.earlier, ServiceSpec(examining: ["TaskTemplate": task["Spec"]]))
    }
  }

  var hasFailed: Bool { state == .failed || state == .rejected }

  /// Whether a task that has failed did so before its program ran.
  var hasFailedAtStart: Bool { failure.map { !$0.kind.isAfterStart } ?? (state == .rejected) }

  /// How long the program of an ended task ran. The task may also have waited for its restart delay.
  var lifetime: Duration { max(.seconds(1), age - statusAge - version.spec.task.restartDelay) }

  /// Whether the task ended within the last ten minutes, or is the last that its slot has tried.
  var isRecent: Bool { isLatest || statusAge < .minutes(10) }

  /// Whether the program was started. A task that was shut down early may only have been ready.
  var hasStarted: Bool {
    if state == .running || state == .complete || failure?.kind.isAfterStart == true { return true }
    return state == .shutdown && hadContainer && lifetime > .seconds(15)
  }

  /// The needs that the node has met. The engine checks images and bind sources when it creates a container.
  var metNeeds: [TaskNeed] {
    if hasStarted { return version.needs }
    guard hadContainer || state == .failed else { return [] }
    return version.needs.filter { need in
      switch need {
      case .image, .bindSource: true
      case .volume, .logs: false
      }
    }
  }

  /// The need for whose lack the task failed; nil if it has failed for another reason, or not at all.
  var lackedNeed: TaskNeed? {
    guard let kind = failure?.kind else { return nil }
    let candidates = version.needs.filter { need in
      switch need {
      case .image: kind.isFailedPull
      case .bindSource: kind == .bindSourceMissing
      case .volume: kind == .volumeNotMounted || kind == .pluginMissing
      case .logs: kind == .logCollectorUnreachable || kind == .pluginMissing
      }
    }
    let named = version.spec.task.container?.mounts.first { $0.target == failedMountTarget }.flatMap { TaskNeed($0) }
    return candidates.first { $0 == named } ?? candidates.first
  }
}

extension TaskState {
  init(capturedName name: JSON) { self = Self.allCases.first { $0.apiName == name.string } ?? .new }
}
