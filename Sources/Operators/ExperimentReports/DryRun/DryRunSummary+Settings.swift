import Applications
import ExperimentPlanning
import Harm
import OSSupport
import Scenarios
import SimBase
import Timeline

/// What a plan does not know about the settings that its command changes.
extension DryRunSummary {
  /// The settings whose effect is not known. A lab is its own copy, so there they decide nothing.
  var doubts: [SettingDoubt] {
    let all = runs.flatMap(\.doubts)
    var seen: Set<SettingDoubt> = []
    let distinct = all.filter { seen.insert($0).inserted }
    if standsForRealSwarm { return distinct }
    return distinct.filter { $0.question != nil }.map { doubt in
      var minor = doubt
      minor.question = nil
      return minor
    }
  }

  /// An unknown fact for each changed setting that may stop a real program.
  package var unknownSettings: [UnknownFact] {
    var seen: Set<String> = []
    return doubts.compactMap { doubt in
      guard let question = doubt.question, seen.insert(doubt.objectName + question).inserted else { return nil }
      var fact = UnknownFact(
        key: doubt.key, subject: question, services: [doubt.service].compactMap { $0 }, ifSo: "the plan below holds",
        ifNot: doubt.consequence, check: doubt.check ?? "")
      fact.evidentHarm = doubt.evidentHarm.map { "\(doubt.objectName) \($0)" }
      fact.checkPlace = doubt.check == nil ? "it on a test swarm" : "on a node of \(doubt.objectName)"
      return fact
    }
  }

  /// An unknown fact for each loss that rests on a premise.
  package func premisesOfLosses(in plan: ExperimentPlan) -> [UnknownFact] {
    let open = results.flatMap { $0.assessment(as: .command, in: plan).open }
    return worstLosses.filter(open.contains).compactMap { loss in
      guard let premise = loss.premise else { return nil }
      var fact = UnknownFact(
        key: premise.key, subject: premise.fact, services: [loss.service], ifSo: "the plan below holds",
        ifNot: loss.text, check: "")
      fact.checkPlace = "its mounts on the nodes"
      if loss.kind != .callFails { return fact }
      fact.checkPlace = "it on a test swarm"
      // A call to itself is the service's health check.
      if loss.detail == loss.service { return fact }
      let evidence = plan.application[loss.service].dependencies.first { $0.service == loss.detail }?.evidence
      fact.subject += " (\(evidence ?? "a variable names it"))"
      fact.ifNot = "its work fails, although its tasks may keep running"
      return fact
    }
  }

  /// A fact for each ordinary change, such as a new image, that would harm a working service if its program failed on it.
  package var ordinaryChanges: [UnknownFact] {
    guard standsForRealSwarm else { return [] }
    var seen: Set<String> = []
    return doubts.compactMap { doubt in
      guard doubt.question == nil, !doubt.consequence.isEmpty, seen.insert(doubt.key).inserted else { return nil }
      var fact = UnknownFact(
        key: doubt.key, subject: "the real \(doubt.objectName) works with the change of \(doubt.change.label)",
        services: [doubt.objectName], ifSo: "the plan below holds", ifNot: doubt.consequence, check: "")
      fact.checkPlace = "it on a test swarm"
      return fact
    }
  }

  /// Says what the outcome takes for granted, and what happens otherwise.
  var premiseLines: [String] {
    if commandError != nil || !harmLines.isEmpty { return [] }
    let byService = SortedMap(Dictionary(grouping: premises) { $0.services[0] }.map { ($0.key, $0.value) })
    if byService.count > 1 {
      return ["This holds if the real programs of \(byService.keys.englishList) work with their changes."]
    }
    return byService.map { service, facts in
      let subject = facts.count == 1 ? facts[0].subject : "the real \(service) works with \(facts.count) of its changes"
      return "This holds if \(subject). If not, \(facts[0].ifNot)."
    }
  }

  /// Returns the first lines for unknown facts. The settings of one service share a paragraph.
  static func lines(of facts: [UnknownFact]) -> [String] {
    func isSetting(_ fact: UnknownFact) -> Bool { fact.key.hasPrefix("setting:") && fact.services.count == 1 }
    let settings = Dictionary(grouping: facts.filter(isSetting)) { $0.services[0] }
    return facts.flatMap { fact -> [String] in
      guard isSetting(fact), let group = settings[fact.services[0]], group.count > 1 else { return fact.lines }
      guard group[0].key == fact.key else { return [] }
      let service = fact.services[0]
      let outcomes =
        "It is not known whether the real \(service) works with \(group.count) of its changes. If so, \(fact.ifSo). "
        + "If not, \(fact.ifNot)."
      let checks = group.map { "Check that " + $0.subject + ($0.check.isEmpty ? "" : ", on its node: " + $0.check) }
      return [outcomes] + checks + ["Then add: --assume \("setting:\(service)".shellWord)"]
    }
  }

  /// A line of "Not known" for each object with ordinary changes that only a real program can judge.
  func minorSettingLines(except keys: [String]) -> [String] {
    var labels = SortedMap<String, [String]>()
    for doubt in doubts where doubt.question == nil && !keys.contains(doubt.key) {
      if labels[doubt.objectName]?.contains(doubt.change.label) == true { continue }
      labels[doubt.objectName, default: []].append(doubt.change.label)
    }
    let created = objects.filter { $0.action == .created && $0.kind == "service" }.map(\.name)
    return labels.map { name, labels in
      if created.contains(name) { return "whether the real program of the new service \(name) works with its settings" }
      return "what the change of \(labels.joined(separator: ", ")) does to the real \(name)"
    }
  }
}
