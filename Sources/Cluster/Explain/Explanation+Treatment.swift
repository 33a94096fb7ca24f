import Causes
import Diagnosis
import SimBase
import Simulation
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// Decides what to do about the findings. A subject gets one treatment for all of them, and the swarm one for each.
extension Explanation {
  private func goal(at index: Int) -> RemedyGoal {
    guard subject == .swarm else { return RemedyGoal(curing: findings.filter(\.isOpen), of: subject) }
    let others = findings.indices.filter { $0 != index && findings[$0].isOpen && treatments[$0]?.cure.isEmpty != false }
    return RemedyGoal(curing: findings[index], beside: others.map { findings[$0] })
  }

  /// The indices of the findings that get a goal.
  private var goalIndices: [Int] {
    let open = findings.indices.filter { findings[$0].isOpen }
    return subject == .swarm ? open : Array(open.prefix(1))
  }

  /// Treats the problems, the worst first. What is under way, over or doubtful needs no trial.
  mutating func treat(_ findTreatment: (RemedyGoal) -> Treatment) {
    for index in goalIndices where treatments[index] == nil {
      let goal = goal(at: index)
      let isUntried = diagnosis.evidence.source != .lab && !goal.findings.contains(where: \.isProblem)
      treatments[index] = isUntried ? Treatment("It is under way; ask again in a minute.") : findTreatment(goal)
      findings[index].learn(from: treatments[index]?.cure ?? [])
    }
    let unproven = findings.indices.filter { findings[$0].severity >= .doubt && !findings[$0].isOpen }
    if subject == .swarm {
      for index in unproven { treatments[index] = adviceOnly(for: [findings[index]]) }
      treatment = Treatment(summary)
      treatment.cure = treatments.values.flatMap(\.cure)
    } else if let only = treatments.values.first {
      treatment = only
      treatments.removeAll()
    } else if !unproven.isEmpty {
      treatment = adviceOnly(for: unproven.map { findings[$0] })
    }
  }

  private func adviceOnly(for findings: [Finding]) -> Treatment {
    var treatment = Treatment(untried: findings, because: "")
    let isOver = findings.contains(where: \.isOver)
    treatment.outlook =
      isOver ? "No command undoes this, so none was tried." : "This is a doubt, so test it before you change anything."
    return treatment
  }

  private var summary: String {
    let problems = findings.count(where: \.isProblem)
    if problems > 0 { return problems == 1 ? "1 thing is wrong." : "\(problems) things are wrong." }
    if findings.contains(where: { $0.severity == .doubt }) { return "No problem is certain, but there is a doubt." }
    if findings.contains(where: \.isOpen) { return "No problem so far; something is under way." }
    if diagnosis.evidence.unjudgedRequestCount > 0 {
      return "No problem is certain, but a request has failed for something that the lab does not model."
    }
    let isUntested = !diagnosis.evidence.canSendRequests && !diagnosis.evidence.services.isEmpty
    return "Nothing is wrong." + (isUntested ? " No request was sent, so wrong answers would not show." : "")
  }

  // MARK: In a lab

  /// First sees what waiting brings, and then tries remedies. Each search starts where the last cure has ended.
  mutating func treatInLab(with tester: inout RemedyTester) {
    waitInCopy(with: &tester)
    var afterCures: Diagnosis?
    treat { goal in
      if let afterCures, goal.remainingFindings(in: afterCures).isEmpty, !goal.findings.contains(where: \.needsRequests)
      {
        return Treatment("The remedies above cure this too.")
      }
      if afterCures != nil, goal.findings.contains(where: \.needsRequests),
        tester.run([], for: [goal])?.achieves(goal) == true
      {
        return Treatment("The remedies above cure this too.")
      }
      let result = tester.search(for: goal)
      if case .cure(let trial) = result {
        tester.start = trial.end
        afterCures = trial.diagnosis
      }
      return Treatment(result, for: goal, inCopyOf: "the lab", isExhausted: tester.isExhausted)
    }
  }

  /// Finds out which findings pass by themselves, and which problems are still to show.
  private mutating func waitInCopy(with tester: inout RemedyTester) {
    let indices = goalIndices
    if indices.isEmpty { return lookAhead(with: &tester) }
    let goals = indices.map(goal)
    guard let trial = tester.run([], for: goals) else { return }
    for (position, index) in indices.enumerated() where trial.achieves(goals[position], at: position) {
      let wait = trial.recoveries[position] ?? .zero
      let gain = wait > .zero ? "\(goals[position].phrase) after \(wait.seconds) s" : "it passes within a minute"
      treatments[index] = Treatment("It needs no help: left alone, \(gain).")
    }
    addForeseenProblems(from: trial.diagnosis)
  }

  /// Watches a lab without findings for a minute. Only if a task or node changes is it diagnosed again.
  private mutating func lookAhead(with tester: inout RemedyTester) {
    var copy = tester.start
    let before = copy.world.stateOfTasksAndNodes
    copy.advance(by: .minutes(1))
    if copy.world.stateOfTasksAndNodes == before { return }
    addForeseenProblems(from: LabExaminer(copy, swarm: tester.swarm).diagnose { [subject] in subject.concerns($0) })
  }

  /// Adds the problems of a later moment for what has none yet.
  private mutating func addForeseenProblems(from later: Diagnosis) {
    let present = findings.filter(\.isProblem)
    guard subject == .swarm || present.isEmpty, diagnosis.evidence.leaderError == nil else { return }
    for var finding in later.findings(about: subject) where finding.isProblem && !finding.isOver {
      let isKnown = present.contains {
        $0.key == finding.key || $0.services.overlaps(finding.services) || $0.nodes.overlaps(finding.nodes)
      }
      if isKnown { continue }
      finding.cause.evidence = "Soon, as a copy of the lab shows: " + finding.cause.evidence
      if let index = findings.firstIndex(where: { $0.severity == .inProgress && $0.services.overlaps(finding.services) }
      ) {
        findings[index] = finding
        treatments[index] = nil
      } else {
        findings.append(finding)
      }
    }
  }
}

extension Finding {
  /// Whether only a request or the log of a running task shows it. The diagnosis after another cure lacks those.
  fileprivate var needsRequests: Bool { !isAboutTasks || observationTime > .minutes(1) }
}

extension World {
  /// The states of all tasks and nodes, as the leaders have them.
  fileprivate var stateOfTasksAndNodes: [Int] {
    machines.filter { self[$0].isLeading }.compactMap { self[$0].store }.flatMap { store in
      store.tasks.map { Int(truncatingIfNeeded: $0.key.raw) &+ Int($0.value.value.status.state.rawValue) }
        + store.nodes.map { Int($0.value.value.status.state.rawValue) }
    }
  }
}
