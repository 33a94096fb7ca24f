import EngineTypes
import SimBase
import SwarmManager
import SwarmModel
import SwarmStore
import World

/// One reason why some nodes cannot run a task.
package struct PlacementObstacle {
  package let filter: SchedulingFilter
  package var nodes: [Node] = []
  /// The explanation, such as `2 nodes lack 512 MiB of memory: worker1 and worker2.`
  package var message: String = ""
}

/// Explains why tasks are pending. Docker reports only the number of unsuitable nodes; these methods name each node and
/// give its reason.
extension SwarmDashboardRowBuilder {
  /// Adds a row with the placement obstacles for each service that has an unschedulable task.
  func addPlacementObstacleRows(to rows: inout SortedMap<String, JSON>) {
    var stuck = SortedMap<ServiceID, SwarmTask>()
    for (_, task) in store.tasks where task.value.isStuck {
      if let service = task.value.serviceID { stuck[service] = task.value }
    }
    if stuck.isEmpty { return }
    for (service, found) in zip(stuck.keys, placementObstacles(for: Array(stuck.values))) {
      rows[service.description] = ["reasons": .of(found.map(\.message))]
    }
  }

  /// Returns, for each task, the reasons why nodes cannot run it.
  package func placementObstacles(for tasks: [SwarmTask]) -> [[PlacementObstacle]] {
    // A separate scheduler instance applies the same filters as the leader's scheduler.
    var scheduler = Scheduler()
    var rng = SeededRNG(seed: 0, label: "obstacles")
    scheduler.start(with: store, at: world.now, rng: &rng)
    return tasks.map { task in
      var groups = SortedMap<String, (verb: String, obstacle: PlacementObstacle)>()
      for (id, failed) in scheduler.firstFailedFilterPerNode(for: task) where task.nodeID ?? id == id {
        guard let failed, let node = store.nodes[id]?.value else { continue }
        let (one, many, object) = verbsAndTextForFailedFilter(of: node, filter: failed, for: task)
        let isFirst = !groups.contains(object)
        groups[object, default: (one, PlacementObstacle(filter: failed))].obstacle.nodes.append(node)
        if !isFirst { groups[existing: object].verb = many }
      }
      return groups.map { object, group in
        var obstacle = group.obstacle
        let names = obstacle.nodes.map { nodeName(of: $0.id) }.sorted()
        obstacle.message =
          "\(names.count) node\(names.count == 1 ? "" : "s") \(group.verb) \(object): \(names.englishList)."
        return obstacle
      }
    }
  }

  /// Describes why a node fails a scheduler filter. Returns three parts of a sentence: the singular verb, the plural
  /// verb, and the text that follows the verb.
  private func verbsAndTextForFailedFilter(of node: Node, filter: SchedulingFilter, for task: SwarmTask) -> (
    String, String, String
  ) {
    switch filter {
    case .ready where node.status.state == .ready:
      return ("is", "are", node.spec.availability == .drain ? "drained" : "paused")
    case .ready: return ("is", "are", node.status.state.apiName)
    case .resource: return ("lacks", "lack", missingResources(on: node, for: task).englishList)
    case .constraint:
      let unmet = task.spec.placement?.constraints.first {
        (try? PlacementConstraint($0))?.isSatisfiedByNode(node) == false
      }
      return ("fails", "fail", "the constraint \(unmet ?? "")")
    case .plugin: return ("lacks", "lack", "a driver for its networks, volumes or logs")
    case .platform: return ("is", "are", "of another platform than the image")
    case .hostPort: return ("has", "have", "the host port in use")
    case .maxReplicas: return ("has", "have", "reached the limit of \(task.spec.placement?.maxReplicas ?? 0) per node")
    case .volumes: return ("is", "are", "out of reach of its cluster volume")
    }
  }

  /// Returns the CPU and memory of a node that its tasks have not reserved. Reservations by the tasks of `service`
  /// count as free.
  package func unreservedResources(on node: Node, excludingService service: ServiceID? = nil) -> Resources {
    var free = node.description?.resources ?? Resources()
    for task in store.tasks(on: node.id).map(\.value) where !task.status.state.isTerminal {
      guard task.serviceID != service, let reserved = task.spec.resources?.reservations else { continue }
      free.nanoCPUs -= reserved.nanoCPUs
      free.memoryBytes -= reserved.memoryBytes
    }
    return free
  }

  private func missingResources(on node: Node, for task: SwarmTask) -> [String] {
    let wanted = task.spec.resources?.reservations ?? Resources()
    let free = unreservedResources(on: node)
    let missing =
      (wanted.nanoCPUs > max(0, free.nanoCPUs) ? ["\(Double(wanted.nanoCPUs) / 1e9) CPUs"] : [])
      + (wanted.memoryBytes > max(0, free.memoryBytes) ? ["\(wanted.memoryBytes >> 20) MiB of memory"] : [])
    return missing.isEmpty ? wanted.generic.map { "a free \($0.kind)" } : missing
  }
}

extension SwarmTask {
  /// Whether the task is pending because the scheduler found no suitable node.
  package var isStuck: Bool { status.state == .pending && !status.error.isEmpty && desiredState <= .complete }
}
