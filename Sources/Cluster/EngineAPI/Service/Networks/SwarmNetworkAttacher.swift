import Engine
import EngineTypes
import SimBase
import SwarmManager
import SwarmModel
import SwarmNode
import SwarmWorker

/// Attaches a standalone container to an attachable swarm network: requests an attachment task, waits for its address,
/// and creates the network on this node. Used by the start and connect operations.
///
/// **Differs from Docker:** if the client disconnects meanwhile, the attachment stays until the network is removed.
///
/// Source: moby/moby `daemon/network.go` (`findAndAttachNetwork`), `daemon/cluster/networks.go` (`AttachNetwork`).
struct SwarmNetworkAttacher: Sendable {
  /// The state of an attempt to attach a container to a swarm network.
  enum AttachmentStatus {
    case pending
    /// The container has been allocated this address, and the network now exists on this node.
    case attached(StandaloneNetworkAttachment, IPv4Address)
    case failed(APIError)
  }

  private let container: ContainerID
  private let name: String
  private let address: IPv4Address?
  private let deadline: Instant
  private var attachment: TaskID?
  /// The time of the next poll, or of the timeout.
  private(set) var nextDeadline: Instant?

  private static let timeout = Duration.seconds(20)
  private static let pollInterval = Duration.milliseconds(50)

  /// Creates an attempt to attach a container to the network with this name or ID, optionally at a requested address.
  init(_ container: ContainerID, to name: String, requestedAddress address: IPv4Address?, at now: Instant) {
    self.container = container
    self.name = name
    self.address = address
    deadline = now + SwarmNetworkAttacher.timeout
    nextDeadline = deadline
  }

  /// Returns the first swarm network that a starting container is not yet attached to; nil if there is none. A network
  /// that is unknown on this node counts too, because it may be a swarm network.
  static func firstUnattachedNetwork(
    of container: Container, on node: SwarmNode, alreadyAttached settled: [EngineNetworkID]
  ) -> (name: String, address: IPv4Address?)? {
    if container.task != nil || node.nodeID == nil || container.state.isRunning { return nil }
    for endpoint in container.endpoints {
      let settings = endpoint.settings?.value
      let address = settings?.isAddressSwarmAssigned == true ? nil : settings?.address
      if let wanted = endpoint.pendingNetworkName { return (wanted, address) }
      if case .swarm = endpoint.network, !settled.contains(endpoint.network) {
        let known = node.engine.network(endpoint.network)?.name
        return (known ?? endpoint.network.description, address)
      }
    }
    return nil
  }

  mutating func requestAttachment(forRequest id: RequestID, on node: inout SwarmNode, at now: Instant) {
    guard let own = node.nodeID else { return }
    let request = NetworkAttachRequest(
      container: container.description, network: name, addresses: address.map { [$0.description] } ?? [], node: own)
    node.sendControlRequestFromAnyRole(.attachNetwork(request), for: id, at: now)
  }

  mutating func handleEvent(
    _ event: APIOperationEvent, _ context: APIResponseWriter, on node: inout SwarmNode
  ) -> AttachmentStatus {
    switch event {
    case .due:
      if context.now >= deadline { return abandonTimedOutAttachment(context, on: &node) }
      nextDeadline = deadline
      if let attachment {
        node.sendControlRequestFromAnyRole(.getTask(attachment.description), for: context.id, at: context.now)
      }
    case .completion(let completion):
      switch completion.controlResult {
      case .failure(let error):
        // Only a permission error has its own status.
        let cause: APIError.Cause = error.cause == .control(.permissionDenied) ? .forbidden : .system
        return makeFailureStatus(cause: cause, message: error.message)
      case .success(.attached(let task)):
        attachment = task
        nextDeadline = context.now + SwarmNetworkAttacher.pollInterval
      case .success(.task(let task)):
        if let outcome = createLocalNetworkIfAllocated(task.value, on: &node, at: context.now) { return outcome }
        nextDeadline = min(deadline, context.now + SwarmNetworkAttacher.pollInterval)
      case .success: break
      }
    case .notice, .input, .inputEnded: break
    }
    return .pending
  }

  /// Creates the swarm network on this node if the attachment task has been allocated an address. Returns nil if the
  /// task has no address yet.
  private func createLocalNetworkIfAllocated(
    _ task: SwarmTask, on node: inout SwarmNode, at now: Instant
  ) -> AttachmentStatus? {
    guard let given = task.networks.first, let cidr = given.addresses.first,
      let address = IPv4Address(String(cidr.prefix { $0 != "/" }))
    else { return nil }
    let record = EngineNetwork(given.network.value)
    do throws(APIError) {
      try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
        try engine.addSwarmNetwork(record, at: now, into: &out)
      }
    } catch {
      return .failed(error)
    }
    return .attached(
      StandaloneNetworkAttachment(container: container, network: record.id, attachment: task.id), address)
  }

  /// Abandons an attachment that has timed out, and returns the `failed` status. If the swarm created an attachment
  /// task but never gave it an address, that task is released.
  private func abandonTimedOutAttachment(
    _ context: APIResponseWriter, on node: inout SwarmNode
  ) -> AttachmentStatus {
    guard let attachment, let own = node.nodeID else {
      return makeFailureStatus(cause: .system, message: "context deadline exceeded")
    }
    node.sendControlRequestFromAnyRole(
      .detachNetwork(attachment: attachment, node: own), for: context.id, at: context.now)
    return .failed(
      APIError(
        .system,
        "attaching to network failed, make sure your network options are correct and check manager logs: "
          + "context deadline exceeded"))
  }

  private func makeFailureStatus(cause: APIError.Cause, message text: String) -> AttachmentStatus {
    .failed(APIError(cause, "Could not attach to network \(name): \(text)"))
  }
}
