import Dataplane
import SimBase
import SimKernel
import SimSockets
import SwarmNode

/// Applies the addresses that nodes have announced. Gossip goes to the advertised address, and overlay traffic to the data
/// path address.
///
/// Source: on a real 28.5.2 swarm, a worker that advertises a foreign address is Ready, but is missing from each network's
/// `Peers`, and the names of its services do not resolve elsewhere.
extension World {
  /// Notes a change in a running node's problem, as after it has joined or left a swarm.
  mutating func updateAddressProblem(of host: HostID) {
    let problem = nodeSlots[host].node.addressProblem(as: host)
    guard nodeSlots[host].node.isUp, problem != addressProblem(of: host) else { return }
    traffic.addressProblems[host] = problem
    recordClusterMembership()
    wakeProbes(using: .cluster)
    updateGossipLinks()
  }

  /// Returns a machine's address in the lab, given the loopback address that is listed for it; nil for any other.
  func machineAddress(listedAs ip: IPv4Address) -> IPv4Address? {
    guard ip.isLoopback, ip != .loopback, let host = HostID(loopbackAddress: ip.description) else { return nil }
    return host != laptop && hosts.contains(host) ? address(of: host) : nil
  }

  package func addressProblem(of host: HostID) -> SwarmNode.AddressProblem {
    traffic.addressProblems[host] ?? .noProblem
  }
}
