import Engine
import SimBase
import SimKernel
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// The resources that are available to tasks in a storm (a randomized fault test) once all faults are healed. Services
/// must fit within these resources, because a real swarm leaves any excess tasks pending forever.
struct SchedulableCapacity {
  static let workerConstraint: String = "node.role==worker"

  private let nodeCount: Int64
  private let hasWorker: Bool
  private let nanoCPUs: Int64
  /// The total CPU reservation of each service's tasks, by service name.
  private var reservedNanoCPUs: SortedMap<String, Int64> = SortedMap()

  init(of world: World, _ store: Store?) {
    nodeCount = Int64(world.hosts.count)
    nanoCPUs = world.hosts.reduce(0) { $0 + Int64(world[$1].engine.config.cpus) * 1_000_000_000 }
    // A machine outside the swarm joins again as a worker.
    hasWorker = world.hosts.contains { host in
      world[host].nodeID.flatMap { store?.nodes[$0] }?.value.spec.desiredRole != .manager
    }
    for box in store?.services.values ?? [] {
      let spec = box.value.spec.value
      guard case .replicated(let replicas) = spec.mode, let each = spec.task.resources?.reservations?.nanoCPUs else {
        continue
      }
      reservedNanoCPUs[spec.name] = Int64(replicas) * each
    }
  }

  /// Returns a copy of the service that is scaled down until the cluster has the capacity to run and update it.
  func serviceReducedToFit(_ requestedService: FaultStormServiceSpec) -> FaultStormServiceSpec {
    var service = requestedService
    if service.constraint == Self.workerConstraint, !hasWorker { service.constraint = "" }
    guard case .replicated(let replicas) = service.mode else { return service }
    let tasksPerNode = service.hostPort > 0 ? 1 : service.maxReplicas
    if tasksPerNode > 0, replicas >= tasksPerNode * nodeCount {
      service.mode = .replicated(tasksPerNode * nodeCount)
      // A start-first update needs room for one more task.
      service.startsFirst = false
    }
    if !hasCapacity(forNanoCPUs: (replicas + 1) * service.nanoCPUs, excludingService: service.name) {
      service.nanoCPUs = 0
    }
    return service
  }

  /// Returns the reason why a service exceeds the cluster's capacity, or nil if it fits.
  ///
  /// A service that once fitted can stop fitting after a node is promoted, after a rollback, or because of concurrent
  /// requests.
  func reasonForExceedingCapacity(of spec: ServiceSpec) -> String? {
    if !hasWorker, spec.task.placement?.constraints.contains(Self.workerConstraint) == true {
      return "it needs a worker, and all nodes are managers"
    }
    let each = spec.task.resources?.reservations?.nanoCPUs ?? 0
    let needed = (reservedNanoCPUs[spec.name] ?? 0) + each
    return each == 0 || hasCapacity(forNanoCPUs: needed, excludingService: spec.name)
      ? nil : "the nodes lack the CPUs that it reserves"
  }

  private func hasCapacity(forNanoCPUs needed: Int64, excludingService name: String) -> Bool {
    let others = reservedNanoCPUs.values.reduce(0, +) - (reservedNanoCPUs[name] ?? 0)
    return others + needed <= nanoCPUs
  }
}
