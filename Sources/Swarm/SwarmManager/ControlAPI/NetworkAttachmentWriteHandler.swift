import EngineTypes
import SimBase
import SwarmModel
import SwarmStore

/// Attaches standalone containers to attachable networks. An attachment is a task without a service, on the caller's
/// node.
///
/// Source: moby/swarmkit `manager/resourceapi/allocator.go`.
enum NetworkAttachmentWriteHandler {
  static func prepareCreate(
    of request: NetworkAttachRequest, in store: Store, rng: inout SeededRNG
  ) throws(APIError) -> ValidatedWriteRequest {
    let network = try mappingControlErrorToAPIError { () throws(SwarmControlAPIError) in
      try findAttachableNetwork(nameOrID: request.network, in: store)
    }
    var task = SwarmTask()
    task.id = TaskID(drawnFrom: &rng)
    task.nodeID = request.node
    var config = NetworkAttachmentConfig()
    config.target = network.id.description
    config.addresses = request.addresses
    var spec = TaskSpec()
    spec.runtime = .attachment(request.container)
    spec.networks = [config]
    task.attachmentSpec = Shared(spec)
    task.desiredState = .running
    return .createAttachment(task)
  }

  private static func findAttachableNetwork(nameOrID text: String, in store: Store) throws(SwarmControlAPIError)
    -> Network
  {
    guard let network = NetworkID(text).flatMap({ store.networks[$0] }) ?? store.network(named: text) else {
      throw .networkNotFound(text)
    }
    if !network.value.spec.isAttachable { throw .networkNotAttachable(text) }
    return network.value
  }

  static func create(_ task: SwarmTask, in tx: inout Transaction) -> ControlAPIReply {
    var task = task
    task.status = TaskStatus(state: .new, message: "created", at: tx.now)
    tx.put(task, by: .controlAPI)
    return .attached(task.id)
  }

  static func remove(_ id: TaskID, node: NodeID, in tx: inout Transaction) throws(SwarmControlAPIError)
    -> ControlAPIReply
  {
    guard let task = tx.store.tasks[id]?.value else { throw .attachmentNotFound(id) }
    if task.nodeID != node { throw .attachmentOnOtherNode(id) }
    tx.remove(id, by: .controlAPI)
    return .done
  }
}
