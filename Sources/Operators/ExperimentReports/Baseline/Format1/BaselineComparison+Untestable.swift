import Applications
import ExperimentPlanning
import SimBase

/// Finds the changes that no run can show to be harmful. Runs start with empty volumes, nodes get any label that a stack
/// asks for, stand-ins listen on every port, and a scenario fails a task only once.
extension BaselineComparison {
  /// Returns a sentence about the first such change of a service; nil if it has none.
  func untestableChange(of name: String) -> String? {
    guard let before = baseline.services[name], let after = current.services[name] else { return nil }
    if let lost = before.data.first(where: { !after.data.contains($0) }) {
      let key = lost.hasPrefix("version ") ? ["image"] : lost.includes("==") ? ["deploy", "placement"] : ["volumes"]
      return "\(name) may not find or open its data, as `\(lost)` no longer holds\(place(of: key, in: name))."
    }
    if let (source, earlier, port) = current.interface.movedPort(of: name, since: baseline.interface) {
      let place = place(of: [], in: plan.services.contains(source) ? source : name)
      return "\(source) expects \(name) on port \(port), and the baseline has it on \(earlier)\(place)."
    }
    if let constraint = replacingConstraint(before: before, after: after) {
      return "\(name) now needs a node with `\(constraint)`, which the experiment only assumes.\(changeText(of: name))"
    }
    for (setting, word, harm) in Self.harmfulSettings {
      let has = [before, after].map { $0.settings[setting]?.includes(word) == true }
      if has == [false, true] { return "\(name) \(harm).\(changeText(of: name))" }
    }
    return nil
  }

  private static let harmfulSettings: [(setting: String, word: String, harm: String)] = [
    ("deploy.restart_policy", "attempts", "now stays down after repeated failures"),
    ("deploy.update_config", "continue", "now lets a failing update replace every task"),
  ]

  /// Returns a label or host name that the baseline does not know, if it has taken the place of another.
  private func replacingConstraint(before: Baseline.Service, after: Baseline.Service) -> String? {
    func constraints(of service: Baseline.Service) -> [String] {
      (service.settings["deploy.placement"] ?? "").replacing(" ", with: "").split(separator: ",").map(String.init)
        .filter { $0.includes("==") && ($0.includes(".labels.") || $0.hasPrefix("node.hostname")) }
    }
    let now = constraints(of: after)
    if plan.restore != nil || constraints(of: before).allSatisfy(now.contains) { return nil }
    let given = plan.spec.labels.map { "node.labels.\($0.key)==\($0.value)" }
    let known = baseline.services.values.flatMap(constraints) + given
    return now.first { !known.contains($0) }
  }
}
