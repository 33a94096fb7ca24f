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
  /// One task for each slot, and the pending replacements of a stuck start-first update.
  package private(set) var tasks: [Task] = []
  /// Whether an update waits for a new task that cannot be placed.
  private(set) var isUpdateStuck: Bool = false
  /// What the tasks of each of its images did.
  private(set) var programs: [CapturedEnvironment.Program] = []

  /// `usableNodes` has the IDs of the nodes that are neither down nor drained.
  init(_ object: JSON, tasks objects: [JSON], usableNodes: Set<String>) {
    self.object = object
    spec = ServiceSpec(examining: object["Spec"])
    version = object["Version"]["Index"].int ?? 0
    updateState = object["UpdateStatus"]["State"].string ?? ""
    let iteration = object["JobStatus"]["JobIteration"]["Index"].int ?? 0
    let all = objects.filter { $0["JobIteration"]["Index"].int ?? 0 == iteration }
      .map { Task($0, serviceImage: image) }.filter { $0.desiredState != .remove }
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
      if task.desiredState > .complete, !task.state.isTerminal { task.state = .shutdown }
      let key = slotKey(of: task)
      if task.rank > slots[key]?.rank ?? -1 { slots[key] = task }
    }
    let replacements = all.filter { $0.isPendingWithCurrentSpec && slots[slotKey(of: $0)]?.isRunning == true }
    tasks = slots.values + (isUpdateStuck ? replacements : [])
    programs = Set(all.map(\.image) + [image]).sorted().map { image in
      CapturedEnvironment.Program(
        image: image, commandLine: container.command + container.args,
        configs: container.configs.map(\.configName),
        settings: settingsThatMayFail, outcome: outcome(of: all.filter { $0.image == image }))
    }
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
  var hasEndingTasks: Bool { programs.contains { $0.outcome != .runs && $0.image == image } }

  /// The value of `CapturedEnvironment.Program.settings`.
  private var settingsThatMayFail: [String] {
    let memoryLimit: Int64 = spec.task.resources?.limits?.memoryBytes ?? 0
    return container.env + container.mounts.map(\.source) + container.secrets.map(\.secretName) + [String(memoryLimit)]
  }

  private func slotKey(of task: Task) -> String { spec.mode.isGlobal ? task.node ?? "" : String(task.slot) }

  /// Returns what the tasks of one image show about its program.
  private func outcome(of tasks: [Task]) -> CapturedEnvironment.Outcome {
    let hasCompleted = tasks.contains { $0.state == .complete }
    if tasks.contains(where: \.isRunning) { return spec.mode.isJob && hasCompleted ? .completes : .runs }
    // A task that cannot be placed says nothing about the program, and neither does the one that it replaces.
    if !spec.mode.isJob, tasks.contains(where: { $0.isWanted && $0.state < .assigned }) { return .runs }
    if hasCompleted { return .completes }
    if tasks.contains(where: { $0.state == .failed || $0.state == .rejected }) { return .fails }
    return spec.mode.isJob ? .completes : .runs
  }
}

extension CapturedService.Task {
  fileprivate init(_ object: JSON, serviceImage: String) {
    func state(_ name: JSON) -> TaskState { TaskState.allCases.first { $0.apiName == name.string } ?? .new }
    self.init(
      slot: object["Slot"].int ?? 0, node: object["NodeID"].string.flatMap { $0.isEmpty ? nil : $0 },
      state: state(object["Status"]["State"]), desiredState: state(object["DesiredState"]),
      image: object["Spec"]["ContainerSpec"]["Image"].string ?? serviceImage,
      outdatedFields: object["OutdatedFields"].strings,
      finalSchedulerError: object["FinalSchedulerError"].string?.printable)
  }

  /// Of the tasks of a slot, the one with the highest rank is restored.
  fileprivate var rank: Int { [isRunning, isWanted, desiredState <= .complete].count { $0 } }
}

extension JSON {
  /// The strings of an array.
  var strings: [String] { (array ?? []).compactMap(\.string) }
}
