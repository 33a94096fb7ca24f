import Capture
import EngineTypes
import ExperimentReports
import OSSupport
import Scenarios
import SimBase

extension UnknownFact {
  /// Returns the facts that a plan needs, and that a damaged or older capture has lost.
  static func gaps(of swarm: CapturedSwarm, in summary: DryRunSummary) -> [UnknownFact] {
    var facts: [UnknownFact] = []
    if swarm.damage != nil {
      facts.append(
        UnknownFact(
          key: "capture:intact", subject: "the altered capture still describes your swarm", services: [],
          ifSo: "the plan below holds", ifNot: "it is about another swarm than yours", check: "swarmlab capture FILE"))
      facts[0].checkPlace = "by capturing the swarm again"
    }
    guard swarm.attachments == nil else { return facts }
    let attachable = swarm.networks.filter { $0["Attachable"] == true }.compactMap { $0["Name"].string }
    for change in summary.objects where change.kind == "network" && change.action == .removed {
      guard attachable.contains(change.name) else { continue }
      var fact = UnknownFact(
        key: "unattached:" + change.name, subject: "the network \(change.name) is free of plain containers",
        services: [], ifSo: "it is removed", ifNot: "the command fails",
        check: "docker ps --filter " + "network=\(change.name)".shellWord)
      fact.checkPlace = "on each node"
      facts.append(fact)
    }
    return facts
  }

  /// Creates the risk of a pending task that outlives its service's spec.
  init(waitingTaskOf service: String) {
    self.init(
      key: "scheduling:" + service,
      subject: "nothing else is scheduled until the waiting task of \(service) has a node",
      services: [service], ifSo: "that task starts", ifNot: "it stays pending for good",
      check: "--force")
    checkPlace = "by adding this to the update, which replaces that task with a new one"
  }
}
