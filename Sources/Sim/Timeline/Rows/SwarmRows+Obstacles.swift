import EngineTypes
import SimBase
import SwarmManager
import SwarmModel
import SwarmStore
import World

/// What keeps some nodes from taking a task.
package struct Obstacle {
  package let filter: PlacementFilter
  package var nodes: [Node] = []
  /// `2 nodes lack 512 MiB of memory: worker1 and worker2.`
  package var sentence: String = ""
}

/// Why is it pending? Docker counts the nodes that will not do; here each is named, with what it lacks.
extension SwarmRows {
  /// Adds, for each service with a task that no node takes, what stands in the way.
  func addObstacles(to rows: inout Table<String, JSON>) {
    var stuck = Table<ServiceID, SwarmTask>()
    for (_, task) in store.tasks where task.value.isStuck {
      if let service = task.value.serviceID { stuck[service] = task.value }
    }
    if stuck.isEmpty { return }
    for (service, found) in zip(stuck.keys, obstacles(to: Array(stuck.values))) {
      rows[service.description] = ["reasons": .of(found.map(\.sentence))]
    }
  }

  /// For each task, what stands in its way.
  package func obstacles(to tasks: [SwarmTask]) -> [[Obstacle]] {
    // A scheduler of our own asks the very filters that the leader's does.
    var (scheduler, dice) = (Scheduler(), Dice(seed: 0, label: "obstacles"))
    scheduler.start(store, at: world.now, dice: &dice)
    return tasks.map { task in
      var groups = Table<String, (verb: String, obstacle: Obstacle)>()
      for (id, failed) in scheduler.verdicts(on: task) where task.nodeID ?? id == id {
        guard let failed, let node = store.nodes[id]?.value else { continue }
        let (one, many, object) = lack(of: node, failed, for: task)
        let isFirst = !groups.contains(object)
        groups[object, default: (one, Obstacle(filter: failed))].obstacle.nodes.append(node)
        if !isFirst { groups[existing: object].verb = many }
      }
      return groups.map { object, group in
        var obstacle = group.obstacle
        let names = obstacle.nodes.map { name($0.id) }.sorted()
        obstacle.sentence =
          "\(names.count) node\(names.count == 1 ? "" : "s") \(group.verb) \(object): \(names.inWords)."
        return obstacle
      }
    }
  }

  /// The verb for one node and for several, and the rest of the sentence.
  private func lack(of node: Node, _ filter: PlacementFilter, for task: SwarmTask) -> (String, String, String) {
    switch filter {
    case .ready where node.status.state == .ready:
      return ("is", "are", node.spec.availability == .drain ? "drained" : "paused")
    case .ready: return ("is", "are", node.status.state.word)
    case .resource: return ("lacks", "lack", missingResources(on: node, for: task).inWords)
    case .constraint:
      let unmet = task.spec.placement?.constraints.first { (try? Constraint($0))?.allows(node) == false }
      return ("fails", "fail", "the constraint \(unmet ?? "")")
    case .plugin: return ("lacks", "lack", "a driver for its networks, volumes or logs")
    case .platform: return ("is", "are", "of another platform than the image")
    case .hostPort: return ("has", "have", "the host port in use")
    case .maxReplicas: return ("has", "have", "reached the limit of \(task.spec.placement?.maxReplicas ?? 0) per node")
    case .volumes: return ("is", "are", "out of reach of its cluster volume")
    }
  }

  /// What no task has reserved of a node's CPUs and memory, leaving one service's tasks out of account.
  package func unreserved(on node: Node, besides service: ServiceID? = nil) -> Resources {
    var free = node.description?.resources ?? Resources()
    for task in store.tasks(on: node.id).map(\.value) where !task.status.state.isTerminal {
      guard task.serviceID != service, let reserved = task.spec.resources?.reservations else { continue }
      free.nanoCPUs -= reserved.nanoCPUs
      free.memoryBytes -= reserved.memoryBytes
    }
    return free
  }

  private func missingResources(on node: Node, for task: SwarmTask) -> [String] {
    let (wanted, free) = (task.spec.resources?.reservations ?? Resources(), unreserved(on: node))
    let missing =
      (wanted.nanoCPUs > max(0, free.nanoCPUs) ? ["\(Double(wanted.nanoCPUs) / 1e9) CPUs"] : [])
      + (wanted.memoryBytes > max(0, free.memoryBytes) ? ["\(wanted.memoryBytes >> 20) MiB of memory"] : [])
    return missing.isEmpty ? wanted.generic.map { "a free \($0.kind)" } : missing
  }
}

extension SwarmTask {
  /// Whether the scheduler has looked for a node in vain.
  package var isStuck: Bool { status.state == .pending && !status.error.isEmpty && desiredState <= .complete }
}
