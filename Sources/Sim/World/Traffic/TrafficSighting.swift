import Dataplane
import Engine
import SimBase
import SimKernel
import SwarmNode

/// In whose hands a connection or a name has come, for those who watch.
public enum TrafficSighting: Sendable {
  /// A node dealt a connection to a container of a node.
  case dealt(by: HostID, to: ContainerID, on: HostID)
  /// A node said what a name stands for.
  case named(String, [IPv4Address], by: HostID)
  /// Something has come of a request.
  case exchanged(Exchange)
}

extension World {
  /// What the last event or input has shown.
  public var sightings: [TrafficSighting] { traffic.sightings }

  /// Whether a container had left its service's rotation so long ago that a node must have heard of it.
  public func shouldKnow(_ node: HostID, thatGone container: ContainerID, on owner: HostID) -> Bool {
    guard traffic.gossip.isUndisturbed(node, owner), let gone = traffic.endpoints.departure(of: container) else {
      return false
    }
    return now - gone > Gossip.longestDelay
  }

  /// Whether an address has ever gone by a name, as far as anybody remembers. Who is on a network of the node's own is that
  /// node's affair.
  public func isKnown(_ address: IPv4Address, as name: String, by node: HostID) -> Bool {
    traffic.endpoints.isKnown(address, as: name)
      || self[node].engine.networks.contains { !$0.isSwarm && $0.subnet?.contains(address) ?? false }
  }
}
