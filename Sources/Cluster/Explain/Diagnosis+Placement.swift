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
    for obstacle in obstacles { addCause(obstacle.message) }
    if stuck.nodeID == nil, let version = stuck.specVersion, version < service.specVersion {
      addCause(
        "A pending task is older than the service's last update. Swarm stops retrying such a task, even if a node "
          + "fits later.")
      let doesNodeFit = obstacles.reduce(0) { $0 + $1.nodes.count } < swarm.store.nodes.count
      if doesNodeFit { suggestUpdate(of: service, flags: "--force") }
    }
    let placement = stuck.spec.placement
    for obstacle in obstacles {
      let nodes = obstacle.nodes.sorted { ($0.role.rawValue, $0.hostname) < ($1.role.rawValue, $1.hostname) }
      switch obstacle.filter {
      case .ready:
        let fitting = nodes.filter(PlacementConstraint.parseIgnoringErrors(placement).areAllSatisfied)
        diagnoseMachines(fitting.compactMap { swarm.host(of: $0.id) }.filter(world.machineExists))
        for node in fitting.filter({ $0.spec.availability != .active }).prefix(2) {
          suggestUpdate(of: node, flags: "--availability", "active", in: swarm)
        }
      case .constraint:
        for text in placement?.constraints ?? [] {
          guard let constraint = try? PlacementConstraint(text), !constraint.isSatisfiedByNode(nodes[0]) else {
            continue
          }
          let prefix = "node.labels."
          if constraint.key.hasPrefix(prefix), constraint.op == .equal {
            let label = "\(constraint.key.dropFirst(prefix.count))=\(constraint.value)"
            suggestUpdate(of: nodes[0], flags: "--label-add", label, in: swarm)
          }
          suggestUpdate(of: service, flags: "--constraint-rm", text)
        }
      case .resource: suggestSmallerReservation(for: service, tasks: tally, in: swarm)
      case .maxReplicas:
        suggestUpdate(
          of: service, flags: "--replicas-max-per-node", String((tally.desired + nodes.count - 1) / nodes.count))
      case .plugin:
        if stuck.spec.logDriver != nil { suggestUpdate(of: service, flags: "--log-driver", "json-file") }
        for mount in stuck.spec.container?.mounts ?? [] where mount.volumeOptions?.driver != nil {
          suggestUpdate(of: service, flags: "--mount-rm", mount.target)
        }
      case .platform:
        // Naming the image again makes the client read its platforms again.
        if let image = stuck.spec.container?.image { suggestUpdate(of: service, flags: "--image", image) }
      case .hostPort, .volumes: break
      }
    }
  }

  /// Suggests a smaller resource reservation for the service, found by halving the reservation until all tasks fit.
  private mutating func suggestSmallerReservation(
    for service: Service, tasks tally: ServiceTaskSummary, in swarm: SwarmDashboardRowBuilder
  ) {
    let task = service.spec.value.task
    guard let reserved = task.resources?.reservations else { return }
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
    var flags: [String] = []
    if let memory = largestReservationThatFitsAllTasks(forResource: \.memoryBytes, minimum: 8 << 20) {
      let most = (free.map(\.memoryBytes).max() ?? 0) >> 20
      addCause(
        "Its tasks reserve \(reserved.memoryBytes >> 20) MiB each; other services leave \(most) MiB on a node at most.")
      flags += ["--reserve-memory", "\(memory >> 20)M"]
    }
    if let cpus = largestReservationThatFitsAllTasks(forResource: \.nanoCPUs, minimum: 10_000_000) {
      let each = Double(reserved.nanoCPUs) / 1e9
      let most = Double(free.map(\.nanoCPUs).max() ?? 0) / 1e9
      addCause("Its tasks reserve \(each) CPUs each; other services leave \(most) on a node at most.")
      flags += ["--reserve-cpu", "\(Double(cpus / 10_000_000) / 100)"]
    }
    if flags.isEmpty { flags = reserved.generic.flatMap { ["--generic-resource-rm", $0.kind] } }
    if !flags.isEmpty { suggestDockerCommand(["service", "update", "--detach"] + flags + [service.name]) }
  }
}
