import Engine
import EngineTypes
import SimBase
import SwarmManager
import SwarmModel
import SwarmNode

/// Handles `docker network create`, for a local network or, on a manager, a swarm network.
///
/// **Differs from Docker:** a missing driver is rejected immediately, not after fifteen seconds.
///
/// Source: moby/moby `daemon/server/router/network/network_routes.go` (`postNetworkCreate`), `daemon/network.go`.
struct NetworkCreateOperation: PendingAPIOperation {
  private let creation: NetworkCreateRequest
  private var isAwaitingCreation = false

  init(_ creation: NetworkCreateRequest) { self.creation = creation }

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    if !node.requestSwarmNetworksIfManager(.named(creation.name), for: context.id, at: context.now) {
      createNetwork(&context, on: &node)
    }
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    guard case .completion(let completion) = operationEvent else { return }
    if isAwaitingCreation {
      context.respond(SimulatedAPIResponse(completion.controlResult, as: .networkCreated))
    } else if completion.networks.isEmpty {
      createNetwork(&context, on: &node)
    } else {
      context.respond(.errorResponse(APIError(.network(.nameInUse(creation.name)))))
    }
  }

  private mutating func createNetwork(
    _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    do throws(APIError) {
      if Engine.predefinedNetworkNames.contains(creation.name) {
        throw APIError(.network(.predefinedName(creation.name)))
      }
      if creation.driver == "overlay" && node.swarmStatus != .manager {
        throw APIError(.forbidden, NodeSwarmStatus.inactive.notManagerError?.message ?? "")
      }
      if node.engine.plugins.contains(.globalNetworks(creation.driver)) {
        let text = "legacy plugin \(creation.driver) of type NetworkDriver is not supported in swarm mode"
        throw node.swarmStatus.notManagerError ?? APIError(SwarmControlAPIError(.invalidArgument, text))
      }
      let spec = EngineNetworkSpec(creation)
      let now = context.now
      if creation.isSwarmScoped {
        try rethrowingAsAPIError { () throws(EngineError) in try node.engine.validateNetwork(spec) }
        try checkCanCreateSwarmNetwork(node)
        isAwaitingCreation = true
        node.sendControlRequest(creation.control, for: context.id, at: context.now)
        return
      }
      try creation.checkOptions(on: node.engine, at: now)
      let id = try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
        try engine.createNetwork(spec, at: now, into: &out)
      }
      context.respond(SimulatedAPIResponse(.success(.created(id: id.description, warnings: [])), as: .networkCreated))
    } catch {
      context.respond(.errorResponse(error))
    }
  }

  /// Throws if this node is not a manager, or if the request disables IPv4. A non-manager responds with "forbidden",
  /// unlike for other swarm objects.
  private func checkCanCreateSwarmNetwork(_ node: SwarmNode) throws(APIError) {
    if node.swarmStatus == .manager {
      if creation.hasIPv4 { return }
      throw APIError(.invalidParameter, "IPv4 cannot be disabled in a Swarm scoped network")
    }
    throw APIError(
      .forbidden,
      node.nodeID == nil
        ? "cannot create a swarm scoped network when swarm is not active"
        : "Cannot create a multi-host network from a worker node. Please create the network from a manager node.")
  }
}

extension EngineNetworkSpec {
  /// Creates the spec of a local network from a client's request.
  init(_ creation: NetworkCreateRequest) {
    self.init(creation.name)
    driver = creation.driver.isEmpty ? "bridge" : creation.driver
    scope = creation.scope
    (hasIPv4, hasIPv6) = (creation.hasIPv4, creation.hasIPv6 ?? false)
    ipamOptions = creation.ipamOptions
    subnets = creation.subnets.map { requested in
      var config = SubnetConfig(subnet: requested.subnet, gateway: requested.gateway, range: requested.range)
      config.auxiliary = requested.auxiliary
      return config
    }
    isInternal = creation.isInternal
    isAttachable = creation.isAttachable
    isIngress = creation.isIngress
    configFrom = creation.configFrom
    isConfigOnly = creation.isConfigOnly
    options = creation.options
    labels = creation.labels
  }
}
