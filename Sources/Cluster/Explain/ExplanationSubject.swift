import Raft
import SimBase
import SimKernel
import SwarmModel
import SwarmNode
import SwarmStore
import Timeline
import World

/// The error for a name given to `swarmlab explain` that matches no service, task or node, or matches several.
public struct UnknownExplanationSubjectError: Error {
  /// The error message, which lists the existing services and nodes.
  public let message: String
}

/// The service, task or node that `explain` examines.
enum ExplanationSubject {
  /// A service, optionally with the task that the user asked about.
  case service(ServiceID, task: TaskID? = nil)
  case node(HostID)

  /// Finds the service, task or node with this name or, if there is none, with this ID prefix.
  init(_ name: String, in world: World) throws(UnknownExplanationSubjectError) {
    let swarms = TimelineRecorder(world).swarmRowBuilders(in: world)
    let services = swarms.flatMap { $0.store.services.values.map(\.value) }
    // Within a slot, prefer the task that is desired to run, and then the newest.
    let tasks = swarms.flatMap { swarm in
      swarm.store.tasks.values.map {
        (task: $0.value, label: $0.value.shortName(nodeHostname: $0.value.nodeID.map(swarm.nodeName)))
      }
    }.sorted { ($0.task.isWanted ? 1 : 0, $0.task.meta.createdAt) > ($1.task.isWanted ? 1 : 0, $1.task.meta.createdAt) }
    func makeSubject(for task: SwarmTask) -> ExplanationSubject? { task.serviceID.map { .service($0, task: task.id) } }
    let named =
      services.first { $0.name == name }.map { ExplanationSubject.service($0.id) }
      ?? world.machines.first { world.name(of: $0) == name || world[$0].hostname == name }.map(ExplanationSubject.node)
      ?? tasks.first { $0.label == name || $0.task.name == name }.flatMap { makeSubject(for: $0.task) }
    let byID: [ExplanationSubject] =
      services.filter { $0.id.description.hasPrefix(name) }.map { .service($0.id) }
      + tasks.filter { $0.task.id.description.hasPrefix(name) }.compactMap { makeSubject(for: $0.task) }
      + swarms.flatMap { swarm in
        swarm.store.nodes.keys.filter { $0.description.hasPrefix(name) }.compactMap(swarm.host).map(
          ExplanationSubject.node)
      }
    guard let found = named ?? (byID.count == 1 && name.count >= 3 ? byID[0] : nil) else {
      let known = services.isEmpty ? "There is no service" : "Services: \(services.map(\.name).sorted().englishList)"
      let nodes = world.machines.map(world.name)
      throw UnknownExplanationSubjectError(
        message:
          "'\(name)' is not a service, task or node of this lab. \(known); nodes: \(nodes.isEmpty ? "none" : nodes.englishList)."
      )
    }
    self = found
  }

  /// Returns nil if the service or node is unhealthy. Otherwise returns the IDs of the service's running tasks, or an
  /// empty array for a node.
  ///
  /// Callers compare the IDs from two calls to detect that tasks were started or replaced.
  func runningTaskIDsIfHealthy(in world: World) -> [TaskID]? {
    let stores = world.machines.filter { world[$0].isLeading && !world.isFrozen($0) }.compactMap { world[$0].store }
    switch self {
    case .node(let host):
      guard world.machineExists(host), world[host].isUp, !world.isFrozen(host), let id = world[host].nodeID,
        let node = stores.lazy.compactMap({ $0.nodes[id]?.value }).first
      else { return nil }
      let hasLeader = !world[host].isManager || world[host].raftStatus?.leader != nil
      return node.status.state == .ready && node.spec.availability == .active && hasLeader ? [] : nil
    case .service(let id, _):
      guard let store = stores.first(where: { $0.services.contains(id) }), let service = store.services[id]?.value,
        !service.hasUnfinishedUpdate
      else { return nil }
      let alive = Set(world.machines.filter { world[$0].isUp }.compactMap { world[$0].nodeID })
      let tally = ServiceTaskSummary(of: service, in: store)
      let areAlive =
        service.spec.value.mode.isJob || tally.successful.allSatisfy { $0.nodeID.map(alive.contains) ?? false }
      return tally.isFull && areAlive ? tally.successful.map(\.id) : nil
    }
  }
}

/// A service's tasks grouped by state, for comparison with its desired task count.
struct ServiceTaskSummary {
  /// All of the service's tasks, newest first.
  let all: [SwarmTask]
  let wanted: [SwarmTask]
  /// The running tasks; for a job, the completed tasks.
  let successful: [SwarmTask]
  let desired: Int

  var isFull: Bool { successful.count >= desired }

  init(of service: Service, in store: Store) {
    let spec = service.spec.value
    all = store.tasks(of: service.id).map(\.value).sorted { ($0.meta.createdAt, $0.id) > ($1.meta.createdAt, $1.id) }
    wanted = all.filter { $0.isWanted && $0.jobIteration == service.jobStatus?.iteration }
    successful = wanted.filter { $0.status.state == (spec.mode.isJob ? .complete : .running) }
    desired = spec.replicas.map(Int.init(clamping:)) ?? max(1, Set(wanted.map(\.nodeID)).count)
  }
}

extension SwarmTask {
  var isWanted: Bool { desiredState <= .complete }
}

extension Service {
  /// Whether an update or rollback is in progress or paused.
  var hasUnfinishedUpdate: Bool {
    [.updating, .paused, .rollbackStarted, .rollbackPaused].contains(updateStatus?.state)
  }
}
