import Engine
import EngineTypes
import SimBase
import SimSockets
import Simulation

/// What a running real container has done on the network, as its network sidecar has seen it.
package struct RealContainerActivity: Sendable {
  /// An address to which the container has tried to connect.
  package struct Destination: Sendable, Hashable {
    package let address: SocketAddress
    package let transport: TransportProtocol

    package init(_ address: SocketAddress, over transport: TransportProtocol) {
      self.address = address
      self.transport = transport
    }
  }

  /// For each TCP port on which the container has listened, the time from its start until the port was first seen open.
  package var listenDelays: SortedMap<UInt16, Duration> = [:]
  /// The destinations since the activity was last collected.
  package var destinations: Set<Destination> = []

  package init() {}
}

/// Answers an experiment's `POST /sample`, from the simulation and the activity of the running real containers.
/// Experiments belong to a later layer than the lab's server.
package typealias LabSampler = @Sendable (_ request: JSON, Simulation, [ContainerID: RealContainerActivity]) -> [UInt8]
