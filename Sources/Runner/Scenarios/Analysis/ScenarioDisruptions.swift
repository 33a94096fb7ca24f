import Engine
import SimBase
import World

/// What a scenario's steps did to the cluster.
struct ScenarioDisruptions {
  enum DisruptionKind {
    case nodeLoss, partition, drain, maintenance, crash, hang, update, other
  }

  var events: Set<DisruptionKind> = []
  /// The nodes that failed, were cut off or were drained.
  var lostNodes: Set<String> = []
  /// The node label, such as `zone=a`, by which a fault selected its nodes; nil if no fault used a label.
  var zone: String?
  var hungServices: Set<String> = []

  mutating func recordFault(_ fault: Fault, selectors: [String], in cluster: any FaultInjectableCluster) {
    switch fault {
    case .kill, .powerCut, .stop, .wipe, .cut, .freeze:
      events.insert(.nodeLoss)
      lostNodes.formUnion(fault.hosts.map(cluster.hostname))
      zone = selectors.first { $0.hasPrefix("label:") }.map { String($0.dropFirst(6)) } ?? zone
    case .partition: events.insert(.partition)
    case .task(.hang, _, _, let name):
      events.insert(.hang)
      hungServices.insert(String(name[..<(name.lastIndex(of: ".") ?? name.endIndex)]))
    case .task(let taskFault, _, _, _): events.insert(taskFault.isPersistent ? .other : .crash)
    default: if !fault.isRemedy { events.insert(.other) }
    }
  }

  /// Returns a phrase for the failure that can start a sentence, such as `Losing the node of db`. Pass nil for
  /// `service` if the sentence is about the whole swarm.
  func failureSubjectPhrase(for service: String?, hasOneTask: Bool, inScenario scenario: String) -> String {
    let node = service.map { "\(hasOneTask ? "the" : "a") node of \($0)" } ?? lostNodes.sorted().joined(separator: ", ")
    let nodes = lostNodes.count > 1 ? "\(lostNodes.count) nodes" : node
    if events.contains(.maintenance) { return "Draining and rebooting each node in turn" }
    return switch (events.count == 1 ? events.first : nil, service) {
    case (.nodeLoss?, _): "Losing \(zone ?? nodes)"
    case (.partition?, _): "A network partition"
    case (.drain?, _): "Draining \(nodes)"
    case (.crash?, let service?): "A crash of \(service)"
    case (.hang?, let service?): "A hang of \(service)"
    case (.update?, let service?): "Updating \(service)"
    default: "The scenario \"\(scenario)\""
    }
  }
}
