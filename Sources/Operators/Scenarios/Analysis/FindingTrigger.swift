import SimBase

/// The failure that brought a finding about.
package struct FindingTrigger: Sendable, Archivable {
  /// The only kind of disruption in the scenario, or `other` if it has several.
  var kind: ScenarioDisruptions.DisruptionKind = .other
  var nodes: [String] = []
  /// The label by which the nodes were chosen, such as `zone=a`.
  var zone: String?
  /// The finding's service; nil if the finding concerns the whole swarm.
  var service: String?
  var hasOneTask: Bool = false
  var scenario: String = ""

  package init() {}

  init(_ impact: ScenarioDisruptions, service: String?, hasOneTask: Bool, scenario: String) {
    let onlyKind = impact.events.count == 1 ? impact.events.first : nil
    kind = impact.events.contains(.maintenance) ? .maintenance : onlyKind ?? .other
    nodes = impact.lostNodes.sorted()
    zone = impact.zone
    self.service = service
    self.hasOneTask = hasOneTask
    self.scenario = scenario
  }

  package var takesNodeAway: Bool { [.nodeLoss, .drain, .maintenance].contains(kind) }

  /// Whether `phrase` names the service.
  package var namesService: Bool {
    let isOneNode = [.nodeLoss, .drain].contains(kind) && zone == nil && nodes.count <= 1
    return service != nil && (isOneNode || [.crash, .hang, .update].contains(kind))
  }

  /// The words that can start a sentence, such as `Losing the node of s_db`.
  package var phrase: String {
    let node = service.map { "\(hasOneTask ? "the" : "a") node of \($0)" } ?? nodes.joined(separator: ", ")
    let target = zone ?? (nodes.count > 1 ? "\(nodes.count) nodes" : node)
    return switch (kind, service) {
    case (.maintenance, _): "Draining and rebooting each node in turn"
    case (.nodeLoss, _): "Losing \(target)"
    case (.partition, _): "A network partition"
    case (.drain, _): "Draining \(target)"
    case (.crash, let service?): "A crash of \(service)"
    case (.hang, let service?): "A hang of \(service)"
    case (.update, let service?): "Updating \(service)"
    default: "The scenario \"\(scenario)\""
    }
  }

  package mutating func archive(_ a: inout Archive) {
    a.field(&kind)
    a.field(&nodes)
    a.field(&zone)
    a.field(&service)
    a.field(&hasOneTask)
    a.field(&scenario)
  }
}
