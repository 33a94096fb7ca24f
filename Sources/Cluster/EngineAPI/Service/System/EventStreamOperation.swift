import Engine
import EngineTypes
import SimBase
import SwarmNode
import SwarmStore

/// Handles `docker events`: sends the requested past events, then streams new ones.
///
/// Source: moby/moby `daemon/events/events.go`, `daemon/server/router/system/system_routes.go` (`getEvents`).
struct EventStreamOperation: PendingAPIOperation {
  private enum Format: String {
    case json = "application/json"
    case lines = "application/jsonl"
    case newlineDelimited = "application/x-ndjson"
    /// Each event begins with a record separator (RFC 7464).
    case sequence = "application/json-seq"
  }

  private let query: EventsQuery
  private let version: APIVersion
  private let format: Format
  private var next = 0
  private var isFollowing = false

  init(_ query: EventsQuery, for version: APIVersion) {
    self.query = query
    self.version = version
    let accepted: [Format] = query.accept.split { ",; ".contains($0) }.compactMap { Format(rawValue: String($0)) }
    format = version.isAtLeast(minor: 52) ? accepted.first { $0 != .json } ?? .lines : .json
  }

  var nextDeadline: Instant? { isFollowing ? query.until : nil }

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    context.beginStream(headers: [HTTPHeader("Content-Type", format.rawValue)])
    if query.since == nil && query.until == nil {
      next = node.engine.eventEnd
    } else {
      next = query.since.map { node.engine.firstEventNumber(since: $0) } ?? 0
    }
    sendNewEvents(&context, from: node)
    if let until = query.until, until <= context.now { return context.finishStream() }
    isFollowing = true
    node.mutateEngine(at: context.now) { engine, _ in engine.addEventSubscriber() }
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    switch operationEvent {
    case .notice(.eventsAdded): sendNewEvents(&context, from: node)
    case .due:
      sendNewEvents(&context, from: node)
      context.finishStream()
      releaseResources(at: context.now, on: &node)
    default: break
    }
  }

  mutating func releaseResources(at now: Instant, on node: inout SwarmNode) {
    if !isFollowing { return }
    isFollowing = false
    node.mutateEngine(at: now) { engine, _ in engine.removeEventSubscriber() }
  }

  private mutating func sendNewEvents(_ context: inout APIResponseWriter, from node: SwarmNode) {
    var lines = DatePlaceholderBuffer()
    for event in node.engine.events(fromSequenceNumber: next) {
      if let until = query.until, event.instant > until { continue }
      let view = EventMessage(event)
      if !query.matches(view) { continue }
      if format == .sequence { lines.append(DatePlaceholderBuffer("\u{1E}")) }
      lines.append(view.line(for: version))
    }
    next = node.engine.eventEnd
    context.sendBody(lines)
  }
}

extension EventMessage {
  /// Converts an engine event to its API form.
  init(_ event: EngineEvent) {
    self.init(
      type: event.kind.text, action: event.action, id: event.actor, attributes: event.attributes,
      scope: event.isSwarm ? "swarm" : "local", at: event.instant)
  }
}

extension EngineEvent {
  /// Converts a cluster store change to an engine event on a manager; nil if Docker emits no event for it.
  init?(_ change: StoreEvent, at now: Instant) {
    guard let view = EventMessage(change, at: now) else { return nil }
    let kind: Kind
    switch change {
    case .node: kind = .node
    case .service: kind = .service
    case .network: kind = .network
    case .secret: kind = .secret
    case .config: kind = .config
    case .task, .cluster, .volume: return nil
    }
    self.init(
      kind, view.action, actor: view.id, attributes: view.attributes.map { ($0.key, $0.value) }, isSwarm: true,
      at: view.instant)
  }
}
