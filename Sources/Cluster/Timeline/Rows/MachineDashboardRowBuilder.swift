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

  /// The number of entries at the end of a manager's Raft log that its row lists.
  private static let shownLogLength: UInt64 = 4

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
    let shownIndices = (status.lastIndex - min(status.lastIndex, Self.shownLogLength)..<status.lastIndex).map { $0 + 1 }
    return [
      "lastIndex": .of(status.lastIndex), "committed": .of(status.committed),
      "lastTerms": .array(shownIndices.compactMap { node.logEntry(at: $0) }.map { .of($0.term) }),
      "lastTermSince": .of(firstIndexOfTerm(at: status.lastIndex, on: node)),
      "lastWrite": node.logEntry(at: status.lastIndex)?.write ?? .null,
      "role": .of(status.role.feedName), "term": .of(status.term), "applied": .of(status.applied),
      "leader": .of(members.first { $0.id == status.leader }.map { nodeName(of: $0.node) }),
      "managers": .of(members.map { nodeName(of: $0.node) }.sorted()),
      "unreachable": .of(members.filter { !$0.isReachable }.map { nodeName(of: $0.node) }.sorted()),
    ]
  }

  /// Returns the first entry that a manager still has of the term of another entry. Terms never fall along a log.
  private func firstIndexOfTerm(at index: UInt64, on node: SwarmNode) -> UInt64 {
    guard let term = node.logEntry(at: index)?.term else { return index }
    var (low, high): (UInt64, UInt64) = (1, index)
    while low < high {
      let middle = (low + high) / 2
      if node.logEntry(at: middle)?.term == term { high = middle } else { low = middle + 1 }
    }
    return low
  }

  /// Returns, for each node whose traffic does not get everywhere, the nodes that it cannot reach.
  var links: SortedMap<String, JSON> {
    guard world.mayHinderTraffic else { return [:] }
    // The number of pairs grows with the square of the nodes, so a large lab lists only its managers.
    let machines = world.machines
    let hosts = machines.filter { machines.count <= ProtocolRecorder.nodeLimit || world[$0].isManager }
    var rows = SortedMap<String, JSON>()
    for host in hosts {
      func unreached(onPort port: UInt16, isUDP: Bool) -> [String] {
        hosts.filter { $0 != host && !world.reachesPort(port, from: host, to: $0, isUDP: isUDP) }.map(world.name)
      }
      let control = unreached(onPort: 2377, isUDP: false)
      let data = unreached(onPort: world.overlayPort(of: host), isUDP: true)
      if control.isEmpty, data.isEmpty { continue }
      rows[world.name(of: host)] = ["noControl": .of(control), "noData": .of(data)]
    }
    return rows
  }

  var faults: SortedMap<String, JSON> {
    SortedMap(
      world.faults.active.map { active in
        let sides: [[HostID]] =
          switch active.fault {
          case .partition(let some, let others), .slowLink(let some, let others, _),
            .lossyLink(let some, let others, _):
            [some, others]
          case .block(let one, let other), .blockOneWay(let one, let other): [[one], [other]]
          default: [active.fault.hosts]
          }
        let row: JSON = [
          "words": .of(FaultParser.commandText(for: active.fault, in: world)),
          "sides": .array(sides.map { .of($0.map(world.name)) }),
        ]
        guard let link = active.fault.serviceLink else { return (active.id.description, row) }
        return (active.id.description, .object((row.fields ?? []) + [JSON.Field("services", .of(link.services))]))
      })
  }
}
