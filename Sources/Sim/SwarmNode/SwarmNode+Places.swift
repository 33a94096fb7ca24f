import Engine
import EngineTypes
import SimBase
import SimKernel
import SwarmManager
import SwarmModel

/// A plain container's place on a network of the swarm.
public struct NetworkPlace: Sendable, Equatable {
  /// The container.
  public private(set) var container = ContainerID()
  /// The network.
  public private(set) var network = EngineNetworkID()
  /// The task that stands for the place.
  public private(set) var attachment = TaskID(raw: 0)

  /// The place that this task stands for.
  public init(container: ContainerID, network: EngineNetworkID, attachment: TaskID) {
    (self.container, self.network, self.attachment) = (container, network, attachment)
  }
}

extension NetworkPlace: Archivable {
  /// A blank one.
  public init() {}
  /// The container, the network, the task.
  public mutating func archive(_ a: inout Archive) {
    a.field(&container)
    a.field(&network)
    a.field(&attachment)
  }
}

/// The places of plain containers on the swarm's networks: a container that has ended for now or for good needs its own no
/// longer, whoever has ended it, and gets others when it starts again.
///
/// They are on the disk, too. What ended while the node was not in its swarm gives its places back when it is again.
///
/// Source: moby/moby `daemon/cluster/networks.go` (`WaitForDetachment`).
extension SwarmNode {
  /// Nobody waits for the answer to a release.
  private static let nobody = RequestID(.max)

  /// A container has got a place, which is given back when it ends.
  public mutating func hold(_ place: NetworkPlace) {
    swarm?.places.append(place)
    savePlaces()
  }

  /// Gives back a container's place on a network, or with nil all its places.
  public mutating func releasePlaces(
    of container: ContainerID, on network: EngineNetworkID? = nil, at now: Instant
  ) {
    release(places.filter { $0.container == container && (network == nil || $0.network == network) }, at: now)
  }

  mutating func releasePlaces(after notice: EngineNotice, at now: Instant) {
    switch notice {
    case .died(let id, _):
      if engine.container(id)?.state.status != .restarting { releasePlaces(of: id, at: now) }
    case .removed(let id): releasePlaces(of: id, at: now)
    default: break
    }
  }

  /// The node is in its swarm, perhaps again: what ended before that keeps no place.
  mutating func releaseLeftPlaces(at now: Instant) {
    let left = places.filter { place in
      guard let container = engine.container(place.container) else { return true }
      let isUp = container.endpoints.contains { $0.network == place.network && $0.isUp }
      return !isUp && container.state.status != .restarting
    }
    release(left, at: now)
  }

  private mutating func release(_ gone: [NetworkPlace], at now: Instant) {
    guard !gone.isEmpty, localState == .active, let own = nodeID else { return }
    swarm?.places.removeAll(where: gone.contains)
    savePlaces()
    for place in gone {
      askAsNode(.detachNetwork(attachment: place.attachment, node: own), for: SwarmNode.nobody, at: now)
      // A plain container that does not run comes back for its place when it starts.
      let isUsed = engine.containers.contains { container in
        container.endpoints.contains { $0.network == place.network && (container.task != nil || $0.isUp) }
      }
      let isAwaited = places.contains { $0.network == place.network }
      if !isUsed && !isAwaited { engine.removeSwarmNetwork(place.network) }
    }
  }

  private var places: [NetworkPlace] { swarm?.places ?? [] }

  // MARK: Disk

  mutating func readPlaces() {
    swarm?.places = disk.records(SwarmNode.placesFile).compactMap { NetworkPlace(archived: $0) }
  }

  private mutating func savePlaces() {
    disk.replace(SwarmNode.placesFile, with: places.map { $0.archived() })
    disk.sync(SwarmNode.placesFile)
  }
}
