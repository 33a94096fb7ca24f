import Raft
import SimBase
import SimKernel
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// Maps machines to their swarms and node IDs. The mapping is cached, because a machine that is down cannot be queried.
struct SwarmMembershipCache: Sendable {
  private var hosts = SortedMap<NodeID, HostID>()
  private var clusters = SortedMap<HostID, ClusterID>()
  /// The leader that each manager last followed.
  private(set) var leaders = SortedMap<HostID, NodeID>()
  /// When each machine was last seen down.
  private(set) var outages = SortedMap<HostID, Instant>()

  /// Records a machine's current node ID, swarm and leader.
  mutating func recordMembership(of host: HostID, in world: World) {
    if let member = world[host].nodeID { hosts[member] = host }
    if !world[host].isUp { outages[host] = world.now }
    if let cluster = world[host].clusterID { clusters[host] = cluster }
    if world[host].isUp, world[host].localState == .inactive { clusters[host] = nil }
    if let leader = world[host].raftStatus?.leader {
      leaders[host] = world[host].raftMembers.first { $0.id == leader }?.node
    }
  }

  /// Returns whether any machine, up or down, still belongs to a swarm.
  func hasMachines(inSwarm cluster: ClusterID, world: World) -> Bool {
    clusters.contains { $0.value == cluster && world.machineExists($0.key) }
  }

  /// Returns a swarm node's machine. A node that was never seen running is matched by hostname.
  func host(of nodeID: NodeID, in store: Store, world: World) -> HostID? {
    if let host = hosts[nodeID] { return host }
    let hostname = store.nodes[nodeID]?.value.hostname
    return world.machines.first { world[$0].hostname == hostname }
  }

  /// Returns the display name of a swarm node.
  func displayName(of nodeID: NodeID, in store: Store, world: World) -> String {
    if let host = host(of: nodeID, in: store, world: world) { return world.name(of: host) }
    return store.nodes[nodeID]?.value.description?.hostname ?? nodeID.short
  }
}

extension World {
  /// Returns the name by which swarmlab's commands refer to a machine.
  package func name(of host: HostID) -> String { host == laptop ? "laptop" : plan.nodes[host.index].name }
}
