import EngineTypes
import Raft
import SimBase
import SimKernel
import SwarmManager
import SwarmModel
import SwarmStore

/// Identifies a call received over a connection, by the connection and the caller's call number.
struct RemoteManagerCallID: Comparable, Sendable {
  var connection: ConnectionID
  var number: UInt64

  /// Orders by connection first, so that each connection's calls are adjacent.
  static func < (a: RemoteManagerCallID, b: RemoteManagerCallID) -> Bool {
    (a.connection, a.number) < (b.connection, b.number)
  }
}

/// A call that a manager has received and not finished answering.
struct PendingManagerCall: Sendable {
  /// Where the call's replies are sent.
  enum ReplyDestination: Sendable {
    case remote(RemoteManagerCallID)
    case local(LocalCallerRequestID)
  }

  var origin: ReplyDestination
  var call: ManagerRPCRequest
  var caller: RPCCallerIdentity
  /// When the call times out if it is still waiting for a leader to be elected.
  var deadline: Instant
  /// The connection to the leader and the call's number on it, once the call has been forwarded.
  var forwardedAs: (connection: ConnectionID, number: UInt64)?
}

/// Serves calls when this manager is the leader, and forwards them to the leader otherwise.
///
/// Source: moby/swarmkit `protobuf/plugin/raftproxy/raftproxy.go`, `manager/state/raft/raft.go` (`LeaderConn`).
extension Manager {
  static let leaderPollInterval = Duration.seconds(1)
  static let engineTimeout = Duration.seconds(20)
  static let agentTimeout = Duration.seconds(5)

  /// Serves a call from this node's own engine, agent or certificate renewer.
  public mutating func serveLocalCall(
    _ call: ManagerRPCRequest, from caller: RPCCallerIdentity, id local: LocalCallerRequestID, at now: Instant,
    rng: inout SeededRNG,
    into out: inout Outbox<ManagerAction>
  ) {
    registerAndDispatchCall(call, from: caller, origin: .local(local), at: now, rng: &rng, into: &out)
  }

  /// Processes a message from another node: a Raft message, a call, a reply or a cancellation.
  public mutating func handleNodeMessage(
    _ nodeMessage: InterNodeMessage, on connection: ConnectionID, from ip: String, at now: Instant,
    rng: inout SeededRNG,
    into out: inout Outbox<ManagerAction>
  ) {
    if isRemoved { return }
    switch nodeMessage {
    case .raft(let message, let sentAt):
      recordAnswer(from: message.from, travelTime: now - sentAt)
      receiveRaftMessage(message, on: connection, at: now, rng: &rng, into: &out)
    case .raftReceipt: if let id = peerConnections[connection] { peers.update(id) { $0.markAnswered() } }
    case .removedFromRaft: leaveRaft(into: &out)
    case .call(let number, let call, var caller):
      if !caller.isForwarded { caller.ip = ip }
      let origin = PendingManagerCall.ReplyDestination.remote(
        RemoteManagerCallID(connection: connection, number: number))
      registerAndDispatchCall(call, from: caller, origin: origin, at: now, rng: &rng, into: &out)
    case .reply(let number, let reply): relayLeaderReply(reply, callNumber: number, into: &out)
    case .cancel(let number):
      if let ref = remoteCalls[RemoteManagerCallID(connection: connection, number: number)] {
        cancelCall(ref, into: &out)
      }
    }
    processRaftReadyBatches(at: now, rng: &rng, into: &out)
  }

  /// Cancels the calls of an inbound connection that has closed.
  public mutating func cancelCallsOnConnection(_ connection: ConnectionID, into out: inout Outbox<ManagerAction>) {
    for (member, known) in unknownMemberConnections where known == connection { unknownMemberConnections[member] = nil }
    let first = RemoteManagerCallID(connection: connection, number: 0)
    let lost = remoteCalls.entries(from: first).prefix { $0.key.connection == connection }
    for (_, ref) in lost { cancelCall(ref, into: &out) }
  }

  /// Cancels a call from this node.
  public mutating func cancelLocalCall(_ local: LocalCallerRequestID, into out: inout Outbox<ManagerAction>) {
    for (ref, call) in calls {
      if case .local(let known) = call.origin, known == local { cancelCall(ref, into: &out) }
    }
  }

  private mutating func registerAndDispatchCall(
    _ call: ManagerRPCRequest, from caller: RPCCallerIdentity, origin: PendingManagerCall.ReplyDestination,
    at now: Instant,
    rng: inout SeededRNG,
    into out: inout Outbox<ManagerAction>
  ) {
    lastNumber += 1
    let ref = ManagerRPCID(lastNumber)
    let timeout =
      switch call {
      case .control, .logs: Manager.engineTimeout
      case .dispatcher, .ca, .join: Manager.agentTimeout
      }
    calls[ref] = PendingManagerCall(origin: origin, call: call, caller: caller, deadline: now + timeout)
    if case .remote(let remote) = origin { remoteCalls[remote] = ref }
    dispatchCall(ref, at: now, rng: &rng, into: &out)
    processRaftReadyBatches(at: now, rng: &rng, into: &out)
  }

  /// Serves a call, forwards it to the leader, queues it until there is a leader, or rejects it.
  ///
  /// If the swarm has lost quorum, new calls are rejected. Calls that are already queued keep waiting until their
  /// deadlines.
  private mutating func dispatchCall(
    _ callID: ManagerRPCID, isRetry isWaiting: Bool = false, at now: Instant, rng: inout SeededRNG,
    into out: inout Outbox<ManagerAction>
  ) {
    guard let pending = calls[callID] else { return }
    if isLeading {
      serveCallAsLeader(callID, pendingCall: pending, at: now, rng: &rng, into: &out)
      return
    }
    if pending.caller.isForwarded {
      let text = "more than one redirect to leader from: [\(pending.caller.ip)]"
      sendReply(to: callID, reply: .refused(SwarmControlAPIError(.resourceExhausted, text)), into: &out)
      return
    }
    if let leader = raft.status.leader, let connection = peers[leader]?.openConnection {
      lastNumber += 1
      forwards[lastNumber] = callID
      calls.update(callID) { $0.forwardedAs = (connection, lastNumber) }
      if case .control = pending.call { controlCallDeadline = earliest(controlCallDeadline, pending.deadline) }
      var caller = pending.caller
      caller.isForwarded = true
      out.post(.send(connection, .call(lastNumber, pending.call, caller)))
      return
    }
    if let leader = raft.status.leader { connectToPeerIfNeeded(leader, at: now, into: &out) }
    if raft.hasLostQuorum && !isWaiting {
      sendReply(to: callID, reply: .refused(.noLeader), into: &out)
      return
    }
    waitingForLeader.append(callID)
    if leaderPoll == nil { leaderPoll = now + Manager.leaderPollInterval }
  }

  private mutating func serveCallAsLeader(
    _ callID: ManagerRPCID, pendingCall pending: PendingManagerCall, at now: Instant, rng: inout SeededRNG,
    into out: inout Outbox<ManagerAction>
  ) {
    if let node = pending.caller.node, store.cluster?.value.blacklist.contains(where: { $0.node == node }) == true {
      let text = "Permission denied: node \(node) was removed from swarm"
      sendReply(to: callID, reply: .refused(SwarmControlAPIError(.permissionDenied, text)), into: &out)
      return
    }
    switch pending.call {
    case .dispatcher(let call):
      guard let node = pending.caller.node else {
        let text = "Permission denied: no peer info"
        sendReply(to: callID, reply: .refused(SwarmControlAPIError(.permissionDenied, text)), into: &out)
        return
      }
      if serveIfLogBrokerCall(call, from: node, callID: callID, into: &out) { break }
      components?.value.dispatcher.handleAgentCall(
        call, from: node, address: pending.caller.ip, callID: callID, in: store, at: now, rng: &rng)
    case .ca(let call): components?.value.ca.handleRequest(call, callID: callID, in: store)
    case .logs(let selector): components?.value.logs.subscribe(to: selector, callID: callID, in: store)
    case .join(let node, let addr):
      handleRaftJoinRequest(callID, node: node, addr: addr, at: now, rng: &rng, into: &out)
    case .control(let request):
      let view = view
      components?.value.control.submitRequest(
        callID: ControlAPICallID(callID.number), request: request, raft: view, in: store, rng: &rng)
    }
    flushLeaderComponentOutput(at: now, rng: &rng, into: &out)
  }

  /// Serves an agent's call to the log broker. Returns false for any other call.
  private mutating func serveIfLogBrokerCall(
    _ call: DispatcherRequest, from node: NodeID, callID: ManagerRPCID, into out: inout Outbox<ManagerAction>
  ) -> Bool {
    let session: SessionID
    switch call {
    case .listen(let id), .publish(let id, _, _, _): session = id
    case .session, .heartbeat, .assignments, .updateStatus: return false
    }
    if components?.value.dispatcher.isCurrentSession(session, of: node) != true {
      sendReply(to: callID, reply: .dispatcher(.refused(.sessionInvalid)), into: &out)
      return true
    }
    if case .publish(_, let subscription, let lines, let isDone) = call {
      components?.value.logs.publish(lines, isDone: isDone, subscriptionID: subscription, from: node)
      sendReply(to: callID, reply: .dispatcher(.acknowledged), into: &out)
    } else {
      components?.value.logs.registerListener(for: node, callID: callID)
    }
    return true
  }

  /// Retries the calls that wait for a leader, and fails those that have timed out.
  mutating func retryCallsAwaitingLeader(at now: Instant, rng: inout SeededRNG, into out: inout Outbox<ManagerAction>) {
    let waiting = waitingForLeader
    waitingForLeader = []
    leaderPoll = nil
    for ref in waiting {
      guard let call = calls[ref] else { continue }
      if call.deadline <= now {
        sendReply(
          to: ref, reply: .refused(SwarmControlAPIError(.deadlineExceeded, "context deadline exceeded")), into: &out)
      } else {
        dispatchCall(ref, isRetry: true, at: now, rng: &rng, into: &out)
      }
    }
  }

  /// Fails the control API requests that the leader has not answered in time.
  mutating func expireControlCalls(at now: Instant, into out: inout Outbox<ManagerAction>) {
    controlCallDeadline = nil
    for (ref, call) in calls {
      guard case .control = call.call, !waitingForLeader.contains(ref) else { continue }
      if call.deadline > now {
        controlCallDeadline = earliest(controlCallDeadline, call.deadline)
        continue
      }
      if let (connection, number) = call.forwardedAs { out.post(.send(connection, .cancel(number))) }
      sendReply(
        to: ref, reply: .refused(SwarmControlAPIError(.deadlineExceeded, "context deadline exceeded")), into: &out)
    }
  }

  /// Sends a reply to the caller that made the call, whether it is on this node or another.
  mutating func sendReply(to callID: ManagerRPCID, reply: ManagerRPCReply, into out: inout Outbox<ManagerAction>) {
    guard let pending = calls[callID] else { return }
    switch pending.origin {
    case .remote(let remote):
      out.post(.send(remote.connection, .reply(remote.number, reply)))
      if reply.isLast { remoteCalls[remote] = nil }
    case .local(let local): out.post(.answer(local, reply))
    }
    if reply.isLast {
      calls[callID] = nil
      if let number = pending.forwardedAs?.number { forwards[number] = nil }
    }
  }

  private mutating func relayLeaderReply(
    _ reply: ManagerRPCReply, callNumber number: UInt64, into out: inout Outbox<ManagerAction>
  ) {
    if let ref = forwards[number] { sendReply(to: ref, reply: reply, into: &out) }
  }

  private mutating func cancelCall(_ callID: ManagerRPCID, into out: inout Outbox<ManagerAction>) {
    guard let pending = calls.removeValue(callID) else { return }
    waitingForLeader.removeAll { $0 == callID }
    if case .remote(let remote) = pending.origin { remoteCalls[remote] = nil }
    if let (connection, number) = pending.forwardedAs {
      forwards[number] = nil
      out.post(.send(connection, .cancel(number)))
    } else if components != nil {
      switch pending.call {
      case .dispatcher(.listen), .logs: components?.value.logs.handleDisconnect(of: callID)
      case .dispatcher: components?.value.dispatcher.handleDisconnect(of: callID)
      case .ca: components?.value.ca.handleDisconnect(of: callID)
      case .join, .control: break
      }
    }
  }

  /// Fails the calls that were forwarded to the leader over a connection that has closed.
  mutating func failForwardedCalls(over connection: ConnectionID, into out: inout Outbox<ManagerAction>) {
    for (ref, call) in calls where call.forwardedAs?.connection == connection {
      sendReply(
        to: ref,
        reply: .refused(SwarmControlAPIError(.unavailable, "connection error: desc = \"transport is closing\"")),
        into: &out)
    }
  }
}

extension ManagerRPCRequest {
  /// The error returned for this call if the leader loses leadership while serving it.
  var lostLeadershipError: SwarmControlAPIError {
    switch self {
    case .dispatcher: SwarmControlAPIError(.aborted, "node must disconnect")
    case .ca: SwarmControlAPIError(.aborted, "CA signer is stopped")
    case .join, .control, .logs: .unknownCodeError("raft: failed to process the request: node lost leader status")
    }
  }
}

extension SwarmControlAPIError {
  /// The error that a manager returns once the swarm has had no leader for more than ten Raft ticks.
  public static let noLeader = SwarmControlAPIError.unknownCodeError(
    "The swarm does not have a leader. It's possible that too few managers are online. "
      + "Make sure more than half of the managers are online.")
}
