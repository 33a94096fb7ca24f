import Engine
import EngineAPI
import EngineTypes
import OSSupport
import SimBase
import SwarmModel

/// A service of a captured swarm, with the tasks that a lab restores.
package struct CapturedService: Sendable {
  package struct Task: Sendable {
    package let slot: Int64
    /// The captured ID of the task's node; nil if it has none.
    package var node: String?
    package var state: TaskState
    package let desiredState: TaskState
    package let image: String
    /// The fields of the service's task template that have changed since the task was created.
    let outdatedFields: [String]
    /// The error of a pending task that the scheduler no longer retries; nil for any other task.
    let finalSchedulerError: String?
    let hasPreviousSpec: Bool
    /// Whether the task has been waiting for an address.
    let isStarved: Bool
    /// The error and the exit code of a task that has failed.
    let failure: (error: String, exitCode: Int?)?

    package var isWanted: Bool { desiredState <= .complete && !state.isTerminal }
    package var isRunning: Bool { isWanted && state == .running }
    var isPendingWithCurrentSpec: Bool { isWanted && state == .pending && outdatedFields.isEmpty }
  }

  /// The service as `GET /services` lists it. Its parts are sent on as they are, so that no field is lost.
  let object: JSON
  /// The Raft index of the service's last change.
  let version: Int64
  let updateState: String
  package let spec: ServiceSpec
  package let history: ServiceHistory
  /// One task for each slot, and the pending replacements of a stuck start-first update.
  package private(set) var tasks: [Task] = []
  /// Whether an update waits for a new task that cannot be placed.
  private(set) var isUpdateStuck: Bool = false
  /// What the tasks of each of its images did.
  private(set) var programs: [CapturedEnvironment.Program] = []

  /// `usableNodes` has the IDs of the nodes that are neither down nor drained.
  init(
    _ object: JSON, tasks objects: [JSON], ended: [JSON], machines: [String: String], usableNodes: Set<String>,
    capturedAt: Timestamp?
  ) {
    self.object = object
    spec = ServiceSpec(examining: object["Spec"])
    history = ServiceHistory(
      of: object, spec: spec, tasks: objects, ended: ended, machines: machines, capturedAt: capturedAt)
    version = object["Version"]["Index"].int ?? 0
    updateState = object["UpdateStatus"]["State"].string ?? ""
    let iteration = object["JobStatus"]["JobIteration"]["Index"].int ?? 0
    let all = objects.filter { $0["JobIteration"]["Index"].int ?? 0 == iteration }
      .map { Task($0, serviceImage: image, history: history, capturedAt: capturedAt) }
      .filter { $0.desiredState != .remove }
    let isFailing = history.isFailing
    // An unchanged deployment clears the status of an update, although the update goes on.
    let hasTasksToReplace = all.contains { $0.isWanted && $0.outdatedFields.contains { $0 != "Placement" } }
    let isUnfinished = isUpdating || (updateState.isEmpty && hasTasksToReplace)
    isUpdateStuck = isUnfinished && !spec.mode.isJob && all.contains(where: \.isPendingWithCurrentSpec)
    var slots = SortedMap<String, Task>()
    for var task in all {
      // A task that has ended holds its slot until the swarm replaces it.
      if task.state.isTerminal, task.desiredState <= .running { task.state = .assigned }
      if task.isWanted, let node = task.node, !usableNodes.contains(node) {
        // The swarm was about to move this task.
        if spec.mode.isGlobal { continue }
        task.node = nil
        task.state = .pending
      }
      // Only a task that is restored on its node is spared what keeps others from starting there.
      if isFailing, task.isWanted, task.state < .running { task.state = .pending }
      if task.desiredState > .complete, !task.state.isTerminal { task.state = .shutdown }
      let key = slotKey(of: task)
      if task.rank > slots[key]?.rank ?? -1 { slots[key] = task }
    }
    let replacements = all.filter { $0.isPendingWithCurrentSpec && slots[slotKey(of: $0)]?.isRunning == true }
    tasks = slots.values + (isUpdateStuck ? replacements : [])
    programs = Set(all.map(\.image) + [image]).sorted().map { image in
      Self.program(of: container, image: image, outcome: outcome(of: all.filter { $0.image == image }))
    }
    if let previous = history.previousSpec?.task.container {
      programs.append(Self.program(of: previous, image: previous.image, outcome: spec.mode.isJob ? .completes : .runs))
    }
  }

  private static func program(
    of container: SwarmModel.ContainerSpec, image: String, outcome: CapturedEnvironment.Outcome
  )
    -> CapturedEnvironment.Program
  {
    CapturedEnvironment.Program(
      image: image, commandLine: container.command + container.args, configs: container.configs.map(\.configName),
      settings: [], outcome: outcome)
  }

  package var name: String { spec.name }
  package var container: SwarmModel.ContainerSpec { spec.task.container ?? .init() }
  package var image: String { container.image }
  package var isRunning: Bool { tasks.contains(where: \.isRunning) }
  var isUpdatePaused: Bool { ["paused", "rollback_paused"].contains(updateState) }
  package var isUpdating: Bool { ["updating", "rollback_started"].contains(updateState) }
  /// The state of the update in the lab; nil if the lab begins with every task up to date.
  var restoredUpdateState: String? {
    guard isUpdatePaused || isUpdateStuck else { return nil }
    return updateState.isEmpty ? "updating" : updateState
  }
  /// Whether some of its tasks end soon after they start.
  var hasEndingTasks: Bool {
    programs.first { $0.image == image }?.outcome == .completes || history.isFailing && !isRunning
  }
  /// Whether the service got no address of its own, and none of its tasks got one.
  var isStarved: Bool {
    let hasAddress = object["Endpoint"]["VirtualIPs"].array?.contains { $0["Addr"].string?.isEmpty == false } == true
    return !hasAddress && !tasks.isEmpty && tasks.allSatisfy(\.isStarved)
  }

  private func slotKey(of task: Task) -> String { spec.mode.isGlobal ? task.node ?? "" : String(task.slot) }

  /// Returns what the tasks of one image show about its program.
  private func outcome(of tasks: [Task]) -> CapturedEnvironment.Outcome {
    let hasCompleted = tasks.contains { $0.state == .complete }
    if tasks.contains(where: \.isRunning) { return spec.mode.isJob && hasCompleted ? .completes : .runs }
    // A task that cannot be placed says nothing about the program, and neither does the one that it replaces.
    if !spec.mode.isJob, tasks.contains(where: { $0.isWanted && $0.state < .assigned }) { return .runs }
    if hasCompleted { return .completes }
    // The program of a failing job must last until its `CapturedFailure` ends it.
    return spec.mode.isJob && history.failures.isEmpty ? .completes : .runs
  }
}

extension CapturedService.Task {
  fileprivate init(_ object: JSON, serviceImage: String, history: ServiceHistory, capturedAt: Timestamp?) {
    let state = TaskState(capturedName: object["Status"]["State"])
    let record = state == .failed || state == .rejected ? history.record(ofTask: object["ID"].string) : nil
    // Any task is new for a moment.
    let created = state == .new ? object["CreatedAt"].string.flatMap { Timestamp(rfc3339: $0) } : nil
    let isStarved = created.flatMap { created in capturedAt.map { $0 - created > .seconds(2) } } ?? false
    self.init(
      slot: object["Slot"].int ?? 0, node: object["NodeID"].string.flatMap { $0.isEmpty ? nil : $0 },
      state: state, desiredState: TaskState(capturedName: object["DesiredState"]),
      image: object["Spec"]["ContainerSpec"]["Image"].string ?? serviceImage,
      outdatedFields: object["OutdatedFields"].strings,
      finalSchedulerError: object["FinalSchedulerError"].string?.printable,
      hasPreviousSpec: object["HasPreviousSpec"] == true,
      isStarved: isStarved, failure: record.map { ($0.error.printable, $0.exitCode) })
  }

  /// Of the tasks of a slot, the one with the highest rank is restored.
  fileprivate var rank: Int { [isRunning, isWanted, desiredState <= .complete].count { $0 } }
}

extension JSON {
  /// The strings of an array.
  var strings: [String] { (array ?? []).compactMap(\.string) }
}
