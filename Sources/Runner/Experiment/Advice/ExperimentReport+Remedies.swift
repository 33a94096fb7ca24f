import EngineTypes
import SimBase
import World

/// Tries the remedies of a report, and writes those that helped as an override file.
extension ExperimentReport {
  /// The most remedies that one experiment tries, since each trial deploys the stack again.
  private static let trialLimit: Int = 24

  /// Tries each remedy that changes a critical service, worst finding first, and drops those that do not help.
  package mutating func tryRemedies(with simulate: PlanSimulator) {
    let candidates = causes.indices.filter { !causes[$0].finding.change.isEmpty && isCritical(causes[$0]) }
    for (rank, index) in candidates.sorted(by: { causes[$1].finding.harm < causes[$0].finding.harm }).enumerated() {
      let cause = causes[index]
      let section = sections[cause.sectionIndex]
      let trial: RemedyTrial =
        if section.plan.isReal {
          .notTried(reason: "remedies are tried only in the simulator.")
        } else if rank >= Self.trialLimit {
          .notTried(reason: "only the \(Self.trialLimit) worst findings are.")
        } else {
          RemedyTrial(
            of: cause.finding, in: section.plan, scenario: section.scenario, runs: section.runs(showing: cause.finding),
            simulate: simulate)
        }
      causes[index].trial = trial
      if case .didNotHelp = trial { causes[index].finding.remedy = trial.text }
    }
    addTestedRecoveries(with: simulate)
  }

  /// For each broken service that no change to the stack helps, repeats its worst run and lets `swarmlab explain` try
  /// its commands there. Services with data are left out, since a command that restores their tasks may not keep it.
  private mutating func addTestedRecoveries(with simulate: PlanSimulator) {
    for (index, cause) in causes.enumerated().prefix(Self.trialLimit) {
      let section = sections[cause.sectionIndex]
      guard [.tasksFail, .updateFailed, .updateStuck].contains(cause.finding.kind), cause.finding.change.isEmpty,
        isCritical(cause), !section.plan.isReal, section.plan.application[cause.finding.service].state != .data
      else { continue }
      var scenario = section.scenario
      scenario.serviceToRecover = cause.finding.service
      guard let plan = try? section.plan.applying([], scenarios: [scenario]) else { continue }
      causes[index].recovery = simulate([plan], [cause.seed]).first?.runs.first?.recovery
    }
  }

  /// Returns the override file for the first stack of the first variant.
  ///
  /// Changes that each helped may still block each other. So they are deployed together and updated once, and a change
  /// with which that fails is left out. A change that needs a manual step is written as a comment.
  package func overrideFile(checkedWith simulate: PlanSimulator) -> String {
    let plan = plans[0]
    let stack = plan.spec.stacks[0].name
    let helpful = causes.filter { $0.trial?.hasHelped == true && $0.variant == plan.spec.variant }
    var accepted: [ExperimentFinding] = []
    var notes: [String] = []
    var file = plan.emptyOverrideFile(forStack: stack)
    for cause in helpful.sorted(by: { $1.finding.harm < $0.finding.harm }) {
      guard let service = plan.application.facts[cause.finding.service]?.service else { continue }
      var alone = plan.emptyOverrideFile(forStack: service.stackName)
      alone.add(cause.finding.change, toService: service.shortName)
      let obstacle =
        if service.stackName != stack {
          "It belongs to the stack \(service.stackName)."
        } else {
          cause.finding.change.manualStep ?? plan.obstacleToUpdate(with: accepted + [cause.finding], simulate: simulate)
        }
      notes += ["", cause.finding.evidence, cause.trial?.text ?? ""]
      if let obstacle {
        notes +=
          ["NOT APPLIED. \(obstacle)"]
          + alone.text.split(separator: "\n").drop { $0.hasPrefix("version:") }.map { "  " + $0 }
      } else {
        accepted.append(cause.finding)
        file.add(cause.finding.change, toService: service.shortName)
      }
    }
    let files = plan.spec.stacks[0].files.map { "-c " + $0 }.joined(separator: " ")
    let header = [
      helpful.isEmpty ? "No change to the stack helped in the experiment." : "Changes that helped in the experiment.",
      "Deploy with: docker stack deploy \(files) -c THIS_FILE \(stack)",
    ]
    let comments = (header + notes).flatMap { $0.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline) }
    if file.isEmpty { file.add(["services": [:]]) }
    return comments.map { $0.isEmpty ? "#\n" : "# \($0)\n" }.joined() + file.text
  }
}

extension ExperimentPlan {
  /// Deploys the stack with the findings' changes and updates it. Returns what went wrong, if anything.
  fileprivate func obstacleToUpdate(with findings: [ExperimentFinding], simulate: PlanSimulator) -> String? {
    let update = FaultScenario(name: "rolling update", steps: [.init(action: .update(nil))])
    guard let changed = try? applying(findings, scenarios: [update]),
      let run = simulate([changed], [1]).first?.runs.first
    else { return "Docker refuses it together with the changes above." }
    let stuck = run.findings.first { $0.kind == .updateStuck && $0.service == findings.last?.service }
    return (run.inconclusiveReason ?? stuck?.evidence).map { "Together with the changes above: \($0)" }
  }
}
