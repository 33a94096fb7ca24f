import SimBase
import SwarmModel
import SwarmStore

/// The assignments that were sent to one agent, and the changes that have not been sent yet.
///
/// The first message lists everything, and later messages list only changes. A secret or config is sent with the first
/// task that needs it, and is removed with the last such task. A message is sent after 100 ms without a further change,
/// or as soon as 100 changes are pending.
///
/// Source: moby/swarmkit `manager/dispatcher/assignments.go`.
struct NodeAssignmentTracker: Sendable {
  /// The ID of the streaming call on which the agent receives its assignments.
  let ref: ManagerRPCID
  private var tasks = SortedMap<TaskID, Shared<SwarmTask>>()
  private var secrets = SortedMap<SecretID, Bool>()
  private var configs = SortedMap<ConfigID, Bool>()
  private var changed = SortedMap<TaskID, Bool>()
  private var number: UInt64 = 0

  /// The number of changes at which a message is sent immediately. Source: `modificationBatchLimit`.
  static let modificationLimit = 100

  init(ref: ManagerRPCID) { self.ref = ref }

  /// Whether there are enough unsent changes to send a message immediately.
  var isFull: Bool { changed.count >= NodeAssignmentTracker.modificationLimit }

  /// Returns whether this secret has been sent to the agent and not removed since.
  func hasSentSecret(_ secret: SecretID) -> Bool { secrets.contains(secret) }
  /// Returns whether this config has been sent to the agent and not removed since.
  func hasSentConfig(_ config: ConfigID) -> Bool { configs.contains(config) }

  /// Builds the complete assignments message. It lists the node's tasks in state ASSIGNED or later, including finished
  /// tasks.
  mutating func makeCompleteAssignments(for node: NodeID, in store: Store) -> AssignmentsMessage {
    for task in store.tasks(on: node) where task.value.status.state >= .assigned { tasks[task.value.id] = task }
    var changes: [AssignmentChange] = []
    appendSecretAndConfigChanges(in: store, to: &changes)
    changes += tasks.values.map(AssignmentChange.task)
    number = 1
    return AssignmentsMessage(isComplete: true, changes: changes, appliesTo: 0, resultsIn: number)
  }

  /// Records a task change, and returns whether it must be sent to the agent.
  mutating func recordChangeReturningMustSend(from old: Shared<SwarmTask>?, to new: Shared<SwarmTask>?) -> Bool {
    guard let object = new else {
      guard let old, tasks.contains(old.value.id) else { return false }
      changed[old.value.id] = true
      return true
    }
    let new = object.value
    if old == nil || new.status.state < .assigned { return false }
    if let known = tasks[new.id]?.value, areEqualIgnoringStatusAndMeta(known, new), new.status.state > .assigned {
      // Only its status moved, which the agent reported itself; a finished task may free its secrets.
      tasks[new.id] = object
      if !(known.status.state <= .running && new.status.state > .running && needsSecretsAndConfigs(new)) {
        return false
      }
    }
    changed[new.id] = true
    return true
  }

  /// Builds a message with the changes since the last message, or returns nil if there are none.
  mutating func makeIncrementalAssignments(for node: NodeID, in store: Store) -> AssignmentsMessage? {
    let ids = changed.keys
    changed.removeAll()
    var taskChanges: [AssignmentChange] = []
    for id in ids {
      guard let task = store.tasks[id], task.value.nodeID == node else {
        if tasks.removeValue(id) != nil { taskChanges.append(.removeTask(id)) }
        continue
      }
      let known = tasks[id]?.value
      tasks[id] = task
      if let known, areEqualIgnoringStatusAndMeta(known, task.value), task.value.status.state > .assigned { continue }
      taskChanges.append(.task(task))
    }
    var changes: [AssignmentChange] = []
    appendSecretAndConfigChanges(in: store, to: &changes)
    changes += taskChanges
    if changes.isEmpty { return nil }
    number += 1
    return AssignmentsMessage(isComplete: false, changes: changes, appliesTo: number - 1, resultsIn: number)
  }

  /// Appends the changes that bring the agent's secrets and configs up to date. The changes add what the agent's
  /// unfinished tasks need, and remove what they no longer need.
  private mutating func appendSecretAndConfigChanges(in store: Store, to changes: inout [AssignmentChange]) {
    var neededSecrets = SortedMap<SecretID, Bool>()
    var neededConfigs = SortedMap<ConfigID, Bool>()
    for task in tasks.values where task.value.status.state <= .running {
      guard let container = task.value.spec.container else { continue }
      for reference in container.secrets { if let id = SecretID(reference.secretID) { neededSecrets[id] = true } }
      for reference in container.configs { if let id = ConfigID(reference.configID) { neededConfigs[id] = true } }
    }
    for id in neededSecrets.keys where !secrets.contains(id) {
      guard let secret = store.secrets[id] else { continue }
      secrets[id] = true
      changes.append(.secret(secret))
    }
    for id in secrets.keys where !neededSecrets.contains(id) {
      secrets[id] = nil
      changes.append(.removeSecret(id))
    }
    for id in neededConfigs.keys where !configs.contains(id) {
      guard let config = store.configs[id] else { continue }
      configs[id] = true
      changes.append(.config(config))
    }
    for id in configs.keys where !neededConfigs.contains(id) {
      configs[id] = nil
      changes.append(.removeConfig(id))
    }
  }

  private func needsSecretsAndConfigs(_ task: SwarmTask) -> Bool {
    guard let container = task.spec.container else { return false }
    return !(container.secrets.isEmpty && container.configs.isEmpty)
  }

  /// Returns whether two versions of a task are equal apart from their status and metadata, on which agents do not act.
  ///
  /// Source: moby/swarmkit `api/equality/equality.go` (`TasksEqualStable`).
  private func areEqualIgnoringStatusAndMeta(_ a: SwarmTask, _ b: SwarmTask) -> Bool {
    a.desiredState == b.desiredState && a.nodeID == b.nodeID && a.slot == b.slot && a.serviceSpec == b.serviceSpec
      && a.networks == b.networks && a.endpoint == b.endpoint
      && a.assignedGenericResources == b.assignedGenericResources && a.jobIteration == b.jobIteration
      && a.logDriver == b.logDriver
  }
}
