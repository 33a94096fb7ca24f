import EngineTypes
import Invariants
import SimBase
import SimKernel
import Simulation
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// The repairs that simulated users make after a randomized fault test. The users undo requests that the swarm cannot
/// fulfil, and wait for the remaining requests to take effect.
extension SimulatedSwarmUsers {
  /// Sends one round of repair requests. Does nothing while earlier requests are open or there is no leader.
  mutating func sendRepairRequests(in lab: inout Simulation) {
    guard isIdle, let leader = lab.leader, let store = committedStore(in: lab) else { return }
    recreateRemovedServices(store: store, at: leader, in: &lab)
    for box in store.nodes.values { repairNode(box.value, at: leader, in: &lab) }
    rejoinUnlistedNodes(store: store, leader: leader, in: &lab)
    if !store.nodes.values.contains(where: { $0.value.spec.annotations.labels["zone"] == "a" }),
      let node = store.nodes.values.first?.value
    {
      requestNodeUpdate(node, at: leader, in: &lab) { $0.annotations.labels["zone"] = "a" }
    }
    for box in store.services.values { repairService(box.value, store: store, at: leader, in: &lab) }
  }

  /// Returns one message for each service that was created successfully but no longer exists, and one for each repair
  /// that is still unfinished.
  func describeUnfinishedRecovery(in lab: Simulation) -> [String] {
    guard let store = committedStore(in: lab) else { return ["nothing is committed"] }
    var missing: [String] = isIdle ? [] : ["users wait for answers"]
    for service in servicesToRecreate { missing.append("service \(service.name) must be recreated") }
    for box in store.nodes.values where box.value.spec.availability != .active {
      missing.append("\(box.value.hostname) is on \(box.value.spec.availability.apiName)")
    }
    for host in lab.world.hosts where isOutsideSwarm(host, store: store, in: lab) {
      missing.append("\(lab.world[host].hostname) is not in the swarm")
    }
    for name in acknowledgedServices.keys where store.service(named: name) == nil {
      missing.append("service \(name) was acknowledged and is gone")
    }
    for box in store.services.values {
      guard let problem = reasonServiceCannotConverge(of: box.value, in: lab) else { continue }
      missing.append("service \(box.value.name) is not repaired: \(problem)")
    }
    if !missing.isEmpty && !lastRefusal.isEmpty { missing.append("the users' last refusal: \(lastRefusal)") }
    return missing
  }

  // MARK: Nodes

  /// Sets a node's availability back to active, or removes the node if its machine has left the swarm.
  private mutating func repairNode(_ node: Node, at leader: HostID, in lab: inout Simulation) {
    let isThere = lab.world.hosts.contains { lab.world[$0].nodeID == node.id }
    if node.spec.availability != .active {
      requestNodeUpdate(node, at: leader, in: &lab) { $0.availability = .active }
    } else if !isThere && node.spec.desiredRole == .manager
      && lab.world[leader].raftMembers.contains(where: { $0.node == node.id })
    {
      // Demote only Raft members. A manager that never joined Raft cannot be demoted, but can be removed.
      requestNodeUpdate(node, at: leader, in: &lab) { $0.desiredRole = .worker }
    } else if !isThere {
      sendRequest(method: "DELETE", path: "/nodes/\(node.id)?force=1", body: nil, at: leader, in: &lab)
    }
  }

  private func isOutsideSwarm(_ host: HostID, store: Store, in lab: Simulation) -> Bool {
    guard let node = lab.world[host].nodeID else { return true }
    return !store.nodes.contains(node)
  }

  /// Makes machines that are not in the swarm's node list leave and join again.
  mutating func rejoinUnlistedNodes(store: Store, leader: HostID, in lab: inout Simulation) {
    guard let token = store.cluster?.value.joinTokens.worker else { return }
    for host in lab.world.hosts where lab.world[host].isUp && isOutsideSwarm(host, store: store, in: lab) {
      if lab.world[host].localState != .inactive {
        sendRequest(method: "POST", path: "/swarm/leave?force=1", body: nil, at: host, in: &lab)
      } else {
        let body: JSON = [
          "ListenAddr": "0.0.0.0:2377", "AdvertiseAddr": .string(lab.world[host].ip),
          "RemoteAddrs": [.string("\(lab.world[leader].ip):2377")], "JoinToken": .string(token),
        ]
        sendRequest(method: "POST", path: "/swarm/join", body: body, at: host, in: &lab)
      }
    }
  }

  // MARK: Services

  /// Returns the reason why a service cannot reach its desired state, or nil if it can. For example, its update may be
  /// paused or stuck, or its tasks may not fit in the cluster.
  ///
  /// As in Docker, an update waits forever for a task that was deleted together with its node. Only another change to
  /// the spec ends that wait.
  private func reasonServiceCannotConverge(of service: Service, in lab: Simulation) -> String? {
    let spec = service.spec.value
    if spec.mode.isJob { return nil }
    switch service.updateStatus?.state {
    case .paused?, .rollbackPaused?: return "its update is paused"
    case .updating?, .rollbackStarted?:
      let timeout = FaultStormTimeouts.updateTimeout(of: spec, nodeCount: lab.world.hosts.count)
      if let since = service.updateStatus?.startedAt, lab.now - since > timeout {
        return "its update began at \(since)"
      }
    case .unknown?, .completed?, .rollbackCompleted?, nil: break
    }
    if let obstacle = clusterCapacity(in: lab).reasonForExceedingCapacity(of: spec) { return obstacle }
    let image = spec.task.container?.image ?? ""
    if !image.hasPrefix("nginx") { return "its image is \(image)" }
    let condition = spec.task.restart?.condition ?? .any
    return condition == .any ? nil : "it restarts on \(condition)"
  }

  private mutating func repairService(_ service: Service, store: Store, at leader: HostID, in lab: inout Simulation) {
    let isShort = !ConvergenceChecker.unmetConvergenceConditions(of: service, in: store).isEmpty
    let duration = trackHowLongConditionHolds(
      named: "service \(service.name) is short", isTrue: isShort, at: lab.now)
    let timeout = FaultStormTimeouts.updateTimeout(of: service.spec.value, nodeCount: lab.world.hosts.count)
    let isStuck = duration.map { $0 > timeout } ?? false
    if isStuck && hasOccupiedSlotWithNoRunnableTask(service, in: store), let wanted = services[service.name] {
      return removeServiceAndQueueRecreation(
        specWithoutDeletedDependencies(of: wanted, store: store), at: leader, in: &lab)
    }
    let isDoubled = isStuck && hasSlotWithTwoRunningTasks(service, in: store)
    if isDoubled {
      rescues.append("update \(service.name), of which two tasks run in one slot")
      since["service \(service.name) is short"] = nil
    }
    if !isDoubled && reasonServiceCannotConverge(of: service, in: lab) == nil { return }
    guard var wanted = services[service.name] else {
      return requestServiceRemoval(named: service.name, at: leader, in: &lab)
    }
    wanted = specWithoutDeletedDependencies(of: wanted, store: store)
    if case .replicated(let replicas) = service.spec.value.mode { wanted.mode = .replicated(Int64(replicas)) }
    requestServiceUpdate(wanted, at: leader, in: &lab)
  }

  /// Returns a version of the service that can run, without references to deleted secrets, configs or networks.
  private mutating func specWithoutDeletedDependencies(of service: FaultStormServiceSpec, store: Store)
    -> FaultStormServiceSpec
  {
    lastNumber += 1
    var wanted = service
    if let secret = wanted.secret, SecretID(secret.id).map(store.secrets.contains) != true { wanted.secret = nil }
    if let config = wanted.config, ConfigID(config.id).map(store.configs.contains) != true { wanted.config = nil }
    if NetworkID(wanted.network).map(store.networks.contains) != true { wanted.network = "" }
    wanted.behaviour = .runs
    wanted.restarts = "any"
    wanted.edit = lastNumber
    wanted.failureAction = "continue"
    return wanted
  }
}
