import Engine
import Raft
import SimBase
import SimKernel
import SwarmManager
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// Checks whether a swarm has reached its desired state, as it must after all faults have been healed.
///
/// A swarm has converged when:
/// - the running managers agree on one leader and have applied its whole log, and every node is Ready;
/// - every service has the tasks that its spec asks for, and they run both in the store and on the engines;
/// - all nodes know the same endpoints of the networks that they share;
/// - no engine runs a container for an unwanted task, and secrets are only on the nodes that currently need them.
///
/// Source: moby/swarmkit `design/tla/SwarmKit.tla` (`EventuallyAsDesired`).
public enum ConvergenceChecker {
  /// Describes each convergence condition that is not met; empty once converged. All swarms in the world are checked.
  public static func unmetConvergenceConditions(in world: World) -> [String] {
    var missing: [String] = []
    let up = world.hosts.filter { world[$0].isUp }
    for host in world.hosts where !world[host].isUp { missing.append("\(world[host].hostname) is down") }
    let leaders = up.filter { world[$0].isLeading }
    if leaders.isEmpty { return missing + ["no manager leads"] + up.compactMap { raftSummary(of: $0, in: world) } }
    for leader in leaders { missing += unmetConditions(leader: leader, runningHosts: up, in: world) }
    return missing
  }

  /// Describes a manager's Raft role, term, last log index and peers, or says that the manager is not a Raft member.
  /// Returns nil for a worker.
  private static func raftSummary(of host: HostID, in world: World) -> String? {
    let node = world[host]
    guard let status = node.raftStatus else {
      return node.certificateRole == .manager ? "\(node.hostname) has a manager's certificate but is not a member" : nil
    }
    let peers = node.raftMembers.map { "\($0.addr)\($0.isReachable ? "" : " (not reached)")" }
    return "\(node.hostname) is a \(status.role) in term \(status.term) at \(status.lastIndex) with \(peers)"
  }

  private static func unmetConditions(leader: HostID, runningHosts up: [HostID], in world: World) -> [String] {
    guard let status = world[leader].raftStatus, let store = world[leader].store else { return [] }
    let members = up.filter { world[$0].clusterID == world[leader].clusterID }
    var missing: [String] = []
    for host in members {
      guard let other = world[host].raftStatus else { continue }
      if other.term != status.term || other.leader != status.leader || other.applied != status.applied {
        missing.append(
          "\(world[host].hostname), a \(other.role) of \(other.leader.map { "\($0)" } ?? "no leader"), is at \(other.applied) in "
            + "term \(other.term), the leader \(world[leader].hostname), \(status.leader.map { "\($0)" } ?? ""), at "
            + "\(status.applied) in term \(status.term)")
      }
    }
    for node in store.nodes.values where node.value.status.state != .ready {
      missing.append("node \(node.value.hostname) is \(node.value.status.state.apiName)")
    }
    for host in members {
      guard let node = world[host].nodeID.flatMap({ store.nodes[$0]?.value }) else { continue }
      if (node.role == .manager) != world[host].isManager || node.role != node.spec.desiredRole {
        let wanted = node.spec.desiredRole == .manager ? "manager" : "worker"
        missing.append("\(node.hostname) is not a \(wanted) yet")
      }
    }
    for service in store.services.values { missing += unmetConvergenceConditions(of: service.value, in: store) }
    var hosts = SortedMap<NodeID, HostID>()
    for host in members { if let node = world[host].nodeID { hosts[node] = host } }
    missing += describeTasksWithoutContainers(store: store, hostsByNode: hosts, in: world)
    for host in members { missing += describeUnneededResources(at: host, store: store, in: world) }
    for (network, host, other) in world.divergentNetworkViews(of: members) {
      missing.append("\(world[host].hostname) and \(world[other].hostname) know different endpoints of \(network)")
    }
    return missing
  }

  /// Describes how a service differs from its desired state; empty if it has converged.
  public static func unmetConvergenceConditions(of service: Service, in store: Store) -> [String] {
    let spec = service.spec.value
    let tasks = store.tasks(of: service.id).map(\.value)
    let running = tasks.filter { $0.desiredState == .running && $0.status.state == .running }
    // A job has no updater, so a rolled-back job stays in the state `rollback_started` forever.
    if !spec.mode.isJob, let state = service.updateStatus?.state, state == .updating || state == .rollbackStarted {
      let open = tasks.filter { $0.desiredState <= .running && $0.status.state != .running }.map(describeTaskState)
      return ["service \(spec.name) is \(state.apiName), with \(running.count) running and \(open)"]
    }
    switch spec.mode {
    case .replicated(let replicas):
      let forgotten = tasks.filter { isPendingForever($0, of: service) }
      let slots = Set(running.map(\.slot)).union(forgotten.map(\.slot))
      // A permanently pending task may share its slot with a running one, which replaced a task that ended meanwhile.
      let isOnce = Set(running.map(\.slot)).count == running.count
      if isOnce && slots.count == Int(clamping: replicas) { return [] }
      let wanted = tasks.filter { $0.desiredState <= .running }.map(describeTaskState)
      return ["service \(spec.name) runs \(running.count) of \(replicas) replicas: \(wanted)"]
    case .global:
      let constraints = PlacementConstraint.parseIgnoringErrors(spec.task.placement)
      let wanted = store.nodes.values.filter { box in
        box.value.status.state == .ready && box.value.spec.availability == .active
          && constraints.areAllSatisfied(by: box.value)
      }
      let have = Set(running.compactMap(\.nodeID))
      if have == Set(wanted.map(\.value.id)) && running.count == have.count { return [] }
      return ["service \(spec.name) runs on \(have.count) nodes, wanted on \(wanted.count)"]
    case .replicatedJob(_, let total):
      let done = tasks.count { $0.jobIteration == service.jobStatus?.iteration && $0.status.state == .complete }
      return UInt64(done) >= total ? [] : ["job \(spec.name) has completed \(done) of \(total)"]
    case .globalJob:
      // Only existing tasks are checked: a node that joined later gets no task until the job is reconciled again.
      let open = tasks.filter { task in
        guard task.jobIteration == service.jobStatus?.iteration, task.desiredState <= .complete,
          task.status.state != .complete, let node = task.nodeID.flatMap({ store.nodes[$0]?.value })
        else { return false }
        return node.status.state == .ready && node.spec.availability == .active
          && PlacementConstraint.parseIgnoringErrors(spec.task.placement).areAllSatisfied(by: node)
      }
      return open.map { "job \(spec.name) has not completed: \($0.name) is \($0.status.state.apiName)" }
    }
  }

  private static func describeTaskState(_ task: SwarmTask) -> String {
    "\(task.slot): \(task.status.state.apiName), desired \(task.desiredState.apiName) \(task.status.error)"
  }

  /// Returns whether Docker would leave a task pending forever.
  ///
  /// This happens if the scheduler finds no node for a task whose spec version is older than its service's. The
  /// scheduler then never retries the task. The updater does not replace it either, as long as the task spec is
  /// unchanged. A rollback restores the service's version but does not requeue the task. Only a new leader's scheduler
  /// retries it.
  ///
  /// Source: moby/swarmkit `manager/scheduler/scheduler.go` (`noSuitableNode`), `manager/orchestrator/task.go`
  /// (`IsTaskDirty`), `manager/orchestrator/update/updater.go` (`rollbackUpdate`).
  private static func isPendingForever(_ task: SwarmTask, of service: Service) -> Bool {
    guard task.status.state == .pending, task.nodeID == nil, task.desiredState == .running,
      task.spec == service.spec.value.task
    else { return false }
    if (task.specVersion ?? 0) < service.specVersion { return true }
    switch service.updateStatus?.state {
    case .rollbackStarted, .rollbackPaused, .rollbackCompleted:
      return service.updateStatus?.startedAt.map { task.meta.createdAt < $0 } ?? false
    default: return false
    }
  }

  /// Describes the tasks that are running according to the store but have no running container.
  private static func describeTasksWithoutContainers(
    store: Store, hostsByNode hosts: SortedMap<NodeID, HostID>, in world: World
  )
    -> [String]
  {
    store.tasks.values.compactMap { box in
      let task = box.value
      guard task.status.state == .running, task.desiredState == .running, task.spec.container != nil else { return nil }
      guard let host = task.nodeID.flatMap({ hosts[$0] }) else {
        return "task \(task.name) runs on a node that is gone"
      }
      let id = world[host].containerID(of: task.id)
      let runs = world[host].engine.containers.contains { $0.id == id && $0.state.isRunning }
      return runs ? nil : "task \(task.name) has no running container on \(world[host].hostname)"
    }
  }

  /// Describes the containers and secrets on a node that none of its tasks needs.
  private static func describeUnneededResources(at host: HostID, store: Store, in world: World) -> [String] {
    var missing: [String] = []
    let name = world[host].hostname
    for container in world[host].engine.containers where container.state.isRunning {
      guard let id = container.task.flatMap({ TaskID($0.value.taskID) }) else { continue }
      let task = store.tasks[id]?.value
      if task?.nodeID != world[host].nodeID || task?.desiredState != .running {
        let known = world[host].describeAgentTaskState(of: id) ?? "unknown"
        missing.append(
          "\(name) runs task \(id), which is desired \(task?.desiredState.apiName ?? "gone"); its agent: \(known)")
      }
    }
    guard let node = world[host].nodeID else { return missing }
    let uses = store.tasks(on: node).filter { $0.value.status.state <= .running }
      .flatMap { $0.value.spec.container?.secrets ?? [] }
    for secret in world[host].heldSecrets where !uses.contains(where: { $0.secretID == secret.description }) {
      missing.append("\(name) holds secret \(secret) without a need")
    }
    return missing
  }
}
