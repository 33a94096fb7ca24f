import Dataplane
import Engine
import SimBase
import SimKernel
import SwarmNode

/// A load balancing decision, DNS answer or request outcome, recorded for invariant checks and other observers.
public enum TrafficObservation: Sendable {
  /// A node's load balancer routed a connection to a container.
  case loadBalanced(by: HostID, to: ContainerID, on: HostID)
  /// A node resolved a name to these addresses.
  case nameResolved(String, [IPv4Address], by: HostID)
  /// A request has ended.
  case requestEnded(ObservedRequest)
}

extension World {
  /// The traffic observations made while handling the last event or input.
  public var trafficObservations: [TrafficObservation] { traffic.observations }

  /// Returns whether a container left its service's load balancer so long ago that gossip must have reached the node.
  public func shouldHaveLearnedOfRemoval(node: HostID, container: ContainerID, containerHost owner: HostID) -> Bool {
    guard traffic.gossip.isGossipHealthy(observer: node, owner: owner),
      let gone = traffic.endpoints.departureTime(of: container)
    else {
      return false
    }
    return now - gone > GossipModel.longestDelay
  }

  /// Returns whether the address is recorded as ever having had this name. Addresses on the node's local networks are
  /// not tracked, and always count as known.
  public func hasAddressEverHadName(_ address: IPv4Address, name: String, askedBy node: HostID) -> Bool {
    traffic.endpoints.isKnown(address, as: name)
      || self[node].engine.networks.contains { !$0.isSwarm && $0.subnet?.contains(address) ?? false }
  }
}
