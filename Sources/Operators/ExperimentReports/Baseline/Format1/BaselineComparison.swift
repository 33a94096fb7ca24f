import Applications
import Causes
import ClusterControl
import EngineTypes
import ExperimentPlanning
import ImageCatalog
import Scenarios
import SimBase

/// How the results of an experiment differ from a baseline of format 1. That has no stack to deploy, only some settings.
package struct BaselineComparison {
  typealias Regression = GateResult.Regression

  private(set) var regressions: [Regression] = []
  private(set) var improvements: [String] = []
  /// The weaknesses that the baseline's seeds missed, although nothing has changed that could cause them. Also
  /// those of new services that no entry point needs.
  private(set) var chanceFindings: [String] = []
  let baseline: Baseline
  let current: Baseline
  let plan: ExperimentPlan

  /// The events that hit each service in the same way in every experiment. What the others hit depends on placement.
  private static let comparableEvents: [ScenarioEvent] = [.nodeLoss, .crash, .update, .other]
  /// The weaknesses that another service's reservations or ports can cause.
  private static let capacityKinds: [Cause.Kind] = [.noCapacity, .updateStuck]

  package init(of report: ExperimentReport, with baseline: Baseline) {
    self.baseline = baseline
    current = Baseline(of: report)
    plan = report.plans[0]
    for contradiction in report.contradictions.map(\.contradiction) where contradiction.isCertain {
      let weakness = Baseline.Weakness(contradiction)
      if baseline.weaknesses.contains(weakness.id) { continue }
      regressions.append(Regression(service: weakness.service, text: contradiction.text))
    }
    addVanishedNeeds()
    if let reason = report.startFailure {
      let changes = plan.services.map(changeText).joined()
      regressions.append(Regression(service: "", text: "The stack no longer starts or answers: \(reason).\(changes)"))
      return
    }
    addVanishedEntryPoints()
    addWeaknesses(report.sightings)
    for name in plan.services where plan.application[name].isCritical {
      guard !regressions.contains(where: { $0.service == name }), let text = untestableChange(of: name) else {
        continue
      }
      regressions.append(Regression(service: name, text: text))
    }
    for weakness in baseline.weaknesses.values where !current.weaknesses.contains(weakness.id) {
      if weakness.wasFoundByFault, current.isUnchanged(weakness.service, since: baseline) { continue }
      improvements.append(
        "\(weakness.service.isEmpty ? "The swarm" : weakness.service) no longer shows \(weakness.kind).")
    }
  }

  package var result: GateResult {
    var result = GateResult()
    result.regressions = regressions
    result.improvements = improvements
    result.chanceFindings = chanceFindings
    result.hasNewBrokenEntryPoint = current.interface.hasNewBrokenEntryPoint(since: baseline.interface)
    if plan.restore == nil {
      result.notes = ["This baseline has format 1. Write it again, so that the deployment is tested too."]
    }
    return result
  }

  // MARK: The description

  private mutating func addVanishedNeeds() {
    for (name, service) in current.services where plan.application[name].isCritical {
      guard let earlier = baseline.services[name], !regressions.contains(where: { $0.service == name }) else {
        continue
      }
      for need in earlier.needs {
        if service.needs.contains(need), service.names.contains(need) || !earlier.names.contains(need) { continue }
        let place = place(of: ["environment"], in: name)
        let text = "\(name) no longer names or reaches \(need), which it needed\(place).\(changeText(of: name))"
        regressions.append(Regression(service: name, text: text))
      }
    }
  }

  private mutating func addVanishedEntryPoints() {
    for (probe, service) in baseline.interface.entryPoints where !current.interface.entryPoints.contains(probe) {
      let loss = plan.probesByName[probe] == nil ? "is gone" : "no longer answers"
      let changes = ([service] + proxies(of: service)).map(changeText).joined()
      regressions.append(
        Regression(service: service, text: "The entry point \(probe) of \(service) \(loss).\(changes)"))
    }
  }

  // MARK: Weaknesses

  private mutating func addWeaknesses(_ sightings: [ExperimentReport.Sighting]) {
    var reported: Set<String> = []
    var excused = SortedMap<String, String>()
    for sighting in sightings.sorted(by: { $1.finding.harm < $0.finding.harm }) where sighting.isOverLimit {
      let finding = sighting.finding
      let id = Baseline.Weakness(finding.cause).id
      guard !reported.contains(id), let difference = difference(of: sighting, id: id) else { continue }
      guard !concernsNoUser(finding, id: id), difference.isCertain || mayHaveCaused(sighting) else {
        if !baseline.weaknesses.contains(id), !excused.contains(id) { excused[id] = finding.evidence }
        continue
      }
      reported.insert(id)
      let changes = ([finding.service] + proxies(of: finding.service)).map(changeText).joined()
      regressions.append(
        Regression(
          service: finding.service, text: difference.text + changes, run: (sighting.sectionIndex, sighting.seed),
          finding: finding))
    }
    chanceFindings = excused.filter { !reported.contains($0.key) }.map(\.value)
  }

  /// Returns whether a finding is only the downtime of a new service that no entry point needs or calls.
  private func concernsNoUser(_ finding: ExperimentFinding, id: String) -> Bool {
    let name = finding.service
    return current.services.contains(name) && !baseline.services.contains(name)
      && !current.interface.entryPoints.isEmpty
      && current.weaknesses[id]?.affects == [] && finding.breach == nil
      && !plan.application.services.values.contains { $0.dependencies.contains { $0.service == name } }
  }

  /// Says what is new or worse about a finding, and whether chance is ruled out. Returns nil if the baseline covers it.
  private func difference(of sighting: ExperimentReport.Sighting, id: String) -> (text: String, isCertain: Bool)? {
    let finding = sighting.finding
    guard let accepted = baseline.weaknesses[id] else { return ("New: " + finding.evidence, isNeverMissed(sighting)) }
    let affected = current.weaknesses[id]?.affects ?? []
    if let probe = affected.first(where: {
      baseline.interface.entryPoints.contains($0) && !accepted.affects.contains($0)
    }) {
      return ("Worse: \(finding.evidence) That now takes \(probe) down too.", true)
    }
    guard Self.comparableEvents.contains(sighting.event) else { return nil }
    if finding.harm.losesData, !accepted.losesData { return ("Worse: \(finding.evidence) It kept its data.", false) }
    // Which weakness gets the blame for an outage can vary, so all of the service's count.
    let outages = baseline.weaknesses.values.filter { $0.service == finding.service }.compactMap {
      $0.outages[sighting.event]
    }
    let longest = outages.max() ?? .ends(after: .zero)
    guard case .ends(let length) = longest, sighting.outage > .ends(after: tolerated(length, for: sighting)) else {
      return nil
    }
    return ("Worse: \(finding.evidence) The baseline has \(longest) for \(sighting.event.rawValue).", false)
  }

  /// Returns the longest outage that counts as the same as an accepted one. The time to notice a lost node varies with
  /// the heartbeats and an election, and that to notice a new task with a proxy's polling.
  private func tolerated(_ accepted: Duration, for sighting: ExperimentReport.Sighting) -> Duration {
    let variesWidely = sighting.event != .crash && sighting.event != .update || sighting.finding.kind == .staleRoute
    return accepted + accepted / 2 + (variesWidely ? .seconds(20) : .seconds(5))
  }

  /// Returns whether the standard scenarios show this weakness with every seed.
  private func isNeverMissed(_ sighting: ExperimentReport.Sighting) -> Bool {
    guard plan.spec.scenarios.isEmpty, plan.spec.skippedScenarios.isEmpty, plan.spec.onlyScenarios.isEmpty,
      !plan.spec.hasThresholds,
      Self.comparableEvents.contains(sighting.event)
    else { return false }
    let hasOneTask = current.services[sighting.finding.service]?.settings["deploy.replicas"] == "1"
    // The builds that wrote this format saw a second writer only on data.
    let keepsData = plan.application[sighting.finding.service].state == .data
    let kinds: [Cause.Kind] =
      [.updateStopsFirst] + (keepsData ? [.severalWriters] : [])
      + (hasOneTask ? [.singleReplica, .pinned, .emptyVolume] : [])
    return kinds.contains(sighting.finding.kind)
  }

  // MARK: Changed settings

  /// Returns whether anything has changed that could bring a finding about.
  private func mayHaveCaused(_ sighting: ExperimentReport.Sighting) -> Bool {
    let finding = sighting.finding
    if current.experiment != baseline.experiment { return true }
    if Self.capacityKinds.contains(finding.kind) { return plan.services.contains { !changedSettings(of: $0).isEmpty } }
    return ([finding.service] + proxies(of: finding.service)).contains { name in
      let counts = [baseline, current].map { $0.services[name]?.settings["deploy.replicas"].map { Int($0) ?? .max } }
      let isScaledUp = counts[1] ?? 0 > counts[0] ?? .max
      let changed = changedSettings(of: name)
      let hasGatheredInReboot = finding.kind == .notRebalanced && sighting.event == .reboot
      guard finding.kind == .replicasTogether || hasGatheredInReboot else {
        return changed.contains { $0 != "deploy.replicas" || !isScaledUp || counts[0] == 1 }
      }
      // A partition takes several nodes at random, so only the number of replicas protects against it.
      return name == finding.service
        && (changed.contains("deploy.replicas") && !isScaledUp
          || changed.contains("deploy.placement") && sighting.event != .partition)
    }
  }

  private func proxies(of service: String) -> [String] {
    let routing = plan.application.routes.filter { $0.value.routes.contains { $0.backend == service } }
    return routing.map(\.key).filter { $0 != service }
  }

  private func changedSettings(of service: String) -> [String] {
    let before = baseline.services[service]?.settings ?? [:]
    let after = current.services[service]?.settings ?? [:]
    return Set(before.keys + after.keys).sorted().filter { before[$0] != after[$0] }
  }

  /// Returns a sentence, with a leading space, for each changed setting of a service. It names the file and line.
  func changeText(of service: String) -> String {
    guard let after = current.services[service]?.settings else { return "" }
    guard let before = baseline.services[service]?.settings else {
      return " \(service) is new\(place(of: [], in: service))."
    }
    return changedSettings(of: service).map { name in
      let values = [before, after].map { $0[name].map { "`\($0)`" } ?? "not set" }
      let keys = name.split(separator: ".").map(String.init)
      return " \(name) of \(service) was \(values[0]), and is \(values[1])\(place(of: keys, in: service))."
    }.joined()
  }

  /// Returns the file and line of a setting in brackets, with a leading space.
  func place(of keys: [String], in service: String) -> String {
    plan.location(ofSetting: keys, of: service).map { " (\($0))" } ?? ""
  }
}
