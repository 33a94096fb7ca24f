import SimBase
import World

/// The scenarios that run if the user names none.
extension ExperimentPlan {
  /// The fault that removes a node. It is a power cut in the simulator, and a network cut on real nodes, which may have
  /// no power switch.
  package var nodeLossVerb: FaultVerb { isReal ? .cut : .powerCut }

  var rollingUpdate: FaultScenario { FaultScenario("rolling update", .update(spec.updateStack)) }

  var standardScenarios: [FaultScenario] {
    let lose = nodeLossVerb.word
    let nodes = cluster.nodes.filter { !$0.isDown }
    let idle = restore?.idleServices ?? []
    let zones = cluster.zoneKeys.flatMap { key in
      Set(nodes.compactMap { $0.labels[key] }).sorted().map { "\(key)=\($0)" }
    }
    var all = nodes.map { FaultScenario("lose \($0.name)", .fault([lose, $0.name]), namesOneNode: true) }
    all.append(FaultScenario("lose the leader", .fault([lose, "leader"]), namesOneNode: true))
    all += zones.map { FaultScenario("lose \($0)", .fault([lose, "label:" + $0])) }
    all.append(FaultScenario("a lost node comes back", .temporaryNodeLoss))
    all.append(FaultScenario("drain a node", .drain(nil), namesOneNode: true))
    if nodes.count > 1, restore?.isAutolocked != true {
      all.append(FaultScenario("reboot each node in turn", .rollingReboot))
    }
    if cluster.managers > 2 || nodes.contains(where: { !$0.isManager }) {
      all.append(FaultScenario("partition", .partition))
    }
    all += services.filter { !idle.contains($0) }.map {
      FaultScenario("kill a task of \($0)", .fault([FaultVerb.killTask.word, "one(\($0))"]))
    }
    return all + [rollingUpdate]
  }
}

extension FaultScenario {
  fileprivate init(_ name: String, _ action: Action, namesOneNode: Bool = false) {
    self.init(name: name, steps: [Step(action: action)], namesOneNode: namesOneNode)
  }
}
