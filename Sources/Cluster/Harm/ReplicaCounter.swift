import Engine
import SimBase
import SimKernel
import SwarmManager
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// Counts the replicas of some services as one simulation advances. Each count visits only the nodes whose containers
/// have changed since the previous count.
package struct ReplicaCounter {
  /// A running task of one of the counted services.
  private struct CountedTask {
    let serviceIndex: Int
    let readiness: TaskReadiness
  }

  package let services: [String]
  private let serviceIndices: [String: Int]
  private var counts: ReplicaCounts
  /// The world's hash and the observer at the previous count. Every event and input changes the hash.
  private var lastCount: (hash: UInt64, observer: HostID)?
  /// For each node, the engine's `containerRevision` when its tasks were counted; nil if they are not in the counts.
  private var revisions: [UInt64?] = []
  private var tasksByNode: [[CountedTask]] = []
  /// The leader's store from which the desired counts were read; nil if there was no leader.
  private var store: Store?
  /// The index and ID of each service whose desired count depends on its tasks.
  private var globalServices: [(index: Int, id: ServiceID)] = []

  package init(services: [String]) {
    self.services = services
    serviceIndices = Dictionary(zip(services, services.indices)) { first, _ in first }
    counts = ReplicaCounts(services: services.count)
  }

  /// Returns the current counts. If no service's counts changed, the result shares its storage with the previous one,
  /// so that comparing the two is cheap.
  package mutating func count(in world: World, from observer: HostID) -> ReplicaCounts {
    if let lastCount, lastCount == (world.replayHash, observer) { return counts }
    lastCount = (world.replayHash, observer)
    for host in world.hosts {
      let index = host.index
      while revisions.count <= index {
        revisions.append(nil)
        tasksByNode.append([])
      }
      let revision = world.isResponsive(host, from: observer) ? world.containerRevision(of: host) : nil
      if revision == revisions[index] { continue }
      revisions[index] = revision
      add(-1, for: tasksByNode[index])
      tasksByNode[index] = revision == nil ? [] : runningTasks(on: host, in: world)
      add(1, for: tasksByNode[index])
    }
    counts.leader = world.leaderWithQuorum(reachableFrom: observer)
    readDesiredCounts(from: counts.leader.flatMap { world[$0].store })
    return counts
  }

  private func runningTasks(on host: HostID, in world: World) -> [CountedTask] {
    var tasks: [CountedTask] = []
    world[host].engine.forEachRunningTask { service, readiness in
      if let index = serviceIndices[service] { tasks.append(CountedTask(serviceIndex: index, readiness: readiness)) }
    }
    return tasks
  }

  private mutating func add(_ amount: Int, for tasks: [CountedTask]) {
    for task in tasks {
      switch task.readiness {
      case .serving: counts.services[task.serviceIndex].serving += amount
      case .notListening: counts.services[task.serviceIndex].notListening += amount
      case .awaitingHealth: counts.services[task.serviceIndex].awaitingHealth += amount
      }
    }
  }

  private mutating func readDesiredCounts(from current: Store?) {
    guard let current else {
      if store.take() == nil { return }
      for index in services.indices { counts.services[index].desired = nil }
      counts.isUpdating = false
      return
    }
    if store?.services.sharesStorage(with: current.services) != true {
      readServices(from: current)
    } else if globalServices.isEmpty || store?.tasks.sharesStorage(with: current.tasks) == true {
      return
    }
    store = current
    // A global service is meant to run on each node that has one of its tasks, and on at least one node.
    for (index, id) in globalServices {
      let wanted = current.tasks(of: id).filter { $0.value.desiredState <= .running }
      counts.services[index].desired = max(1, Set(wanted.map(\.value.nodeID)).count)
    }
  }

  private mutating func readServices(from store: Store) {
    globalServices = []
    counts.isUpdating = false
    for (index, name) in services.enumerated() {
      guard let service = store.service(named: name) else {
        counts.services[index].desired = 0
        continue
      }
      if case .replicated(let replicas) = service.value.spec.value.mode {
        counts.services[index].desired = Int(replicas)
      } else {
        globalServices.append((index, service.value.id))
      }
      // An experiment does not wait for an update that was already stuck in the captured swarm.
      let wasStuck = service.value.updateStatus?.message == RestoredServiceState.updateMessage
      if service.value.isUpdating, !wasStuck { counts.isUpdating = true }
    }
  }
}

extension World {
  fileprivate func isResponsive(_ host: HostID, from observer: HostID) -> Bool {
    // The quick build would copy the world for each `&&`.
    guard self[host].isUp, !isFrozen(host) else { return false }
    return canExchangePackets(between: observer, and: host)
  }

  fileprivate func leaderWithQuorum(reachableFrom observer: HostID) -> HostID? {
    for leader in leaders where isResponsive(leader, from: observer) {
      var missingVotes = self[leader].raftMemberCount / 2 + 1
      for host in hosts where self[host].isManager {
        if isResponsive(host, from: leader) { missingVotes -= 1 }
        if missingVotes == 0 { return leader }
      }
    }
    return nil
  }
}
