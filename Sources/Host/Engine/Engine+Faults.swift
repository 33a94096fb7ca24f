import SimBase
import Workloads

/// The faults of a machine that its engine and containers notice.
public struct MachineCondition: Sendable, Equatable {
  public var isDiskFull: Bool = false
  /// How far its clock is ahead.
  public var clockSkew: Duration = .zero

  public init() {}
}

/// What can be done to the program in a container.
public enum ContainerFault: String, Sendable, CaseIterable {
  case kill = "kill-task"
  case outOfMemory = "oom"
  /// It answers nothing and ignores every signal but SIGKILL. Other programs in its container go on.
  case hang
  /// Its health checks fail, while it goes on serving.
  case unhealthy

  /// Whether it lasts until it is healed, or the container ends.
  public var lasts: Bool { self == .hang || self == .unhealthy }
}

public enum TaskReadiness: Sendable {
  /// It has yet to pass its first health check.
  case awaitingHealth
  /// The swarm sends it traffic, but its server is still starting.
  case notListening
  case serving
}

extension Engine {
  /// Whether the main program of a container runs.
  public func isAlive(_ id: ContainerID) -> Bool {
    if case .running? = disk.numbers[id].flatMap({ memory.running[$0]?.phase }) { true } else { false }
  }

  /// Whether the main program of a container has finished starting, and answers.
  func isAnswering(_ number: ContainerNumber) -> Bool {
    memory.running[number].map { $0.hungAt == nil && $0.process?.isServing ?? false } ?? false
  }

  /// Visits the containers of tasks that run, and tells of each whether it does its work.
  public func forEachRunningTask(_ visit: (_ service: String, TaskReadiness) -> Void) {
    if memory.running.isEmpty { return }
    for number in memory.running.keys {
      let works = memory.running.read(number) {
        $0.phase == .running && $0.pausedAt == nil && $0.hungAt == nil && !$0.isStopAsked
      }
      guard works == true, let task = disk.containers[existing: number].task else { continue }
      switch disk.containers[existing: number].health?.status {
      case .starting?: visit(task.value.serviceName, .awaitingHealth)
      case .unhealthy?: break
      default:
        visit(
          task.value.serviceName,
          memory.running.read(number) { $0.process?.isStarting } ?? true ? .notListening : .serving)
      }
    }
  }

  public mutating func inject(
    _ fault: ContainerFault, into id: ContainerID, at now: Instant, into out: inout Outbox<EngineNotice>
  ) {
    guard isAlive(id), let number = disk.numbers[id] else { return }
    switch fault {
    case .kill, .outOfMemory:
      if fault == .outOfMemory { noteOutOfMemory(number, at: now, into: &out) }
      deliver(.kill, to: number, at: now, into: &out)
    case .hang: memory.running[existing: number].hungAt = now
    case .unhealthy: memory.running[existing: number].failsProbes = true
    }
    reschedule(number)
  }

  public mutating func heal(
    _ fault: ContainerFault, of id: ContainerID, at now: Instant, into out: inout Outbox<EngineNotice>
  ) {
    guard isAlive(id), let number = disk.numbers[id] else { return }
    memory.running.update(number) { run in
      if fault == .unhealthy { run.failsProbes = false }
      if fault == .hang, let since = run.hungAt.take() { run.process?.freeze(for: now - since) }
    }
    deliverHeldEvents(of: number, at: now, into: &out)
    reschedule(number)
  }

  /// Sets the condition of the node that a container stands for.
  public mutating func setCondition(_ condition: MachineCondition, ofNode id: ContainerID) {
    memory.nodeConditions[id] = condition == MachineCondition() ? nil : condition
  }

  func condition(in container: ContainerID) -> MachineCondition { memory.nodeConditions[container] ?? condition }

  /// Throws what a system call says on a full disk.
  func checkDiskSpace(for call: @autoclosure () -> String) throws(EngineError) {
    if condition.isDiskFull { throw .system("\(call()): no space left on device") }
  }
}
