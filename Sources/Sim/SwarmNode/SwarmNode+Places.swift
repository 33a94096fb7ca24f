import Engine
import EngineTypes
import SimBase
import SimKernel
import SwarmManager
import SwarmModel

/// The attachment of a standalone container to a swarm network.
public struct NetworkPlace: Sendable, Equatable {
  /// The attached container.
  public private(set) var container = ContainerID()
  /// The swarm network.
  public private(set) var network = EngineNetworkID()
  /// The attachment task that holds the container's address.
  public private(set) var attachment = TaskID(raw: 0)

  /// Creates an attachment record.
  public init(container: ContainerID, network: EngineNetworkID, attachment: TaskID) {
    (self.container, self.network, self.attachment) = (container, network, attachment)
  }
}

extension NetworkPlace: Archivable {
  /// Creates an empty value to decode into.
  public init() {}
  /// Archives the container, network and task IDs.
  public mutating func archive(_ a: inout Archive) {
    a.field(&container)
    a.field(&network)
    a.field(&attachment)
  }
}

/// Tracks the swarm network attachments of standalone containers. A container releases its attachments when it stops or
/// is removed, for whatever reason, and gets new ones when it starts again.
///
/// Attachments are persisted. Those of containers that stopped while the node was inactive are released when it
/// rejoins.
///
/// Source: moby/moby `daemon/cluster/networks.go` (`WaitForDetachment`).
extension SwarmNode {
  /// The request ID used for releases, whose replies are ignored.
  private static let nobody = RequestID(.max)

  /// Records a container's attachment, which is released when the container stops.
  public mutating func hold(_ place: NetworkPlace) {
    swarm?.places.append(place)
    savePlaces()
  }

  /// Releases a container's attachment to one network, or to all networks if `network` is nil.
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

  /// Releases the attachments of containers that stopped before the node became active.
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
      // A stopped standalone container does not keep the network here; it attaches again when it starts.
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
