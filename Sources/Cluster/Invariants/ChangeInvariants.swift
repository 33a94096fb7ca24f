import SimBase
import SwarmManager
import SwarmModel
import SwarmStore

/// Checks the invariants that a single change to the store can violate. The checks see the store as it is after the
/// whole transaction has been applied.
extension ObservedSwarmHistory {
  func checkTaskEvent(_ event: StoreEvent, at now: Instant, into findings: inout CheckResults) {
    guard case .task(let old, let new?) = event else { return }
    checkTransition(from: old?.value, to: new.value, into: &findings)
    if new.value.status.state == .assigned && (old?.value.status.state ?? .new) < .assigned && !new.value.isRestored {
      findings.placements += 1
      checkPlacement(of: new.value, at: now, into: &findings)
    }
  }

  /// Checks that a task's state transition is legal.
  ///
  /// The Raft log does not record which component wrote a change, so a transition passes if any component is allowed to
  /// make it. The leader checks the actual writer separately, in its store transaction.
  ///
  /// Source: moby/swarmkit `design/tla/Tasks.tla` (`Transitions`).
  private func checkTransition(from old: SwarmTask?, to new: SwarmTask, into findings: inout CheckResults) {
    guard let old else {
      if new.status.state != .new, !new.isRestored {
        findings.broken.append((.taskStates, "task \(new.name) was made \(new.status.state.apiName)"))
      }
      return
    }
    let from = old.status.state
    let to = new.status.state
    if old.nodeID != nil && new.nodeID != old.nodeID {
      let node = old.nodeID?.description ?? ""
      let other = new.nodeID?.description ?? "none"
      findings.broken.append((.taskNode, "task \(new.name) moved from node \(node) to \(other)"))
    } else if let broken = TaskWritePermissions.violatedRule(from: old, to: new) {
      findings.broken.append((.taskStates, "task \(new.name): \(broken)"))
    } else if !TaskWritingComponent.allCases.contains(where: { $0.permissions.allowsTransition(from: from, to: to) }) {
      findings.broken.append((.taskMoves, "task \(new.name) went from \(from.apiName) to \(to.apiName)"))
    }
  }

  /// Checks that a change did not add a surplus task to a slot. Only tasks that are desired to run are counted. A slot
  /// may have one such task, or as many as it had before the change.
  ///
  /// A `start-first` update is the only exception: it may add one task for each spec version that it rolls out while
  /// the slot has several tasks. A restart or a `stop-first` update adds none, because it shuts down the task that it
  /// replaces. No update creates a task in a slot that already has one with the new spec.
  mutating func checkSlotOccupancy(
    _ serviceSlot: ServiceSlot, previousTaskCount before: Int, createdTasks made: [TaskID],
    into findings: inout CheckResults
  ) {
    guard var occupancy = slotOccupancies[serviceSlot] else { return }
    defer { slotOccupancies[serviceSlot] = occupancy.count == 0 ? nil : occupancy }
    let count = occupancy.tasks.count
    if count < 2 { return occupancy.overlaps.removeAll() }
    var excess = count - max(1, before)
    for id in occupancy.tasks where excess > 0 && made.contains(id) {
      guard let task = store.tasks[id]?.value, let version = task.specVersion else { continue }
      let state = task.serviceID.flatMap { store.services[$0]?.value.updateStatus?.state }
      let overlap = ServiceSlotOccupancy.StartFirstUpdateID(version: version, isRollback: state == .rollbackStarted)
      guard !occupancy.overlaps.contains(overlap),
        mayHaveBeenCreatedByStartFirstUpdate(task) || mayBeReplacementForEndedGlobalTask(task)
      else { continue }
      occupancy.overlaps.append(overlap)
      excess -= 1
    }
    if excess <= 0 { return }
    let tasks = occupancy.tasks.compactMap { store.tasks[$0]?.value }
    let listed = tasks.map {
      "\($0.id) of spec \($0.specVersion ?? 0) \($0.status.state.apiName), desired \($0.desiredState.apiName)"
    }
    findings.broken.append((.slots, "\(serviceSlot.text) of \(tasks[0].serviceSpec.value.name): \(listed)"))
  }

  /// Returns whether the updater may have created this global service task to replace a task that had ended. If so, the
  /// node may legally have two tasks of the service for a while.
  ///
  /// As in Docker, the updater works from the state that it read when the update began. If a node changes before the
  /// updater reaches it, the orchestrator creates a replacement task too, and that task runs immediately. The duplicate
  /// is removed when the node next changes.
  ///
  /// Source: moby/swarmkit `manager/orchestrator/update/updater.go` (`worker`),
  /// `manager/orchestrator/global/global.go`.
  private func mayBeReplacementForEndedGlobalTask(_ task: SwarmTask) -> Bool {
    task.desiredState == .ready && task.serviceSpec.value.mode == .global
  }

  /// Returns whether this task may have been created by an update or rollback with the `start-first` order.
  private func mayHaveBeenCreatedByStartFirstUpdate(_ task: SwarmTask) -> Bool {
    let spec = task.serviceSpec.value
    let update = spec.update?.order == .startFirst
    let rollback = spec.rollback?.order == .startFirst
    guard let service = task.serviceID.flatMap({ store.services[$0]?.value }), service.specVersion == task.specVersion
    else { return update || rollback }
    switch service.updateStatus?.state {
    case .rollbackStarted, .rollbackPaused, .rollbackCompleted: return rollback
    case .unknown, .updating, .paused, .completed, nil: return update
    }
  }

  /// Checks that the node assigned to a task passes the scheduler's filters.
  ///
  /// The scheduler works from a snapshot of the nodes, so the check also accepts a recent earlier version of the node.
  /// The snapshot can be older than the task's timestamp, because the scheduler first commits the tasks that already
  /// have a node.
  ///
  /// Source: moby/swarmkit `manager/scheduler/filter.go`.
  private func checkPlacement(of task: SwarmTask, at now: Instant, into findings: inout CheckResults) {
    let name = "task \(task.name)"
    guard let id = task.nodeID else { return findings.broken.append((.placement, "\(name): it has no node")) }
    let node = store.nodes[id]?.value
    let load = NodeResourceUsage(on: id, relevantTo: task, in: store)
    let objections = node.map { load.reasonsPlacementIsInvalid(of: task, on: $0) } ?? ["its node does not exist"]
    if objections.isEmpty { return }
    let halfPass = ObservedSwarmHistory.maxPreassignedTaskSchedulingTime(commitTime: now - task.status.timestamp)
    let earlier = nodeVersions[id]?.filter { $0.until + halfPass >= task.status.timestamp } ?? []
    if earlier.contains(where: { load.reasonsPlacementIsInvalid(of: task, on: $0.node.value).isEmpty }) { return }
    let location = node.map { " on \($0.hostname)" } ?? ""
    findings.broken.append((.placement, "\(name)\(location): \(objections.joined(separator: ", "))"))
  }
}

/// The CPU, memory and generic resources that the tasks on one node reserve, and the number of a service's replicas on
/// that node.
private struct NodeResourceUsage {
  private var replicas = 0
  private var nanoCPUs: Int64 = 0
  private var memoryBytes: Int64 = 0
  private var generic: [GenericResource] = []

  /// Computes a node's usage of the resources that `task` reserves or limits.
  ///
  /// Other resources are skipped for speed. Most tasks reserve nothing, and scanning the node's tasks for every task
  /// would take quadratic time.
  init(on node: NodeID, relevantTo task: SwarmTask, in store: Store) {
    if task.spec.placement?.maxReplicas ?? 0 > 0, let service = task.serviceID {
      replicas = store.tasks(of: service).count { $0.value.nodeID == node && $0.value.isLive }
    }
    let wanted = task.spec.resources?.reservations
    guard wanted?.nanoCPUs ?? 0 > 0 || wanted?.memoryBytes ?? 0 > 0 || !task.assignedGenericResources.isEmpty else {
      return
    }
    for other in store.tasks(on: node) where (.assigned ... .running).contains(other.value.status.state) {
      let reserved = other.value.spec.resources?.reservations
      nanoCPUs += reserved?.nanoCPUs ?? 0
      memoryBytes += reserved?.memoryBytes ?? 0
      generic += other.value.assignedGenericResources
    }
  }

  /// Returns the reasons why the task may not run on this node. The resource totals in this value must already include
  /// the task.
  func reasonsPlacementIsInvalid(of task: SwarmTask, on node: Node) -> [String] {
    var found: [String] = []
    if node.status.state != .ready { found.append("the node is \(node.status.state.apiName)") }
    if node.spec.availability != .active { found.append("the node is on \(node.spec.availability.apiName)") }
    let placement = task.spec.placement
    if !PlacementConstraint.parseIgnoringErrors(placement).areAllSatisfied(by: node) {
      found.append("its constraints do not allow the node")
    }
    if let limit = placement?.maxReplicas, limit > 0, replicas > limit {
      found.append("it is one of \(replicas) replicas, limit \(limit)")
    }
    // A task that reserves nothing is accepted however full the node is.
    guard let wanted = task.spec.resources?.reservations, let resources = node.description?.resources else {
      return found
    }
    if wanted.nanoCPUs > 0 && nanoCPUs > resources.nanoCPUs {
      found.append("\(nanoCPUs) of \(resources.nanoCPUs) nano CPUs are reserved")
    }
    if wanted.memoryBytes > 0 && memoryBytes > resources.memoryBytes {
      found.append("\(memoryBytes) of \(resources.memoryBytes) bytes of memory are reserved")
    }
    for given in task.assignedGenericResources
    where !hasEnoughGenericResource(offered: resources.generic, matching: given) {
      found.append("generic resource \(given.kind) is given twice or not there")
    }
    return found
  }

  /// Returns whether the node offers enough of a generic resource for all tasks that hold it.
  private func hasEnoughGenericResource(offered: [GenericResource], matching given: GenericResource) -> Bool {
    switch given {
    case .named: return offered.contains(given) && generic.count { $0 == given } == 1
    case .discrete(let kind, _):
      return totalDiscreteAmount(in: generic, ofKind: kind) <= totalDiscreteAmount(in: offered, ofKind: kind)
    }
  }

  private func totalDiscreteAmount(in resources: [GenericResource], ofKind kind: String) -> Int64 {
    resources.reduce(0) { total, resource in
      if case .discrete(kind, let value) = resource { total + value } else { total }
    }
  }
}
