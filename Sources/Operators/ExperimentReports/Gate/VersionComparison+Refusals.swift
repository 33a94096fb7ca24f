import Applications
import ExperimentPlanning
import Scenarios
import SimBase

/// Finds all that Docker refuses in a deployment, although it stops at the first refusal.
extension VersionComparison {
  mutating func addLostFiles(_ files: [(object: String, path: String)]) {
    for (object, path) in files { addRefusal("open \(path): no such file or directory", of: object) }
  }

  /// Deploys the new version over the old one. Each object that Docker refuses is replaced, as its owners would do, and the
  /// deployment is tried again. Returns nil if that never ends without an error.
  mutating func rehearseDeployment(simulate: PlanSimulator) throws(ExperimentError) -> (
    plan: ExperimentPlan, run: ScenarioResult
  )? {
    var replacements = Replacements()
    while true {
      let plan = try pair.makeRehearsal(with: replacements)
      let run = simulate([SeededPlan(plan, seed: report.seeds[0])])[0][0]
      guard let changes = run.changes else {
        addUntriedDeployment(reason: run.inconclusiveReason ?? "")
        return nil
      }
      guard let error = changes.commandError else { return (plan, run) }
      let object = RefusedObject(dockerError: error)
      addRefusal(error, of: object?.name)
      if replacements.tryAdd(object, in: pair) { continue }
      addUntriedDeployment(reason: "docker refuses it even after `docker stack rm`")
      return nil
    }
  }

  private mutating func addRefusal(_ message: String, of object: String?) {
    let place = pair.new.location(ofDockerError: message)
    let advice =
      message.includes("only updates to Labels") ? " Give it a new name, since its content cannot change." : ""
    let text = "`docker stack deploy` fails: \(message) (\(place)).\(advice)"
    addUnlessOlder(.init(kind: GateResult.refusalKind, service: "", object: object ?? "stack", text: text))
  }

  private mutating func addUntriedDeployment(reason: String) {
    let text = "The deployment over the previous version was not tried: \(reason)."
    result.doubts.append(.init(kind: GateResult.uncomparedKind, service: "", text: text))
  }
}
