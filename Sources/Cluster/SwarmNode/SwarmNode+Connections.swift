import Engine
import EngineTypes
import Raft
import SimBase
import SimKernel
import SwarmManager
import SwarmModel
import SwarmWorker

/// Routes connection events to the component that each connection belongs to.
extension SwarmNode {
  /// Returns whether this node's certificate has expired, so that it can neither make nor accept connections. It is
  /// `mutating` only so that Swift does not copy the node to call it.
  mutating func isOwnCertificateExpired(at now: Instant) -> Bool {
    if let end = swarm?.identity?.certificate.notAfter { end < now } else { false }
  }

  /// Returns whether the node's clock is so far off that the swarm's node certificates appear to be expired or not yet
  /// valid.
  func clockSkewInvalidatesCertificates(at now: Instant) -> Bool {
    let skew = engine.condition.clockSkew
    guard skew != .zero, let certificate = swarm?.identity?.certificate else { return false }
    return now + skew < certificate.notBefore || now + skew > certificate.notAfter
  }

  /// Closes all connections without notifying the node's components.
  mutating func closeConnections() {
    for connection in connectionPurposes.keys { uplink.close(connection) }
    connectionPurposes.removeAll()
  }

  mutating func handleConnected(_ connection: ConnectionID, at now: Instant) {
    if isOwnCertificateExpired(at: now) || clockSkewInvalidatesCertificates(at: now) {
      // The TLS handshake fails if a certificate is outside its validity period.
      uplink.close(connection)
      handleConnectionLost(connection, because: nil, at: now)
      return
    }
    switch connectionPurposes[connection] {
    case nil, .inbound: break
    case .peer:
      var out = Outbox<ManagerAction>()
      swarm?.manager?.value.handlePeerConnected(connection, at: now, rng: &rng, into: &out)
      performManagerActions(&out, at: now)
    case .probe(let ref, _):
      connectionPurposes[connection] = nil
      uplink.close(connection)
      reportJoinProbeResultToManager(for: ref, refusal: nil, at: now)
    case .agent:
      var actions = Outbox<AgentRequestToNode>()
      swarm?.agent?.handleConnected(at: now, into: &actions)
      performAgentActions(&actions, at: now)
    case .certificate:
      var actions = Outbox<CertificateRequester.OutputAction>()
      swarm?.certificate?.handleConnected(at: now, into: &actions)
      performCertificateActions(&actions, at: now)
    case .raftJoin: sendRaftJoinRequest(on: connection, at: now)
    }
  }

  /// Tells the component that uses a connection that the connection has closed or could not be established. `failure`
  /// is the reason that dialling failed.
  mutating func handleConnectionLost(
    _ connection: ConnectionID, because failure: DialFailure?, at now: Instant
  ) {
    guard let use = connectionPurposes.removeValue(connection) else { return }
    switch use {
    case .inbound:
      var out = Outbox<ManagerAction>()
      swarm?.manager?.value.cancelCallsOnConnection(connection, into: &out)
      performManagerActions(&out, at: now)
    case .peer:
      var out = Outbox<ManagerAction>()
      swarm?.manager?.value.handlePeerDisconnected(connection, at: now, rng: &rng, into: &out)
      performManagerActions(&out, at: now)
    case .probe(let ref, let addr):
      reportJoinProbeResultToManager(for: ref, refusal: makeDialError(address: addr, failure: failure), at: now)
    case .agent(let peer):
      let refusal = makeDialError(address: peer.addr, failure: failure)
      swarm?.sessionError = refusal.message
      var actions = Outbox<AgentRequestToNode>()
      swarm?.agent?.handleDisconnected(at: now, rng: &rng, into: &actions)
      performAgentActions(&actions, at: now)
    case .certificate(let addr):
      swarm?.certificateChannel = nil
      var actions = Outbox<CertificateRequester.OutputAction>()
      let refusal = makeDialError(address: addr, failure: failure)
      swarm?.certificate?.handleDisconnected(refusal, at: now, into: &actions)
      performCertificateActions(&actions, at: now)
    case .raftJoin(let addr): handleRaftJoinFailure(makeDialError(address: addr, failure: failure), at: now)
    }
  }

  mutating func handleNodeMessage(
    _ message: InterNodeMessage, on connection: ConnectionID, at now: Instant
  ) {
    switch connectionPurposes[connection] {
    case nil, .probe: break
    case .inbound(let ip):
      if isOwnCertificateExpired(at: now) {
        uplink.close(connection)
        handleConnectionLost(connection, because: nil, at: now)
        return
      }
      if swarm?.manager == nil {
        swarm?.raftJoin?.early.append((connection, message))
        return
      }
      deliverToManager(message, on: connection, from: ip, at: now)
    case .peer: deliverToManager(message, on: connection, from: ip, at: now)
    case .agent:
      guard case .reply(let number, let reply) = message else { return }
      deliverReplyToAgent(reply, callNumber: number, at: now)
    case .certificate:
      guard case .reply(_, let reply) = message else { return }
      deliverCertificateReply(reply, at: now)
    case .raftJoin:
      guard case .reply(_, let reply) = message else { return }
      handleRaftJoinReply(reply, on: connection, at: now)
    }
  }

  private mutating func deliverToManager(
    _ message: InterNodeMessage, on connection: ConnectionID, from ip: String, at now: Instant
  ) {
    var out = Outbox<ManagerAction>()
    swarm?.manager?.value.handleNodeMessage(message, on: connection, from: ip, at: now, rng: &rng, into: &out)
    performManagerActions(&out, at: now)
  }

  private mutating func reportJoinProbeResultToManager(
    for callID: ManagerRPCID, refusal: APIError?, at now: Instant
  ) {
    var out = Outbox<ManagerAction>()
    swarm?.manager?.value.handleJoinProbeResult(for: callID, connectionError: refusal, at: now, rng: &rng, into: &out)
    performManagerActions(&out, at: now)
  }

  /// Returns the error for a failed or closed connection. Source: Go `net.OpError`, as gRPC wraps it.
  private func makeDialError(address addr: String, failure: DialFailure?) -> APIError {
    let dialled = "connection error: desc = \"transport: Error while dialing: dial tcp \(addr): "
    return switch failure {
    case .refused: APIError(SwarmControlAPIError(.unavailable, dialled + "connect: connection refused\""))
    case .noRoute: APIError(SwarmControlAPIError(.unavailable, dialled + "connect: no route to host\""))
    case .timedOut: APIError(SwarmControlAPIError(.unavailable, dialled + "i/o timeout\""))
    case nil: APIError(SwarmControlAPIError(.unavailable, "error reading from server: EOF"))
    }
  }
}
