import Applications
import Causes
import ExperimentPlanning
import Scenarios
import SimBase
import World

/// What a team has accepted about a stack: its description and its weaknesses. A later experiment fails only for what is
/// new or worse. docs/reference/baselines.md has the rules and the file's format.
package struct Baseline: Sendable {
  struct Service: Sendable {
    var needs: [String] = []
    /// Those of `needs` that its variables name. The others are guessed from less.
    var names: [String] = []
    /// What its stored data depends on: volumes, folders, constraints and a database's major version.
    var data: [String] = []
    /// The port on which each other service, and each of its own settings, expects it.
    var listens: SortedMap<String, String> = [:]
    /// The settings that decide how the service meets a fault, by their names in a stack file or a description.
    var settings: SortedMap<String, String> = [:]
  }

  /// The length of an outage, which may have no end.
  enum OutageLength: Comparable, Sendable, CustomStringConvertible {
    case ends(after: Duration)
    case endless

    var description: String { if case .ends(let length) = self { length.tenths + "s" } else { "endless" } }
  }

  struct Weakness: Sendable {
    /// Empty for a weakness of the whole swarm.
    var service: String
    /// The raw value of a `Cause.Kind`. A later build may know more of them.
    var kind: String
    /// The longest outage for each kind of event.
    var outages: SortedMap<ScenarioEvent, OutageLength> = [:]
    var losesData: Bool = false
    /// The entry points that need the service.
    var affects: [String] = []
    var reason: String = ""
    /// What was seen. The file has it as a comment.
    var evidence: String = ""

    var id: String { service + " " + kind }
  }

  var weaknesses: SortedMap<String, Weakness> = [:]
  /// The service behind each probe that worked.
  var entryPoints: SortedMap<String, String> = [:]
  /// The ports and routes that failed before any fault.
  var brokenEntryPoints: [String] = []
  /// The settings of the experiment itself.
  var experiment: SortedMap<String, String> = [:]
  var services: SortedMap<String, Service> = [:]

  init() {}

  /// Records all that a report of one variant shows.
  init(of report: ExperimentReport) {
    let plan = report.plans[0]
    experiment = plan.recordedSettings
    let ports = plan.expectedPorts
    for name in plan.services {
      let needs = plan.application[name].needs.sorted()
      let hosts = plan.application.facts[existing: name].service.namedHosts.map(\.host)
      let names = needs.filter {
        plan.application.facts[existing: $0].service.hostNames.contains(where: hosts.contains)
      }
      services[name] = Service(
        needs: needs, names: names, data: plan.recordedData(of: name), listens: ports[name] ?? [:],
        settings: plan.recordedSettings(of: name))
    }
    let measured = Set(report.sections.flatMap(\.ports).map(\.name))
    let working = plan.probes.filter { measured.contains($0.name) }
    for probe in working { entryPoints[probe.name] = probe.routedTo ?? probe.service }
    if !report.unmeasured.isEmpty {
      brokenEntryPoints = Set(plan.probes.map(\.displayName)).subtracting(working.map(\.displayName)).sorted()
    }
    for contradiction in report.contradictions.map(\.contradiction) where contradiction.isCertain {
      let weakness = Weakness(contradiction)
      weaknesses[weakness.id] = weakness
    }
    for sighting in report.sightings {
      var first = Weakness(sighting.finding.cause)
      first.affects = working.filter { plan.requiredServices(of: $0).contains(first.service) }.map(\.name).sorted()
      var weakness = weaknesses[first.id] ?? first
      weakness.losesData = weakness.losesData || sighting.finding.harm.losesData
      if sighting.outage > weakness.outages[sighting.event] ?? .ends(after: .zero) {
        weakness.outages[sighting.event] = sighting.outage
      }
      weaknesses[first.id] = weakness
    }
  }

  /// Records a report in place of an earlier baseline. The reasons stay, and so does a weakness of an unchanged service
  /// that these seeds happened to miss.
  package init(of report: ExperimentReport, replacing earlier: Baseline?) throws(ExperimentError) {
    if let reason = report.startFailure {
      throw .cannotTell("no baseline is written, as the stack does not work: \(reason)")
    }
    self.init(of: report)
    guard let earlier else { return }
    for (id, weakness) in earlier.weaknesses {
      if weaknesses.contains(id) {
        weaknesses[existing: id].reason = weakness.reason
      } else if weakness.wasFoundByFault, isUnchanged(weakness.service, since: earlier) {
        weaknesses[id] = weakness
      }
    }
  }

  func isUnchanged(_ service: String, since earlier: Baseline) -> Bool {
    experiment == earlier.experiment && services[service]?.settings == earlier.services[service]?.settings
  }
}

extension Baseline.Weakness {
  /// Sets a contradiction's kind apart from the same kind as the result of a fault.
  private static let contradictionPrefix: String = "always-"

  init(_ cause: Cause) {
    self.init(service: cause.subject.service, kind: cause.kind.rawValue, evidence: cause.evidence)
  }

  init(_ contradiction: Contradiction) {
    self.init(contradiction.cause)
    kind = Self.contradictionPrefix + kind
  }

  var wasFoundByFault: Bool { !kind.hasPrefix(Self.contradictionPrefix) }
}

extension ExperimentReport {
  /// One finding of one run that matters to users.
  struct Sighting {
    let finding: ExperimentFinding
    let sectionIndex: Int
    let seed: UInt64
    let event: ScenarioEvent
    /// The service's own downtime, which varies least between runs; without one, the outage of its entry points.
    let outage: Baseline.OutageLength
    /// Whether it fails the experiment if it is new: it exceeds the limit for its event, or there is no such limit.
    let isOverLimit: Bool
  }

  /// The weaknesses of all runs, and whatever else exceeded a limit.
  var sightings: [Sighting] {
    sections.enumerated().flatMap { index, section in
      section.runs.flatMap { run in run.findings.compactMap { section.sighting(of: $0, in: run, sectionIndex: index) } }
    }
  }

  /// The reason why the stack never became ready with some seed; nil if it did with each.
  var startFailure: String? {
    let readySeeds = Set(sections.flatMap(\.runs).map(\.seed))
    return seeds.allSatisfy(readySeeds.contains) ? nil : sections.lazy.compactMap(\.inconclusiveReason).first
  }
}

extension ExperimentReport.ScenarioSection {
  fileprivate func sighting(of finding: ExperimentFinding, in run: ScenarioResult, sectionIndex: Int)
    -> ExperimentReport.Sighting?
  {
    guard plan.application[finding.service].isCritical, ![.unbalanced, .dataFound].contains(finding.kind) else {
      return nil
    }
    let harm = finding.harm
    let limits = plan.spec.thresholds(for: scenario)
    let exceedsLimit = !breaches.isEmpty && (harm.isEndless || harm.outage > .zero)
    let isSwarmsOwn = finding.kind == .deadTaskTraffic
    if isSwarmsOwn, !exceedsLimit { return nil }
    var outage: Baseline.OutageLength = harm.isEndless ? .endless : .ends(after: harm.outage)
    if let own = run.services.first(where: { $0.name == finding.service }), !own.outages.isEmpty, harm.outage > .zero {
      outage = own.endsInOutage ? .endless : .ends(after: scenario.outageComparedWithThreshold(of: own))
    }
    let isWithinMaxOutage = limits.maxLostText == nil && !harm.isEndless && harm.outage <= limits.maxOutage ?? .zero
    return ExperimentReport.Sighting(
      finding: finding, sectionIndex: sectionIndex, seed: run.seed, event: scenario.event, outage: outage,
      isOverLimit: limits.isEmpty || finding.breach != nil || exceedsLimit && !isWithinMaxOutage)
  }
}
