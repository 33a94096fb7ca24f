import Engine
import EngineTypes
import SimBase
import SwarmManager
import SwarmNode

/// The Engine API server of one node. It routes requests and answers them immediately where possible. It tracks the
/// other requests as operations until they finish.
///
/// A node crash discards the server and all requests in flight.
public struct EngineAPIServer: Sendable {
  /// A request that arrived while the engine was starting, and the input that its client has sent since.
  private struct QueuedRequest: Sendable {
    var request: EngineRequest
    var bytes: [UInt8] = []
    var hasEnded = false
  }

  private var operations = SortedMap<RequestID, any PendingAPIOperation>()
  /// The requests that are connected but wait for the engine to start.
  private var queuedRequests = SortedMap<RequestID, QueuedRequest>()

  /// Creates a server with no requests in progress.
  public init() {}

  /// The earliest deadline of any operation.
  public var nextDeadline: Instant? {
    if operations.isEmpty { return nil }
    return operations.reduce(nil) { earliest($0, $1.value.nextDeadline) }
  }

  /// Returns whether requests are queued and the engine has now started. The node is `inout` to spare a copy.
  public func canServeQueuedRequests(on node: inout SwarmNode) -> Bool { !queuedRequests.isEmpty && !node.isStarting }

  /// Routes a new request, and either responds or starts an operation. While the engine is starting, the request is
  /// queued instead.
  ///
  /// Pass `routed` if the request has been routed already.
  public mutating func beginRequest(
    _ id: RequestID, _ request: EngineRequest, routed: DecodedAPIRequest? = nil, on node: inout SwarmNode,
    at now: Instant,
    into out: inout Outbox<EngineResponsePart>
  ) {
    if node.isStarting {
      queuedRequests[id] = QueuedRequest(request: request)
      return
    }
    let routed = routed ?? EngineRouter.route(request, serving: node.engine.config.daemon.apiVersions)
    var context = APIResponseWriter(id: id, now: now, engineVersion: node.engine.dockerVersion)
    let real = node.engine.config.real == nil ? nil : RealEngineOperation(id, request, routed: routed, on: node.engine)
    switch real.map(ResponseOrPendingOperation.operation)
      ?? Self.dispatchCall(routed, request: request, on: &node, at: now)
    {
    case .answer(let answer): context.respond(answer)
    case .operation(var operation):
      operation.begin(&context, on: &node)
      if !context.isFinished { operations[id] = operation }
    }
    flushOutput(&context, into: &out)
  }

  /// Delivers bytes from a client to its operation.
  public mutating func receiveInput(
    _ bytes: [UInt8], for id: RequestID, on node: inout SwarmNode, at now: Instant,
    into out: inout Outbox<EngineResponsePart>
  ) {
    if queuedRequests.contains(id) { queuedRequests[existing: id].bytes += bytes }
    deliverEvent(toOperation: id, event: .input(bytes), on: &node, at: now, into: &out)
  }

  /// Notifies an operation that its client has closed its input.
  public mutating func handleClientInputEnded(
    _ id: RequestID, on node: inout SwarmNode, at now: Instant,
    into out: inout Outbox<EngineResponsePart>
  ) {
    if queuedRequests.contains(id) { queuedRequests[existing: id].hasEnded = true }
    deliverEvent(toOperation: id, event: .inputEnded, on: &node, at: now, into: &out)
  }

  /// Handles a client disconnect. Work already started continues, but its result is discarded.
  public mutating func handleClientDisconnect(
    of id: RequestID, on node: inout SwarmNode, at now: Instant
  ) {
    queuedRequests[id] = nil
    guard var operation = operations.removeValue(id) else { return }
    operation.releaseResources(at: now, on: &node)
    node.cancelRequest(id, at: now)
  }

  /// Resumes the operations whose deadline has arrived.
  public mutating func resumeDueOperations(
    on node: inout SwarmNode, at now: Instant,
    into out: inout Outbox<EngineResponsePart>
  ) {
    if canServeQueuedRequests(on: &node) { serveQueuedRequests(on: &node, at: now, into: &out) }
    if operations.isEmpty { return }
    for (id, operation) in operations {
      if let due = operation.nextDeadline, due <= now {
        deliverEvent(toOperation: id, event: .due, on: &node, at: now, into: &out)
      }
    }
  }

  /// Delivers the node's queued swarm request results and engine events to the API operations in progress, and records
  /// its store changes as engine events.
  public mutating func deliverNodeEvents(
    on node: inout SwarmNode, at now: Instant,
    into out: inout Outbox<EngineResponsePart>
  ) {
    if canServeQueuedRequests(on: &node) { serveQueuedRequests(on: &node, at: now, into: &out) }
    for (id, completion) in node.drainSwarmRequestResults() {
      deliverEvent(toOperation: id, event: .completion(completion), on: &node, at: now, into: &out)
    }
    let notices = node.drainEngineNotices()
    for change in node.drainStoreEvents() {
      // Events are recorded even without subscribers, for later `docker events --since` requests.
      guard let event = EngineEvent(change, at: now) else { continue }
      node.mutateEngine(at: now) { engine, out in engine.recordEvent(event, into: &out) }
    }
    if operations.isEmpty { return }
    for notice in notices {
      for id in operations.keys {
        deliverEvent(toOperation: id, event: .notice(notice), on: &node, at: now, into: &out)
      }
    }
  }

  /// Serves the requests that were queued while the engine started, in order of arrival.
  private mutating func serveQueuedRequests(
    on node: inout SwarmNode, at now: Instant, into out: inout Outbox<EngineResponsePart>
  ) {
    let waiting = queuedRequests
    queuedRequests = SortedMap()
    for (id, one) in waiting {
      beginRequest(id, one.request, on: &node, at: now, into: &out)
      if !one.bytes.isEmpty { receiveInput(one.bytes, for: id, on: &node, at: now, into: &out) }
      if one.hasEnded { handleClientInputEnded(id, on: &node, at: now, into: &out) }
    }
  }

  private mutating func deliverEvent(
    toOperation id: RequestID, event: APIOperationEvent, on node: inout SwarmNode, at now: Instant,
    into out: inout Outbox<EngineResponsePart>
  ) {
    if !operations.contains(id) { return }
    var context = APIResponseWriter(id: id, now: now, engineVersion: node.engine.dockerVersion)
    operations[existing: id].handleEvent(event, &context, on: &node)
    if context.isFinished { operations[id] = nil }
    flushOutput(&context, into: &out)
  }

  private func flushOutput(_ context: inout APIResponseWriter, into out: inout Outbox<EngineResponsePart>) {
    for output in context.out.drain() { out.post(output) }
  }
}
