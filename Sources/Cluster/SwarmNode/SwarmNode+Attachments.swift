import Engine
import EngineTypes
import SimBase
import SimKernel
import SwarmManager
import SwarmModel

/// The attachment of a standalone container to a swarm network.
public struct StandaloneNetworkAttachment: Sendable, Equatable {
  /// The attached container.
  public private(set) var container = ContainerID()
  /// The swarm network.
  public private(set) var network = EngineNetworkID()
  /// The ID of the network attachment task, which reserves the container's IP address on the network.
  public private(set) var attachment = TaskID(raw: 0)

  public init(container: ContainerID, network: EngineNetworkID, attachment: TaskID) {
    self.container = container
    self.network = network
    self.attachment = attachment
  }
}

extension StandaloneNetworkAttachment: Archivable {
  /// Creates an empty value to decode into.
  public init() {}
  /// Archives the container, network and task IDs.
  public mutating func archive(_ a: inout Archive) {
    a.field(&container)
    a.field(&network)
    a.field(&attachment)
  }
}

/// Tracks the swarm network attachments of standalone containers. A container releases its attachments whenever it
/// stops or is removed, and gets new ones when it starts again.
///
/// Attachments are saved to disk. If a container stops while the node is inactive, its attachments are released when
/// the node rejoins the swarm.
///
/// Source: moby/moby `daemon/cluster/networks.go` (`WaitForDetachment`).
extension SwarmNode {
  /// The request ID used when asking a manager to release a network attachment. Replies with this ID are ignored.
  private static let releaseRequestID = RequestID(.max)

  /// Records a container's attachment, which is released when the container stops.
  public mutating func addStandaloneNetworkAttachment(_ attachment: StandaloneNetworkAttachment) {
    swarm?.standaloneAttachments.append(attachment)
    saveStandaloneNetworkAttachments()
  }

  /// Releases a container's attachment to one network, or to all networks if `network` is nil.
  public mutating func releaseNetworkAttachments(
    of container: ContainerID, on network: EngineNetworkID? = nil, at now: Instant
  ) {
    releaseNetworkAttachments(
      standaloneAttachments.filter { $0.container == container && (network == nil || $0.network == network) }, at: now)
  }

  mutating func releaseAttachmentsIfContainerEnded(after notice: EngineClientNotification, at now: Instant) {
    switch notice {
    case .died(let id, _):
      if engine.container(id)?.state.status != .restarting { releaseNetworkAttachments(of: id, at: now) }
    case .removed(let id): releaseNetworkAttachments(of: id, at: now)
    default: break
    }
  }

  /// Makes the attached containers of an engine that has just started wait for a manager. The engine first waits for
  /// its swarm, and then 20 s more for each attachment. A locked or failed node cannot ask for one.
  mutating func holdRestartsOfAttachedContainers(at now: Instant) {
    guard localState != .active else { return }
    guard let startupDeadline = swarm?.startupDeadline else {
      return engine.holdSwarmRestarts(until: now) { _ in "invalid cluster node while attaching to network" }
    }
    engine.holdSwarmRestarts(until: startupDeadline + .seconds(20)) {
      "Could not attach to network \($0): context deadline exceeded"
    }
  }

  /// Starts the containers that waited for the node to become active, and releases the attachments of stopped ones.
  mutating func reconcileNetworkAttachments(at now: Instant) {
    var out = Outbox<EngineClientNotification>()
    engine.resumeSwarmRestarts(at: now, into: &out)
    deliverEngineNotices(&out, at: now)
    let left = standaloneAttachments.filter { attachment in
      guard let container = engine.container(attachment.container) else { return true }
      let isUp = container.endpoints.contains { $0.network == attachment.network && $0.isUp }
      return !isUp && container.state.status != .restarting
    }
    releaseNetworkAttachments(left, at: now)
  }

  private mutating func releaseNetworkAttachments(_ attachments: [StandaloneNetworkAttachment], at now: Instant) {
    guard !attachments.isEmpty, localState == .active, let own = nodeID else { return }
    swarm?.standaloneAttachments.removeAll(where: attachments.contains)
    saveStandaloneNetworkAttachments()
    for attachment in attachments {
      sendControlRequestFromAnyRole(
        .detachNetwork(attachment: attachment.attachment, node: own), for: SwarmNode.releaseRequestID, at: now)
      // A stopped standalone container does not keep the network here; it attaches again when it starts.
      let isUsed = engine.containers.contains { container in
        container.endpoints.contains { $0.network == attachment.network && (container.task != nil || $0.isUp) }
      }
      let isAwaited = standaloneAttachments.contains { $0.network == attachment.network }
      if !isUsed && !isAwaited { engine.removeSwarmNetwork(attachment.network) }
    }
  }

  private var standaloneAttachments: [StandaloneNetworkAttachment] { swarm?.standaloneAttachments ?? [] }

  // MARK: Disk

  mutating func loadStandaloneNetworkAttachments() {
    swarm?.standaloneAttachments = disk.records(inFile: SwarmNode.attachmentsFile).compactMap {
      StandaloneNetworkAttachment(archived: $0)
    }
  }

  private mutating func saveStandaloneNetworkAttachments() {
    disk.replaceFileContents(SwarmNode.attachmentsFile, with: standaloneAttachments.map { $0.archived() })
    disk.sync(SwarmNode.attachmentsFile)
  }
}
