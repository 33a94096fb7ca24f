import Raft
import SimBase
import SimKernel
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// Which machine is which member of which swarm. A dead machine cannot be asked, so this is remembered.
struct Roster: Sendable {
  private var hosts = Table<NodeID, HostID>()
  private var clusters = Table<HostID, ClusterID>()
  /// Whom each manager followed last.
  private(set) var leaders = Table<HostID, NodeID>()
  /// When each machine was last seen down.
  private(set) var outages = Table<HostID, Instant>()

  /// Takes note of what a machine is now.
  mutating func note(_ host: HostID, in world: World) {
    if let member = world[host].nodeID { hosts[member] = host }
    if !world[host].isUp { outages[host] = world.now }
    if let cluster = world[host].clusterID { clusters[host] = cluster }
    if world[host].isUp, world[host].localState == .inactive { clusters[host] = nil }
    if let leader = world[host].raftStatus?.leader {
      leaders[host] = world[host].raftMembers.first { $0.id == leader }?.node
    }
  }

  /// Whether a machine is left in a swarm, alive or not.
  func hasAnybody(in cluster: ClusterID, _ world: World) -> Bool {
    clusters.contains { $0.value == cluster && world.isThere($0.key) }
  }

  /// The machine of a member; of one that was never seen alive, the machine with its host name.
  func host(of member: NodeID, in store: Store, _ world: World) -> HostID? {
    if let host = hosts[member] { return host }
    let hostname = store.nodes[member]?.value.hostname
    return world.machines.first { world[$0].hostname == hostname }
  }

  /// What a member is called.
  func name(of member: NodeID, in store: Store, _ world: World) -> String {
    if let host = host(of: member, in: store, world) { return world.name(of: host) }
    return store.nodes[member]?.value.description?.hostname ?? member.short
  }
}

extension World {
  /// What the lab's verbs call a machine.
  package func name(of host: HostID) -> String { host == laptop ? "laptop" : plan.nodes[host.index].name }
}
