import EngineTypes
import Invariants
import Raft
import SimBase
import SimKernel
import Simulation
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// Manual interventions after a storm, made only in the cases in which Docker does not recover by itself.
///
/// | A swarm where | is stuck because | and the operator |
/// |---|---|---|
/// | most Raft members are gone for good | no election can be won | makes the other managers leave, and forces a new cluster on the one with the longest log; under autolock that would fail, so the storm ends |
/// | a node knows only former managers | it never tries other nodes | makes it leave and join again |
/// | a worker is still a Raft member | the member never responds, but counts towards the quorum | makes it leave and join again |
/// | an unwanted slot counts as filled | updates remove running slots in its place | removes and recreates the service |
/// | two tasks of a slot run | an update and a restart each made one, and only slots are counted | updates the service |
///
/// The first and third cases arise when a manager was removed from Raft and could not reach a CA for half a minute, or
/// restarts before it has a worker certificate: it joins under a new Raft ID, gets the certificate, and stops. The
/// quorum then needs a member that no longer exists. A real swarm does the same.
///
/// Every intervention is logged. None is made where a swarm should recover: a majority of live members must elect a
/// leader, and a node that knows one manager must find it.
///
/// Source: moby/swarmkit `node/node.go` (`superviseManager`), `manager/state/raft/raft.go` (`Join`),
/// `remotes/remotes.go`.
extension SimulatedSwarmUsers {
  /// How long a problem must last before the operator intervenes.
  private static let rescueDelay = Duration.seconds(45)

  /// Performs the manual interventions that are due.
  mutating func performManualRecovery(in lab: inout Simulation) {
    guard isIdle else { return }
    if sendUnlockKeysIfAnyManagerLocked(in: &lab) { return }
    if let leader = lab.leader {
      evictUnrecoverableNodes(leader: leader, in: &lab)
    } else {
      forceNewCluster(in: &lab)
    }
  }

  // MARK: Managers

  /// Tries all known unlock keys on the locked managers. Returns whether any manager was locked.
  mutating func sendUnlockKeysIfAnyManagerLocked(in lab: inout Simulation) -> Bool {
    let locked = lab.world.hosts.filter { lab.world[$0].isUp && lab.world[$0].localState == .locked }
    for host in locked {
      for key in unlockKeys {
        sendRequest(method: "POST", path: "/swarm/unlock", body: ["UnlockKey": .string(key)], at: host, in: &lab)
      }
    }
    return !locked.isEmpty
  }

  /// Runs `--force-new-cluster` on the manager with the longest Raft log. This happens only after the swarm has been
  /// without a quorum for `rescueDelay`.
  private mutating func forceNewCluster(in lab: inout Simulation) {
    let managers = lab.world.hosts.filter { lab.world[$0].isUp && lab.world[$0].raftStatus != nil }
    let best = managers.max { a, b in lastLogPosition(of: a, in: lab.world) < lastLogPosition(of: b, in: lab.world) }
    guard let best else { return }
    guard
      hasLastedLongEnoughToIntervene(
        trackHowLongConditionHolds(
          named: "the quorum is lost", isTrue: isQuorumLost(at: best, in: lab.world), at: lab.now))
    else { return }
    isSwarmLost = lab.world[best].hasEncryptedKeys
    if isSwarmLost { return }
    // The other managers must leave first, or they would rejoin and might be demoted a moment later.
    let others = lab.world.hosts.filter {
      $0 != best && lab.world[$0].isUp && lab.world[$0].certificateRole == .manager
    }
    for host in others { sendRequest(method: "POST", path: "/swarm/leave?force=1", body: nil, at: host, in: &lab) }
    if !others.isEmpty { return }
    let name = lab.world[best].hostname
    rescues.append("force a new cluster at \(name), where a majority of the members is gone")
    // The old cluster's last commits may be lost.
    forgetAcknowledgedServices()
    let body: JSON = [
      "ListenAddr": "0.0.0.0:2377", "AdvertiseAddr": .string(lab.world[best].ip), "ForceNewCluster": true,
    ]
    sendRequest(method: "POST", path: "/swarm/init", body: body, at: best, in: &lab)
  }

  /// Returns the term and index of a manager's last Raft log entry.
  ///
  /// The manager with the highest term and index has the most complete log, so it is the best one to recover the swarm
  /// from.
  private func lastLogPosition(of host: HostID, in world: World) -> (term: UInt64, index: UInt64) {
    guard let status = world[host].raftStatus else { return (0, 0) }
    return (world[host].logEntry(at: status.lastIndex)?.term ?? status.term, status.lastIndex)
  }

  /// Returns whether the swarm has lost its quorum: of the Raft members that this manager knows, too few are running to
  /// elect a leader.
  private func isQuorumLost(at host: HostID, in world: World) -> Bool {
    let members = world[host].raftMembers
    let alive = members.count { member in
      world.hosts.contains { world[$0].isUp && world[$0].raftID == member.id }
    }
    return alive < members.count / 2 + 1
  }

  // MARK: Nodes

  /// Forces nodes that cannot recover to leave the swarm, so that they can join again. This applies to a node that
  /// knows no current manager, and to a worker that is still a Raft member.
  private mutating func evictUnrecoverableNodes(leader: HostID, in lab: inout Simulation) {
    let members = lab.world[leader].raftMembers
    let nodes = lab.world[leader].store?.nodes ?? [:]
    for host in lab.world.hosts where lab.world[host].isUp {
      guard let node = lab.world[host].nodeID.flatMap({ nodes[$0]?.value }) else { continue }
      let known = lab.world[host].knownManagerAddresses
      let isLost = node.status.state != .ready && !members.contains { known.contains($0.addr) }
      let isLeftOver = node.role == .worker && !lab.world[host].isManager && members.contains { $0.node == node.id }
      let name = lab.world[host].hostname
      if hasLastedLongEnoughToIntervene(
        trackHowLongConditionHolds(named: "\(name) is lost", isTrue: isLost, at: lab.now))
      {
        rescues.append("\(name), which no longer knows a manager, leaves and joins again")
      } else if hasLastedLongEnoughToIntervene(
        trackHowLongConditionHolds(named: "\(name) is left over", isTrue: isLeftOver, at: lab.now))
      {
        rescues.append("\(name), a worker that is a member of Raft, leaves and joins again")
      } else {
        continue
      }
      sendRequest(method: "POST", path: "/swarm/leave?force=1", body: nil, at: host, in: &lab)
    }
  }

  // MARK: Services

  /// Returns whether the service has a slot that the orchestrator counts as filled but that will never run a task. No
  /// task in such a slot is desired to run, and its last task would not be restarted.
  ///
  /// This happens when a service with the restart policy `none` is scaled down. The old tasks of the removed slot still
  /// make it count as filled, even after the policy changes. The service then has enough slots but too few running
  /// tasks, and each update reduces the number of running tasks further.
  ///
  /// Source: moby/swarmkit `manager/orchestrator/restart/restart.go` (`UpdatableTasksInSlot`).
  func hasOccupiedSlotWithNoRunnableTask(_ service: Service, in store: Store) -> Bool {
    var slots = SortedMap<UInt64, [SwarmTask]>()
    for task in store.tasks(of: service.id) { slots[task.value.slot, default: []].append(task.value) }
    return slots.values.contains { slot in
      guard !slot.contains(where: { $0.desiredState <= .running }) else { return false }
      let last = slot.max { ($0.timestamp, $0.id) < ($1.timestamp, $1.id) }
      switch last?.spec.restart?.condition ?? .any {
      case .none: return true
      case .onFailure: return last?.status.state == .complete
      case .any: return false
      }
    }
  }

  /// Returns whether any slot of a replicated service has two tasks whose actual and desired states are both `running`.
  /// This can happen because the updater removes only the tasks that existed when it began to update the slot.
  ///
  /// Source: moby/swarmkit `manager/orchestrator/update/updater.go` (`updateTask`).
  func hasSlotWithTwoRunningTasks(_ service: Service, in store: Store) -> Bool {
    guard case .replicated = service.spec.value.mode else { return false }
    let running = store.tasks(of: service.id).map(\.value).filter {
      $0.desiredState == .running && $0.status.state == .running
    }
    return Set(running.map(\.slot)).count < running.count
  }

  /// Removes a service and queues it for recreation.
  mutating func removeServiceAndQueueRecreation(
    _ service: FaultStormServiceSpec, at leader: HostID, in lab: inout Simulation
  ) {
    rescues.append("remove and recreate \(service.name), which has a slot that is counted but not running")
    requestServiceRemoval(named: service.name, at: leader, in: &lab)
    servicesToRecreate.append(service)
  }

  /// Recreates the queued services whose removal has completed.
  mutating func recreateRemovedServices(store: Store, at leader: HostID, in lab: inout Simulation) {
    let gone = servicesToRecreate.filter { store.service(named: $0.name) == nil }
    servicesToRecreate.removeAll { service in gone.contains { $0.name == service.name } }
    for service in gone { requestServiceCreation(service, at: leader, in: &lab) }
  }

  // MARK: Timing

  /// Records whether the named condition is true now, and returns how long it has been true; nil if it is false.
  mutating func trackHowLongConditionHolds(named conditionName: String, isTrue: Bool, at now: Instant) -> Duration? {
    if !isTrue {
      since[conditionName] = nil
      return nil
    }
    if let first = since[conditionName] { return now - first }
    since[conditionName] = now
    return .zero
  }

  private func hasLastedLongEnoughToIntervene(_ duration: Duration?) -> Bool {
    duration.map { $0 >= Self.rescueDelay } ?? false
  }
}
