import Engine
import EngineTypes
import SimBase
import SimKernel
import SwarmManager
import SwarmModel
import SwarmStore
import SwarmWorker
import Workloads

/// Lets the handlers of Engine API requests call the node's Docker engine.
extension SwarmNode {
  /// Runs a change on the engine, and delivers the resulting engine events to the agent and to pending requests.
  ///
  /// An error is rethrown; events emitted before it are still delivered. Skipped health checks are replayed first, unless
  /// the change is a step of a probe's request, which reads nothing that they write.
  public mutating func mutateEngineAndDeliverEvents<Result, Refusal: Error>(
    at now: Instant, isForProbe: Bool = false,
    _ change: (inout Engine, inout Outbox<EngineClientNotification>) throws(Refusal) -> Result
  ) throws(Refusal) -> Result {
    var out = Outbox<EngineClientNotification>()
    defer { deliverEngineNotices(&out, at: now) }
    // The error for a missing network depends on whether the engine is in a swarm.
    engine.isInSwarm = swarm != nil
    if !isForProbe { engine.replaySkippedHealthChecks(upTo: now) }
    return try change(&engine, &out)
  }

  /// Removes and returns the actions that this simulated engine has queued for the real Docker engine to perform.
  public mutating func drainRealDockerEngineRequests() -> [RealDockerEngineRequest] {
    engine.drainRequestsForRealDocker()
  }

  /// The swarm network attachments of the node itself, not of its containers, as last reported to its agent.
  public var ownAttachments: [NetworkAttachment] { swarm?.agent?.attachments ?? [] }

  /// Sends a control API request for a standalone container, from either a manager or a worker. A worker sends it over
  /// its agent's connection to a manager. The reply is queued later as a `SwarmRequestResult`.
  ///
  /// Source: moby/swarmkit `agent/resource.go`, `manager/resourceapi/allocator.go`.
  public mutating func sendControlRequestFromAnyRole(
    _ request: ControlAPIRequest, for id: RequestID, at now: Instant
  ) {
    if swarm?.manager != nil {
      sendControlRequest(request, for: id, at: now)
      return
    }
    guard case .remote(let connection, _)? = swarm?.agentChannel else {
      completions.append((id, .refused(SwarmControlAPIError(.deadlineExceeded, "context deadline exceeded"))))
      return
    }
    swarm?.lastCall += 1
    let number = swarm?.lastCall ?? 0
    swarm?.requestCalls[number] = id
    let caller = RPCCallerIdentity(node: nodeID, ip: advertisedIP)
    uplink.send(.call(number, .control(request), caller), on: connection)
  }

  mutating func completeRequestWithControlReply(_ reply: ManagerRPCReply, callNumber number: UInt64) {
    guard let id = swarm?.requestCalls.removeValue(number) else { return }
    switch reply {
    case .control(let result): completions.append((id, .control(result)))
    case .refused(let error): completions.append((id, .refused(error)))
    case .dispatcher, .ca, .joined, .logs: break
    }
  }

  /// Fails the requests that were sent over the agent's connection, which has closed.
  mutating func failRequestsOnAgentConnection() {
    for id in swarm?.requestCalls.values ?? [] {
      completions.append((id, .refused(SwarmControlAPIError(.unavailable, "error reading from server: EOF"))))
    }
    swarm?.requestCalls.removeAll()
  }
}

extension SwarmNode {
  /// Changes files on the engine's disk. This emits no events, so it also works while the node is down.
  public mutating func mutateEngineWithoutEvents<Result>(_ change: (inout Engine) -> Result) -> Result {
    change(&engine)
  }
}
