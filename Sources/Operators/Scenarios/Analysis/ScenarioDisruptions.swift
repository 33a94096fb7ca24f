import Engine
import SimBase
import World

/// What a scenario's steps did to the cluster.
struct ScenarioDisruptions {
  /// For each service whose tasks were all on a node that a rolling reboot drained, that node.
  var drainedWithAllReplicas: [String: String] = [:]
  enum DisruptionKind: Int {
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
}
