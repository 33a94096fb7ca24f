import Engine
import EngineTypes
import SimBase
import SimKernel
import SwarmModel
import SwarmWorker

/// What the node itself is on the networks that its containers use.
extension SwarmNode {
  /// The address of the node's load balancer on a network of the swarm: what a container sees of those who were dealt to
  /// it from here. Nil where the node has none.
  public func balancerAddress(on network: EngineNetworkID) -> IPv4Address? {
    for attachment in ownAttachments where EngineNetworkID(attachment.network.value.id) == network {
      return attachment.addresses.first.flatMap { IPv4Address(String($0.prefix { $0 != "/" })) }
    }
    return nil
  }

  /// Takes out what programs in its containers want of the network.
  public mutating func drainNetworkCalls() -> [NetworkCall] { engine.drainNetworkCalls() }

  /// Takes out what is new of its containers' places on the swarm's networks.
  public mutating func drainEndpointNews() -> [EndpointNews] { engine.drainEndpointNews() }

  /// Takes the ports of the routing mesh.
  public mutating func occupy(_ ports: [MeshPort]) { engine.occupy(ports) }

  /// The TCP ports on which programs of the machine's own listen: the swarm's, on a member, and an NFS server's.
  public var ownPorts: [UInt16] {
    let manager = swarm?.identity.flatMap { NetAddress($0.listenAddr, defaultPort: Self.managerPort)?.port }
    return (engine.exportedFolders.isEmpty ? [] : [OutsideServer.nfsPort])
      + (isManager ? [manager ?? Self.managerPort] : []) + (swarm == nil ? [] : [Self.gossipPort])
  }

  /// Where members of a swarm tell each other of their containers.
  public static let gossipPort: UInt16 = 7946
}
