import EngineTypes
import SimBase
import SimKernel
import Simulation
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// The additional user requests that a randomized fault test sends if `FaultStormParameters.isWide` is set. They change a
/// service's dependencies, the cluster's settings or swarm membership.
extension SimulatedSwarmUsers {
  mutating func sendRandomAdvancedRequest(
    store: Store, at host: HostID, in lab: inout Simulation, rng: inout SeededRNG
  )
    -> String?
  {
    switch rng.nextBelow(16) {
    case 0...1: forceUpdateRandomService(at: host, in: &lab, rng: &rng)
    case 2...6: replaceServiceDependency(at: host, in: &lab, rng: &rng)
    case 7: createGlobalJob(at: host, in: &lab, rng: &rng)
    case 8...11: changeRandomClusterSetting(store: store, at: host, in: &lab, rng: &rng)
    case 12: makeRandomWorkerLeave(in: &lab, rng: &rng)
    default: unlockManagersAndRejoinNodes(store: store, at: host, in: &lab)
    }
  }

  // MARK: Services

  private mutating func forceUpdateRandomService(at host: HostID, in lab: inout Simulation, rng: inout SeededRNG)
    -> String?
  {
    guard var service = rng.pick(services.values) else { return nil }
    service.forced += 1
    return requestServiceUpdate(service, at: host, in: &lab).map { "force an update of \($0.name)" }
  }

  /// Replaces or removes a secret, config, network or constraint of a random service.
  private mutating func replaceServiceDependency(at host: HostID, in lab: inout Simulation, rng: inout SeededRNG)
    -> String?
  {
    guard var service = rng.pick(services.values.filter { !$0.isJob }) else { return nil }
    let what: String
    switch rng.nextBelow(4) {
    case 0:
      service.secret = rng.randomBool(numerator: 1, denominator: 4) ? nil : rng.pick(secrets)
      what = "secret \(service.secret?.name ?? "none")"
    case 1:
      service.config = rng.randomBool(numerator: 1, denominator: 4) ? nil : rng.pick(configs)
      what = "config \(service.config?.name ?? "none")"
    case 2:
      service.network = rng.randomBool(numerator: 1, denominator: 4) ? "" : rng.pick(networks)?.id ?? ""
      what = "network \(networks.first { $0.id == service.network }?.name ?? "none")"
    default:
      // Skip services with capacity limits, which a constraint could make unschedulable.
      if service.hostPort > 0 || service.maxReplicas > 0 || service.nanoCPUs > 0 { return nil }
      service.constraint =
        rng.pick(["node.labels.zone==a", "node.labels.zone!=b", SchedulableCapacity.workerConstraint, ""]) ?? ""
      what = "constraint \(clusterCapacity(in: lab).serviceReducedToFit(service).constraint)"
    }
    return requestServiceUpdate(service, at: host, in: &lab).map { "give \($0.name) \(what)" }
  }

  private mutating func createGlobalJob(at host: HostID, in lab: inout Simulation, rng: inout SeededRNG) -> String? {
    lastNumber += 1
    var job = FaultStormServiceSpec("everywhere\(lastNumber)", .globalJob)
    if rng.randomBool(numerator: 1, denominator: 2) { job.constraint = SchedulableCapacity.workerConstraint }
    let requested = requestServiceCreation(job, at: host, in: &lab)
    return "create \(requested.name), a global job \(requested.constraint)"
  }

  // MARK: The cluster

  private mutating func changeRandomClusterSetting(
    store: Store, at host: HostID, in lab: inout Simulation, rng: inout SeededRNG
  ) -> String? {
    guard let cluster = store.cluster?.value else { return nil }
    var isLocking = cluster.spec.autoLockManagers
    var limit = cluster.spec.taskHistoryRetentionLimit
    var (rotation, authority, what): (String, JSON, String) = ("", [:], "")
    switch rng.nextBelow(6) {
    case 0:
      rotation = "&rotateWorkerToken=true"
      what = "rotate the workers' token"
    case 1:
      rotation = "&rotateManagerToken=true"
      what = "rotate the managers' token"
    case 2:
      lastNumber += 1
      authority = ["ForceRotate": .int(lastNumber)]
      what = "rotate the authority's root"
    case 3:
      isLocking.toggle()
      what = isLocking ? "turn autolock on" : "turn autolock off"
    case 4:
      rotation = "&rotateManagerUnlockKey=true"
      what = "rotate the unlock key"
    default:
      limit = Int64(rng.nextBelow(6))
      what = "keep \(limit) tasks of a slot"
    }
    let spec: JSON = [
      "Name": "default", "Orchestration": ["TaskHistoryRetentionLimit": .int(limit)],
      "EncryptionConfig": ["AutoLockManagers": .bool(isLocking)], "CAConfig": authority,
    ]
    sendRequest(
      method: "POST", path: "/swarm/update?version=\(cluster.meta.version)\(rotation)", body: spec, at: host, in: &lab)
    return what
  }

  // MARK: Membership

  /// Makes a random worker leave the swarm. Returns a description for the log, or nil if no worker is running.
  private mutating func makeRandomWorkerLeave(in lab: inout Simulation, rng: inout SeededRNG) -> String? {
    let workers = lab.world.hosts.filter {
      lab.world[$0].isUp && lab.world[$0].certificateRole == .worker && !lab.world[$0].isManager
    }
    guard let worker = rng.pick(workers) else { return nil }
    sendRequest(method: "POST", path: "/swarm/leave", body: nil, at: worker, in: &lab)
    return "\(lab.world[worker].hostname) leaves; the request"
  }

  /// Unlocks locked managers, and rejoins the nodes that are no longer in the swarm.
  private mutating func unlockManagersAndRejoinNodes(store: Store, at host: HostID, in lab: inout Simulation) -> String?
  {
    let isLocked = sendUnlockKeysIfAnyManagerLocked(in: &lab)
    rejoinUnlistedNodes(store: store, leader: host, in: &lab)
    return isLocked ? "unlock locked managers, rejoin nodes that left" : "rejoin nodes that left"
  }
}
