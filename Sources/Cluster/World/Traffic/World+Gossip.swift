import Dataplane
import Engine
import SimBase
import SimKernel
import SwarmModel
import SwarmNode

/// Keeps the gossip model in step with the nodes, their links and their firewalls.
///
/// A node that joins a swarm, or whose engine starts, first has to reach a manager's 7946/tcp. Until then it gossips
/// with nobody, even if 7946/udp is open.
extension World {
  /// Records which swarm each running node belongs to, so that the membership is still known after the node goes down.
  mutating func recordClusterMembership() {
    for host in hosts where self[host].isUp && !nodeSlots[host].isStopping {
      traffic.clusters[host] = self[host].clusterID
      if self[host].isManager { rememberOverlayPort(of: self[host].clusterID) }
    }
  }

  /// Updates the gossip if a node has just joined or left a swarm. That is needed only during a fault, and while
  /// some node has not heard from another since one.
  mutating func updateGossipIfMembershipChanged(of host: HostID) {
    let cluster = nodeSlots[host].node.findClusterID()
    guard cluster != traffic.clusters[host], nodeSlots[host].node.isUp, !nodeSlots[host].isStopping,
      cluster != nil || nodeSlots[host].node.localState == .inactive,
      !nodeSlots[engineOf: host].config.behavesAsInFormat1
    else { return }
    // `withAllNodesJoiningGossip` is starting this node.
    if traffic.gossipNewcomers.contains(host), !traffic.clusters.contains(host) { return }
    traffic.clusters[host] = cluster
    traffic.gossipNewcomers[host] = cluster == nil ? nil : true
    updateGossipLinks()
  }

  /// Calls `start`, which boots a restarted lab's machines, and then updates the gossip once for all of them.
  mutating func withAllNodesJoiningGossip(_ start: (inout World) -> Void) {
    if faults.active.isEmpty { return start(&self) }
    for host in hosts { traffic.gossipNewcomers[host] = true }
    start(&self)
    recordClusterMembership()
    for host in hosts where !traffic.clusters.contains(host) { traffic.gossipNewcomers[host] = nil }
    updateGossipLinks()
  }

  /// Recomputes which nodes can gossip with each other, after links, ports or nodes have changed.
  mutating func updateGossipLinks() {
    for host in hosts {
      traffic.gossip.setPacketLoss(of: host, percent: network.lossPercent(at: host))
      let isBlocked = network.isPortBlocked(SwarmNode.gossipPort, at: host, isUDP: false)
      guard traffic.gossip.setBulkSyncEnabledReportingChange(of: host, to: !isBlocked, at: now) else { continue }
      let now = now
      withNodeThenFlushSocketOperations(host) {
        $0.node.mutateEngineAndDeliverEvents(at: now) { engine, _ in engine.isGossipBlocked = isBlocked }
      }
    }
    var clusters = SortedMap<ClusterID, [HostID]>()
    for (host, cluster) in traffic.clusters { clusters[cluster, default: []].append(host) }
    for members in clusters.values {
      admitGossipNewcomers(among: members)
      for host in members where addressProblem(of: host) == .advertised {
        traffic.gossip.recordFailedJoin(of: host, peers: members, at: now)
      }
      updateGossipConnectivity(of: members)
    }
    for host in hosts { showGossipOutage(on: host, members: traffic.clusters[host].flatMap { clusters[$0] } ?? []) }
  }

  private mutating func admitGossipNewcomers(among members: [HostID]) {
    func canDial(from a: HostID, to b: HostID) -> Bool {
      let port = SwarmNode.gossipPort
      return !network.isPortBlocked(port, at: a, isUDP: false) && !network.isPortBlocked(port, at: b, isUDP: false)
        && network.firewallsAllow(port: port, from: a, to: b, isUDP: false)
    }
    for host in members where traffic.gossipNewcomers.contains(host) {
      // The other nodes dial a manager that comes back.
      let isManager = self[host].isManager
      let contacts = members.filter { $0 != host && self[$0].isUp && (isManager || self[$0].isManager) }
      if contacts.isEmpty
        || contacts.contains(where: { canDial(from: host, to: $0) || isManager && canDial(from: $0, to: host) })
      {
        traffic.gossipNewcomers[host] = nil
      } else {
        traffic.gossip.recordFailedJoin(of: host, peers: members, at: now)
      }
    }
  }

  private mutating func updateGossipConnectivity(of members: [HostID]) {
    let network = network
    let responsive = members.filter {
      self[$0].isUp && !isFrozen($0) && network.lossPercent(at: $0) < GossipModel.fatalLoss
        && !traffic.gossipNewcomers.contains($0) && addressProblem(of: $0) != .advertised
    }
    func canSendGossip(from a: HostID, to b: HostID, overUDP datagrams: Bool) -> Bool {
      network.isPortReachable(SwarmNode.gossipPort, from: a, to: b, isUDP: datagrams)
        && network.firewallsAllow(port: SwarmNode.gossipPort, from: a, to: b, isUDP: datagrams)
    }
    traffic.gossip.updateConnectivity(members, at: now) { a, b in
      // A round trip longer than the probe's one-second timeout counts as unreachable.
      guard responsive.contains(a), responsive.contains(b),
        network.addedLatency(between: a, and: b) < .milliseconds(500),
        network.routeLossPercent(between: a, and: b) < GossipModel.fatalLoss
      else {
        return .none
      }
      // One open direction is enough, because the replies carry the other node's updates.
      func isGossipPortOpen(overUDP datagrams: Bool) -> Bool {
        canSendGossip(from: a, to: b, overUDP: datagrams) || canSendGossip(from: b, to: a, overUDP: datagrams)
      }
      if isGossipPortOpen(overUDP: true) { return .udpAndTCP }
      return isGossipPortOpen(overUDP: false) ? .tcpOnly : .none
    }
  }

  private mutating func showGossipOutage(on host: HostID, members: [HostID]) {
    var outage = GossipOutage()
    if !members.isEmpty, nodeSlots[host].node.isUp, !isFrozen(host),
      !nodeSlots[engineOf: host].config.behavesAsInFormat1
    {
      for (peer, droppedAt) in traffic.gossip.silentPeers(of: host)
      where traffic.clusters[peer] == traffic.clusters[host] {
        outage.silentPeers.append(
          GossipOutage.SilentPeer(
            address: address(of: peer).description, droppedAt: droppedAt,
            loggedNode: nodeSlots[peer].node.isUp ? nodeSlots[peer].node.nodeID : nil))
      }
      if traffic.gossipNewcomers.contains(host) {
        outage.unreachableManagers = members.filter { $0 != host && nodeSlots[$0].node.isManager }.map {
          address(of: $0).description
        }
      }
    }
    if outage == nodeSlots[host].node.gossipOutage { return }
    nodeSlots[host].node.setGossipOutage(outage, at: now)
    scheduleWakeUp(of: host, cause: 0)
  }
}
