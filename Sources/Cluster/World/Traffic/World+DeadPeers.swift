import Dataplane
import Engine
import SimBase
import SimKernel
import SimSockets
import SwarmNode

/// Decides what a caller notices of a task whose node is lost.
extension World {
  /// Returns whether an earlier SYN has resolved a task's address, which gossip has dropped since. The caller's kernel
  /// uses that entry for about half a minute, and so for the SYNs up to the one at 15 s.
  ///
  /// Source: measured on a real 28.5.2 swarm, where such a connection failed after 38 s.
  func hasTargetInARPCache(_ flow: SimulatedConnection) -> Bool {
    guard (1...4).contains(flow.synCount), flow.missed == nil, let host = flow.origin.host,
      !plan.engine.behavesAsInFormat1
    else { return false }
    return self[host].engine.networks.contains { $0.hasSwarmAddresses && $0.subnet?.contains(flow.target.ip) == true }
  }

  /// Returns whether gossip has dropped a node behind the path's load balancer. That then forgets its connections to the
  /// node's tasks, and answers their next packets with resets. A sender goes on waiting if there is no load balancer, or
  /// if its virtual IP has gone with the service's last task.
  ///
  /// Source: moby/moby `daemon/libnetwork/osl/namespace_linux.go` (`expire_nodest_conn`). The routing mesh and both
  /// kinds of waiting were measured on a real 28.5.2 swarm.
  func hasBalancerDroppedPeer(on path: NetworkPath) -> Bool {
    guard path.isBalanced || plan.engine.behavesAsInFormat1,
      let leg = path.legs.first(where: { !traffic.gossip.isPeerConsideredAlive(by: $0.from, peer: $0.to, at: now) })
    else { return false }
    guard let virtualIP = path.virtualIP, !plan.engine.behavesAsInFormat1 else { return true }
    return traffic.endpoints.currentEndpoints.contains { owner, record in
      guard record.network == leg.overlay, record.service?.virtualAddress == virtualIP else { return false }
      return owner == leg.from || traffic.gossip.isPeerConsideredAlive(by: leg.from, peer: owner, at: now)
    }
  }
}
