import Dataplane
import Engine
import SimBase
import SimKernel
import SwarmNode

/// A load balancing decision, DNS answer or request outcome, recorded for invariant checks and other observers.
public enum ObservedTrafficEvent: Sendable {
  /// A node's load balancer routed a connection to a container.
  case loadBalanced(by: HostID, to: ContainerID, on: HostID)
  /// A node resolved a name to these addresses.
  case nameResolved(String, [IPv4Address], by: HostID)
  /// A request has ended.
  case requestEnded(CompletedNetworkRequest)
}

extension World {
  /// The traffic observations made while handling the last event or input.
  public var trafficObservations: [ObservedTrafficEvent] { traffic.observations }

  /// Returns whether gossip has had enough time to tell `node` that a container was removed from its service's load
  /// balancer.
  public func shouldHaveLearnedOfRemoval(node: HostID, container: ContainerID, containerHost owner: HostID) -> Bool {
    guard traffic.gossip.isGossipHealthy(receiver: node, sender: owner),
      let gone = traffic.endpoints.loadBalancerRemovalTime(of: container)
    else {
      return false
    }
    return now - gone > GossipModel.longestDelay
  }

  /// Returns whether this DNS name has ever resolved to the address.
  ///
  /// Always returns true for an address on one of the asking node's local networks, because no DNS history is kept for
  /// those networks.
  public func hasEverResolved(to address: IPv4Address, fromName name: String, askedBy node: HostID) -> Bool {
    traffic.endpoints.resolvesOrRecentlyResolved(to: address, forName: name)
      || self[node].engine.networks.contains { !$0.isSwarm && $0.subnet?.contains(address) ?? false }
  }
}
