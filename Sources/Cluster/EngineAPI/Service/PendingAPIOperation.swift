import Engine
import EngineTypes
import SimBase
import SwarmNode

/// An Engine API request that is still in progress, modelled as a value-type state machine.
///
/// An operation is started, then handles events from its node until it has written its response. The request server
/// discards the operation when it finishes or its client disconnects.
protocol PendingAPIOperation: Sendable {
  /// Starts the operation and does the work that needs no waiting.
  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode)
  /// Advances the operation in response to an event from the node, the client or its own deadline.
  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode)
  /// Releases the operation's resources on the node, such as followed logs or an exec's input, after the client
  /// disconnects.
  mutating func releaseResources(at now: Instant, on node: inout SwarmNode)
  /// The time at which the operation next receives `.due`; nil for never.
  var nextDeadline: Instant? { get }
}

extension PendingAPIOperation {
  /// The default implementation, which does nothing. Most operations hold no resources to release when their client
  /// disconnects.
  mutating func releaseResources(at now: Instant, on node: inout SwarmNode) {}
  /// Returns nil by default, because most operations wait only for events and have no deadline.
  var nextDeadline: Instant? { nil }
}

/// An input that resumes an API request in progress: a reply, an engine event, client input, or a deadline.
enum APIOperationEvent: Sendable {
  /// The result of the operation's control API, membership or logs request.
  case completion(SwarmNode.SwarmRequestResult)
  /// An event from the node's engine.
  case notice(EngineClientNotification)
  /// Bytes received from the client.
  case input([UInt8])
  /// The client has closed its side of the connection.
  case inputEnded
  /// The operation's deadline has arrived.
  case due
}

/// The context of one step of an operation: the request ID, the current time, and the outbox for the response.
struct APIResponseWriter {
  /// The request being answered.
  let id: RequestID
  /// The current simulated time.
  let now: Instant
  private let engineVersion: EngineVersion
  /// The response data produced in this step.
  var out: Outbox<EngineResponsePart>
  /// Whether the operation is over.
  private(set) var isFinished = false

  init(id: RequestID, now: Instant, engineVersion: EngineVersion) {
    self.engineVersion = engineVersion
    self.id = id
    self.now = now
    out = Outbox()
  }

  /// Sends a complete response and finishes the operation.
  mutating func respond(_ answer: SimulatedAPIResponse) {
    out.post(
      .answer(id, EngineResponse(status: answer.status, headers: answer.headers(sentBy: engineVersion)), answer.body))
    isFinished = true
  }

  /// Sends the headers of a streaming response.
  mutating func beginStream(status: Int = 200, headers: [HTTPHeader]) {
    let head = SimulatedAPIResponse(status: status, headers: headers)
    out.post(.head(id, EngineResponse(status: head.status, headers: head.headers(sentBy: engineVersion))))
  }

  /// Sends the status and headers that turn the HTTP connection into a raw stream. The headers that other responses
  /// have by default are not added.
  mutating func hijackConnection(status: Int, headers: [HTTPHeader]) {
    out.post(.head(id, EngineResponse(status: status, headers: headers)))
  }

  /// Sends more of a streaming response's body.
  mutating func sendBody(_ bytes: DatePlaceholderBuffer) {
    if !bytes.isEmpty { out.post(.bytes(id, bytes)) }
  }

  /// Ends a streaming response and finishes the operation.
  mutating func finishStream() {
    out.post(.end(id))
    isFinished = true
  }

  /// Breaks off a response that cannot be completed, and finishes the operation.
  mutating func closeConnection() {
    out.post(.closed(id))
    isFinished = true
  }
}
