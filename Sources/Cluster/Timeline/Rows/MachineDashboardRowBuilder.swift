import Engine
import EngineTypes
import Raft
import SimBase
import SimKernel
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// Builds the dashboard's rows for the actual state of machines and faults, which may differ from the swarm's view.
struct MachineDashboardRowBuilder {
  let world: World
  let roster: SwarmMembershipCache

  func makeRow(for host: HostID) -> JSON {
    let node = world.node(host)
    let running = node.isUp ? node.engine.containers.filter(\.state.isRunning) : []
    return [
      "number": .of(host.index), "address": .of(world.plan.nodes[host.index].ip), "up": .bool(node.isUp),
      "frozen": .bool(world.isFrozen(host)), "swarm": .of(node.localState.apiName),
      "member": .of(node.nodeID?.description),
      "raft": raftStatusJSON(of: node), "containers": .array(running.map(makeRow)),
    ]
  }

  private func makeRow(for container: Container) -> JSON {
    [
      "name": .of(container.name), "task": .of(container.task?.value.taskID),
      "health": .of(container.health?.status.text),
    ]
  }

  private func raftStatusJSON(of node: SwarmNode) -> JSON {
    guard let status = node.raftStatus, let store = node.store else { return .null }
    let members = node.raftMembers
    func nodeName(of nodeID: NodeID) -> String { roster.displayName(of: nodeID, in: store, world: world) }
    return [
      "role": .of(status.role.feedName), "term": .of(status.term), "applied": .of(status.applied),
      "leader": .of(members.first { $0.id == status.leader }.map { nodeName(of: $0.node) }),
      "managers": .of(members.map { nodeName(of: $0.node) }.sorted()),
      "unreachable": .of(members.filter { !$0.isReachable }.map { nodeName(of: $0.node) }.sorted()),
    ]
  }

  var faults: SortedMap<String, JSON> {
    SortedMap(
      world.faults.active.map { active in
        let sides: [[HostID]] =
          switch active.fault {
          case .partition(let some, let others): [some, others]
          case .block(let one, let other), .blockOneWay(let one, let other): [[one], [other]]
          default: [active.fault.hosts]
          }
        let row: JSON = [
          "words": .of(FaultParser.commandText(for: active.fault, in: world)),
          "sides": .array(sides.map { .of($0.map(world.name)) }),
        ]
        return (active.id.description, row)
      })
  }
}
