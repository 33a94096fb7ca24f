import Causes
import SimBase
import SwarmManager
import SwarmModel
import SwarmStore
import Timeline
import World

/// Diagnoses tasks that cannot be scheduled on any node.
extension Diagnosis {
  mutating func diagnosePlacement(
    of service: Service, tasks tally: ServiceTaskSummary, in swarm: SwarmDashboardRowBuilder
  ) {
    var stuck = tally.wanted.first(where: \.isStuck)
    // A global service gets no task at all on an unsuitable node, so a sample task is checked instead.
    if tally.wanted.isEmpty, service.spec.value.mode.isGlobal {
      var sample = SwarmTask()
      sample.serviceSpec = service.spec
      sample.serviceID = service.id
      stuck = sample
    }
    guard let stuck else { return }
    let obstacles = swarm.placementObstacles(for: [stuck])[0].sorted { $0.filter.rawValue < $1.filter.rawValue }
    let reservation = smallerReservation(for: service, tasks: tally, in: swarm)
    let scaleDowns = scaleDowns(of: service, tasks: tally)
    for obstacle in obstacles {
      var (kind, remedies) = cause(of: obstacle, for: stuck, of: service, desiredCount: tally.desired, in: swarm)
      if kind == .insufficientResources, !reservation.change.isEmpty {
        remedies = [.update(service.name, reservation.change)]
      }
      let nodes = obstacle.nodes.map { swarm.nodeName(of: $0.id) }.sorted()
      add(kind, of: .service(service.name, on: nodes), obstacle.message, remedies: remedies + scaleDowns)
    }
    if stuck.nodeID == nil, let version = stuck.specVersion, version < service.specVersion {
      let doesNodeFit = obstacles.reduce(0) { $0 + $1.nodes.count } < swarm.store.nodes.count
      add(
        .taskNotRetried, of: service,
        "A pending task is older than the service's last update. Swarm stops retrying such a task, even if a node "
          + "fits later.", remedies: doesNodeFit ? [.forceUpdate(service.name)] : [])
    }
    for obstacle in obstacles where obstacle.filter == .ready {
      let fitting = obstacle.nodesInOrder.filter(
        PlacementConstraint.parseIgnoringErrors(stuck.spec.placement).areAllSatisfied)
      diagnoseMachines(fitting.compactMap { swarm.host(of: $0.id) }.filter(world.machineExists))
    }
    if obstacles.contains(where: { $0.filter == .resource }) {
      for evidence in reservation.evidence { add(.insufficientResources, of: service, evidence) }
    }
  }

  private func cause(
    of obstacle: PlacementObstacle, for task: SwarmTask, of service: Service, desiredCount: Int,
    in swarm: SwarmDashboardRowBuilder
  ) -> (kind: Cause.Kind, remedies: [Remedy]) {
    let nodes = obstacle.nodesInOrder
    switch obstacle.filter {
    case .ready:
      let fitting = nodes.filter(PlacementConstraint.parseIgnoringErrors(task.spec.placement).areAllSatisfied)
      let inactive = fitting.filter { $0.spec.availability != .active }.prefix(2)
      return (.nodeUnavailable, inactive.map { update(of: $0, flags: "--availability", "active", in: swarm) })
    case .constraint:
      var remedies: [Remedy] = []
      for text in task.spec.placement?.constraints ?? [] {
        guard let constraint = try? PlacementConstraint(text), !constraint.isSatisfiedByNode(nodes[0]) else { continue }
        let prefix = "node.labels."
        if constraint.key.hasPrefix(prefix), constraint.op == .equal {
          let label = "\(constraint.key.dropFirst(prefix.count))=\(constraint.value)"
          remedies.append(update(of: nodes[0], flags: "--label-add", label, in: swarm))
        }
        remedies.append(.update(service.name, .removeConstraint(text)))
      }
      return (.unsatisfiedConstraints, remedies)
    case .maxReplicas:
      let limit = (desiredCount + nodes.count - 1) / nodes.count
      return (.maxReplicasPerNode, [.update(service.name, .maxReplicasPerNode(limit))])
    case .plugin:
      let volumes = (task.spec.container?.mounts ?? []).filter { $0.volumeOptions?.driver != nil }
      let logging: [ServiceChange] = task.spec.logDriver == nil ? [] : [.logDriver("json-file")]
      return (.missingPlugin, (logging + volumes.map { .removeMount(at: $0.target) }).map { .update(service.name, $0) })
    // Naming the image again makes the client read its platforms again.
    case .platform: return (.unsupportedPlatform, [.update(service.name, .image(task.spec.container?.image ?? ""))])
    case .resource: return (.insufficientResources, [])
    case .hostPort: return (.hostPortInUse, [])
    case .volumes: return (.noSuitableNode, [])
    }
  }

  /// Finds a smaller resource reservation for the service, by halving the reservation until all tasks fit.
  private func smallerReservation(
    for service: Service, tasks tally: ServiceTaskSummary, in swarm: SwarmDashboardRowBuilder
  ) -> (change: ServiceChange, evidence: [String]) {
    let task = service.spec.value.task
    guard let reserved = task.resources?.reservations else { return (ServiceChange(), []) }
    let free = swarm.store.nodes.values.map(\.value)
      .filter {
        !$0.isDownOrDrained && $0.spec.availability == .active
          && PlacementConstraint.parseIgnoringErrors(task.placement).areAllSatisfied(by: $0)
      }
      .map { swarm.unreservedResources(on: $0, excludingService: service.id) }
    func largestReservationThatFitsAllTasks(forResource field: KeyPath<Resources, Int64>, minimum least: Int64)
      -> Int64?
    {
      var amount = reserved[keyPath: field]
      while amount >= least, free.reduce(0, { $0 + min(1 << 30, max(0, $1[keyPath: field]) / amount) }) < tally.desired
      {
        amount /= 2
      }
      if amount == reserved[keyPath: field] { return nil }
      return amount < least ? 0 : amount
    }
    var change = ServiceChange()
    var evidence: [String] = []
    if let memory = largestReservationThatFitsAllTasks(forResource: \.memoryBytes, minimum: 8 << 20) {
      let most = (free.map(\.memoryBytes).max() ?? 0) >> 20
      evidence.append(
        "Its tasks reserve \(reserved.memoryBytes >> 20) MiB each; other services leave \(most) MiB on a node at most.")
      change = .reserveMemory(mebibytes: memory >> 20)
    }
    if let cpus = largestReservationThatFitsAllTasks(forResource: \.nanoCPUs, minimum: 10_000_000) {
      let each = Double(reserved.nanoCPUs) / 1e9
      let most = Double(free.map(\.nanoCPUs).max() ?? 0) / 1e9
      evidence.append("Its tasks reserve \(each) CPUs each; other services leave \(most) on a node at most.")
      change = change + .reserveCPUs(Double(cpus / 10_000_000) / 100)
    }
    if change.isEmpty { change = reserved.generic.reduce(change) { $0 + .removeGenericResource($1.kind) } }
    return (change, evidence)
  }
}

extension PlacementObstacle {
  /// The nodes in the order in which remedies choose them: workers first.
  fileprivate var nodesInOrder: [Node] {
    nodes.sorted { ($0.role.rawValue, $0.hostname) < ($1.role.rawValue, $1.hostname) }
  }
}
