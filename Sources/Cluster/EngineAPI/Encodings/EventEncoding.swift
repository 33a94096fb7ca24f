import EngineTypes
import SimBase
import SwarmModel
import SwarmStore

/// An event as `GET /events` streams it: one JSON document per line.
///
/// Source: moby/moby `api/types/events/events.go`.
public struct EventMessage: Sendable, Equatable {
  /// The type of the affected object: `container`, `service`.
  public var type: String
  /// The event's action, such as `create` or `exec_start: sh`.
  public var action: String
  /// The ID of the affected object.
  public var id: String
  /// The attributes of the affected object, such as its name.
  public var attributes: Labels
  /// The event's scope: `local` or `swarm`.
  public var scope: String
  /// The time of the event.
  public var instant: Instant

  public init(
    type: String, action: String, id: String, attributes: Labels, scope: String = "local", at instant: Instant
  ) {
    self.type = type
    self.action = action
    self.id = id
    self.attributes = attributes
    self.scope = scope
    self.instant = instant
  }

  /// The event encoded as one line of JSON, including the newline. API 1.52 dropped `status`, `id` and `from`.
  public func line(for version: APIVersion) -> DatePlaceholderBuffer {
    var writer = JSONWriter()
    writer.object { writer in
      if type == "container" || type == "image", !version.isAtLeast(minor: 52) {
        writer.field("status", action)
        writer.field("id", id)
        if type == "container" { writer.writeUnlessEmpty("from", attributes["image"] ?? "") }
      }
      writer.field("Type", type)
      writer.field("Action", action)
      writer.object("Actor") { writer in
        writer.field("ID", id)
        writer.field("Attributes", attributes)
      }
      writer.field("scope", scope)
      writer.field("time") { $0.writeDate(instant, as: .unixSeconds) }
      writer.field("timeNano") { $0.writeDate(instant, as: .unixNanoseconds) }
    }
    writer.endLine()
    return writer.content
  }
}

extension EventMessage {
  /// Converts a cluster store change to an event; nil for tasks, volumes and the cluster, which emit no events.
  ///
  /// Source: moby/moby `daemon/events.go` (`generateClusterEvent`).
  public init?(_ event: StoreEvent, at now: Instant) {
    switch event {
    case .node(let old, let new):
      guard let node = (new ?? old)?.value else { return nil }
      let name = node.spec.annotations.name
      self.init("node", node.id, node.meta, name.isEmpty ? node.hostname : name, old == nil, new == nil, now)
      if let old, new != nil { addAttributesForChangedFields(from: old.value, to: node) }
    case .service(let old, let new):
      guard let service = (new ?? old)?.value else { return nil }
      self.init("service", service.id, service.meta, service.name, old == nil, new == nil, now)
      if let old, new != nil { addAttributesForChangedFields(from: old.value, to: service) }
    case .network(let old, let new):
      guard let network = (new ?? old)?.value else { return nil }
      self.init("network", network.id, network.meta, network.spec.annotations.name, old == nil, new == nil, now)
    case .secret(let old, let new):
      guard let secret = (new ?? old)?.value else { return nil }
      self.init("secret", secret.id, secret.meta, secret.annotations.name, old == nil, new == nil, now)
    case .config(let old, let new):
      guard let config = (new ?? old)?.value else { return nil }
      self.init("config", config.id, config.meta, config.annotations.name, old == nil, new == nil, now)
    case .task, .cluster, .volume: return nil
    }
  }

  private init<Tag>(
    _ type: String, _ id: ID<Tag>, _ meta: ObjectMeta, _ name: String, _ isNew: Bool, _ isGone: Bool, _ now: Instant
  ) {
    let action: String
    let instant: Instant
    if isNew {
      action = "create"
      instant = meta.createdAt
    } else if isGone {
      action = "remove"
      instant = now
    } else {
      action = "update"
      instant = meta.updatedAt
    }
    self.init(
      type: type, action: action, id: id.description, attributes: ["name": name], scope: "swarm", at: instant)
  }

  private mutating func addAttributesForChangedFields(from old: Node, to new: Node) {
    addOldAndNewAttributesIfChanged(
      name: "availability", oldValue: old.spec.availability.apiName, newValue: new.spec.availability.apiName)
    addOldAndNewAttributesIfChanged(name: "role", oldValue: old.role.apiName, newValue: new.role.apiName)
    addOldAndNewAttributesIfChanged(
      name: "state", oldValue: old.status.state.apiName, newValue: new.status.state.apiName)
  }

  private mutating func addAttributesForChangedFields(from old: Service, to new: Service) {
    let before = old.spec.value
    let after = new.spec.value
    if let was = before.task.container?.image, let now = after.task.container?.image {
      addOldAndNewAttributesIfChanged(name: "image", oldValue: was, newValue: now)
    }
    if case .replicated(let was) = before.mode, case .replicated(let now) = after.mode {
      addOldAndNewAttributesIfChanged(name: "replicas", oldValue: String(was), newValue: String(now))
    }
    if let status = new.updateStatus {
      if let was = old.updateStatus {
        addOldAndNewAttributesIfChanged(
          name: "updatestate", oldValue: was.state.apiName, newValue: status.state.apiName)
      } else {
        attributes["updatestate.new"] = status.state.apiName
      }
    }
  }

  private mutating func addOldAndNewAttributesIfChanged(name: String, oldValue old: String, newValue new: String) {
    if old == new { return }
    attributes["\(name).old"] = old
    attributes["\(name).new"] = new
  }
}

extension EventsQuery {
  /// Returns whether an event matches the client's filters. Unknown filter names are ignored.
  ///
  /// Source: moby/moby `daemon/events/filter.go`.
  public func matches(_ event: EventMessage) -> Bool {
    let name = event.attributes["name"] ?? ""
    for key in ["container", "plugin", "volume", "network", "node", "service", "secret", "config", "daemon"] {
      if !anyValueMatches(inFilter: key, where: { event.id.hasPrefix($0) || name.hasPrefix($0) }) { return false }
    }
    let image = event.type == "image" ? name : event.attributes["image"] ?? ""
    let repository = image.split(separator: ":").first.map(String.init) ?? image
    return anyValueMatches(inFilter: "type") { $0 == event.type }
      && anyValueMatches(inFilter: "scope") { $0 == event.scope }
      && anyValueMatches(inFilter: "event") { matchesAction($0, of: event) }
      && anyValueMatches(inFilter: "image") { [event.id, image, repository].contains($0) }
      && filters.parseLabels(ofFilter: "label").allSatisfy { key, value in
        event.attributes[key].map { value.isEmpty || $0 == value } ?? false
      }
  }

  /// Returns whether an event's action matches a value of the `event` filter. An action with extra text, such as
  /// `exec_start: sh`, is matched by prefix.
  private func matchesAction(_ filterValue: String, of event: EventMessage) -> Bool {
    if ["health_status", "exec_create", "exec_start"].contains(filterValue) {
      return event.action.hasPrefix(filterValue)
    }
    return filterValue == event.action
  }

  private func anyValueMatches(inFilter key: String, where test: (String) -> Bool) -> Bool {
    let values = filters[key]
    return values.isEmpty || values.contains(where: test)
  }
}
