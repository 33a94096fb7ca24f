import SimBase
import Workloads

/// The injected machine faults that are visible to an engine and its containers.
public struct ActiveMachineFaults: Sendable, Equatable {
  public var isDiskFull: Bool = false
  /// Whether the room that a manager reserves for its Raft log is used up too.
  public var isRaftLogFull: Bool = false
  public var isLinkDown: Bool = false
  /// How far the machine's clock is ahead of simulated time.
  public var clockSkew: Duration = .zero

  public init() {}
}

/// A fault that can be injected into a container's main process.
public enum ContainerFault: String, Sendable, CaseIterable {
  case kill = "kill-task"
  case outOfMemory = "oom"
  /// The main process stops responding and ignores every signal but SIGKILL. Other processes keep running.
  case hang
  /// The container's health checks fail, but it keeps serving.
  case unhealthy

  /// Whether the fault persists until it is healed or the container exits.
  public var isPersistent: Bool { self == .hang || self == .unhealthy }
}

public enum TaskReadiness: Sendable {
  /// The task has not passed its first health check yet.
  case awaitingHealth
  /// The swarm routes traffic to the task, but its server is still starting.
  case notListening
  case serving
}

extension Engine {
  /// Returns whether a container's main process is running.
  public func isMainProcessRunning(_ id: ContainerID) -> Bool {
    if case .running? = disk.numbers[id].flatMap({ memory.running[$0]?.phase }) { true } else { false }
  }

  /// Returns whether a container's main process has finished starting and is responsive.
  func isServingRequests(_ containerNumber: ContainerNumber) -> Bool {
    memory.running.read(containerNumber) { $0.hungAt == nil && $0.isServing } ?? false
  }

  /// Calls `visit` for each task whose process exists. The readiness is nil if it is paused, hung, stopping or unhealthy.
  public func forEachRunningTask(_ visit: (TaskIdentity, TaskReadiness?) -> Void) {
    if memory.running.isEmpty { return }
    for number in memory.running.keys where memory.running.read(number, { $0.phase == .running }) == true {
      guard let task = disk.containers[existing: number].task else { continue }
      visit(task.value, readiness(ofRunningContainer: number))
    }
  }

  private func readiness(ofRunningContainer number: ContainerNumber) -> TaskReadiness? {
    let works = memory.running.read(number) { $0.pausedAt == nil && $0.hungAt == nil && !$0.isStopRequested }
    if works != true { return nil }
    switch disk.containers[existing: number].health?.status {
    case .starting?: return .awaitingHealth
    case .unhealthy?: return nil
    default: return memory.running.read(number) { $0.hasFinishedStarting } == true ? .serving : .notListening
    }
  }

  /// Calls `visit` for each task whose process exists, even if it is paused, hung or stopping.
  public func forEachTaskWithProcess(_ visit: (TaskIdentity, _ isServing: Bool) -> Void) {
    for number in memory.running.keys where memory.running[existing: number].phase == .running {
      guard let task = disk.containers[existing: number].task else { continue }
      visit(task.value, memory.running.read(number) { $0.hasFinishedStarting } == true)
    }
  }

  public mutating func injectFault(
    _ fault: ContainerFault, into id: ContainerID, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    guard isMainProcessRunning(id), let number = disk.numbers[id] else { return }
    switch fault {
    case .kill, .outOfMemory:
      if fault == .outOfMemory { recordOutOfMemory(number, at: now, into: &out) }
      deliverSignal(.kill, to: number, at: now, into: &out)
    case .hang: memory.running[existing: number].hungAt = now
    case .unhealthy: memory.running[existing: number].failsProbes = true
    }
    rescheduleContainerTimer(number)
  }

  public mutating func healFault(
    _ fault: ContainerFault, of id: ContainerID, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    guard isMainProcessRunning(id), let number = disk.numbers[id] else { return }
    memory.running.update(number) { run in
      if fault == .unhealthy { run.failsProbes = false }
      if fault == .hang, let since = run.hungAt.take() { run.simulated?.process?.postponeDeadlines(by: now - since) }
    }
    deliverQueuedNetworkEvents(of: number, at: now, into: &out)
    rescheduleContainerTimer(number)
  }

  /// Sets the injected faults, such as clock skew or a full disk, of the lab node that this container represents.
  public mutating func setMachineFaults(_ condition: ActiveMachineFaults, ofNode id: ContainerID) {
    memory.nodeConditions[id] = condition == ActiveMachineFaults() ? nil : condition
  }

  func machineFaults(in container: ContainerID) -> ActiveMachineFaults { memory.nodeConditions[container] ?? condition }

  /// Throws "no space left on device" for the system call `call` if the disk is full.
  func checkDiskSpace(forSystemCall call: @autoclosure () -> String) throws(EngineError) {
    if condition.isDiskFull { throw .system("\(call()): no space left on device") }
  }
}
