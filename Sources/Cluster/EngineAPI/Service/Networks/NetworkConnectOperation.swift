import Engine
import EngineTypes
import SimBase
import SwarmNode

/// Handles `docker network connect`. For a swarm network, it first requests an attachment from the swarm.
///
/// A container that is not running gets its attachment when it starts.
///
/// Source: moby/moby `daemon/network.go` (`ConnectContainerToNetwork`).
struct NetworkConnectOperation: PendingAPIOperation {
  private let term: String
  private let name: String
  private let sent: JSON
  private var settings: EndpointSettings?
  private var attaching: SwarmNetworkAttacher?

  init(_ term: String, container: String, settings: JSON) {
    self.term = term
    name = container
    sent = settings
  }

  var nextDeadline: Instant? { attaching?.nextDeadline }

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    do throws(APIError) {
      let key = ContainerReference.typed(name)
      let term = term
      let known = try rethrowingAsAPIError { () throws(EngineError) in try node.engine.container(key) }
      let record = try? node.engine.findNetwork(term)
      let isBridge = record?.name == "bridge"
      do { settings = try EndpointSettings(sent, networkName: nil, isDefaultBridge: isBridge) } catch {
        throw APIError(error)
      }
      let isSwarms = record?.isSwarm ?? (node.nodeID != nil)
      if isSwarms && known.state.isRunning {
        if let record, known.endpoints.contains(where: { $0.network == record.id }) {
          throw APIError(.conflict, "\(known.name) is already attached to network \(record.name)")
        }
        let settings = settings
        if let record {
          try rethrowingAsAPIError { () throws(EngineError) in
            try node.engine.validateEndpoint(settings, on: record, isCreatingContainer: false)
          }
        }
        attaching = SwarmNetworkAttacher(
          known.id, to: record?.name ?? term, requestedAddress: settings?.address, at: context.now)
        attaching?.requestAttachment(forRequest: context.id, on: &node, at: context.now)
      } else {
        try connectContainer(key, toNetwork: term, at: context.now, on: &node)
        context.respond(.emptyResponse())
      }
    } catch {
      context.respond(.errorResponse(error))
    }
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    switch attaching?.handleEvent(operationEvent, context, on: &node) {
    case .pending, nil: return
    // Unlike when a container starts, the error loses its category here.
    case .failed(let error): context.respond(.errorResponse(APIError(.system, error.message)))
    case .attached(let attachment, let address):
      if settings == nil { settings = EndpointSettings() }
      if settings?.address == nil { settings?.isAddressSwarmAssigned = true }
      settings?.address = address
      node.addStandaloneNetworkAttachment(attachment)
      do throws(APIError) {
        try connectContainer(
          .id(attachment.container), toNetwork: attachment.network.description, at: context.now, on: &node)
        context.respond(.emptyResponse())
      } catch {
        node.releaseNetworkAttachments(of: attachment.container, on: attachment.network, at: context.now)
        context.respond(.errorResponse(error))
      }
    }
  }

  private func connectContainer(
    _ key: ContainerReference, toNetwork nameOrID: String, at now: Instant, on node: inout SwarmNode
  ) throws(APIError) {
    let settings = settings
    try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
      try engine.connectContainer(key, to: nameOrID, settings: settings, at: now, into: &out)
    }
  }
}
