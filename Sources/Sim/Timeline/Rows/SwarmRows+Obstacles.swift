import EngineTypes
import SimBase
import SwarmManager
import SwarmModel
import SwarmStore
import World

/// Why is it pending? Docker counts the nodes that will not do; here each is named, with what it lacks.
extension SwarmRows {
  /// Adds, for each service with a task that no node takes, what stands in the way.
  func addObstacles(to obstacles: inout Table<String, JSON>) {
    var stuck = Table<ServiceID, SwarmTask>()
    for (_, task) in store.tasks where task.value.isStuck {
      if let service = task.value.serviceID { stuck[service] = task.value }
    }
    if stuck.isEmpty { return }
    // A scheduler of our own asks the very filters that the leader's does.
    var (scheduler, dice) = (Scheduler(), Dice(seed: 0, label: "obstacles"))
    scheduler.start(store, at: world.now, dice: &dice)
    for (service, task) in stuck {
      var nodes = Table<String, [String]>()
      for (id, failed) in scheduler.verdicts(on: task) where task.nodeID ?? id == id {
        guard let failed, let node = store.nodes[id]?.value else { continue }
        nodes[lack(of: node, failed, for: task), default: []].append(name(id))
      }
      obstacles[service.description] = ["reasons": .of(nodes.map { "\($0.value.sorted().inWords): \($0.key)." })]
    }
  }

  private func lack(of node: Node, _ filter: PlacementFilter, for task: SwarmTask) -> String {
    switch filter {
    case .ready where node.status.state == .ready: return "set to \(node.spec.availability.word)"
    case .ready: return "the status is \(node.status.state.word)"
    case .resource: return "less is free than the task reserves (\(task.spec.resources?.reservations?.inWords ?? ""))"
    case .constraint:
      let unmet = task.spec.placement?.constraints.first { (try? Constraint($0))?.allows(node) == false }
      return "the constraint \(unmet ?? "") does not hold"
    case .plugin: return "a driver for its networks, volumes or logs is missing"
    case .platform: return "the image is made for another platform"
    case .hostPort: return "another task has the host port already"
    case .maxReplicas: return "the limit of \(task.spec.placement?.maxReplicas ?? 0) per node is reached"
    case .volumes: return "its cluster volume is out of reach"
    }
  }
}

extension SwarmTask {
  /// Whether the scheduler has looked for a node in vain.
  var isStuck: Bool { status.state == .pending && !status.error.isEmpty && desiredState <= .complete }
}

extension Resources {
  fileprivate var inWords: String {
    let cpus = nanoCPUs > 0 ? ["\(Double(nanoCPUs) / 1e9) CPUs"] : []
    return (cpus + (memoryBytes > 0 ? ["\(memoryBytes >> 20) MiB"] : []) + generic.map(\.kind)).inWords
  }
}
