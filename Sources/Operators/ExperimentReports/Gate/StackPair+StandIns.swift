import Applications
import ExperimentPlanning
import Harm
import ImageCatalog
import Scenarios
import SimBase
import Timeline

/// A service that fails alike in both versions is no fault of the commit, and often a gap of the lab.
extension StackPair {
  /// Gives each such service a plain stand-in, so that the rest of the stack can be judged.
  package mutating func addStandInsForSharedFailures(simulate: PlanSimulator) {
    guard var failure = new.startFailure(simulate: simulate) else { return }
    var earlier = old
    let earlierFailures = earlier.addStandInsUntilItStarts(simulate: simulate)
    while new.edits.plainStandIns[failure.service] == nil, let name = oldName(of: failure.service),
      earlierFailures[name] == failure.kind
    {
      new.edits.plainStandIns[failure.service] = earlier.edits.plainStandIns[name]
      guard let next = new.startFailure(simulate: simulate) else {
        old = earlier
        return
      }
      failure = next
    }
    // The new version still fails. That is the commit's fault only if this service worked before.
    if let name = oldName(of: failure.service) { earlier.edits.plainStandIns[name] = nil }
    old = earlier
  }
}

extension ExperimentPlan {
  fileprivate func startFailure(simulate: PlanSimulator) -> StartFailure? {
    var idle = self
    idle.scenarios = [.noFault]
    return simulate([SeededPlan(idle, seed: 1)])[0][0].startFailure
  }

  /// Replaces as little of each failing service as it takes. Returns how each of them failed at first.
  fileprivate mutating func addStandInsUntilItStarts(simulate: PlanSimulator) -> [String: StartFailure.Kind] {
    var kinds: [String: StartFailure.Kind] = [:]
    while let failure = startFailure(simulate: simulate) {
      let replaced = edits.plainStandIns[failure.service] ?? []
      guard let part = failure.kind.suspectedParts.first(where: { !replaced.contains($0) }) else { break }
      kinds[failure.service] = kinds[failure.service] ?? failure.kind
      edits.plainStandIns[failure.service] = replaced + [part]
    }
    return kinds
  }
}

extension StartFailure.Kind {
  fileprivate var suspectedParts: [DeploymentEdits.Part] {
    switch self {
    case .unplaced: [.placement]
    case .unhealthy: [.healthCheck]
    case .tasksEnd, .requestsFail: [.command, .image]
    }
  }
}

extension VersionComparison {
  /// Says which services have a plain stand-in, and what is therefore not tested.
  mutating func addStandInNotes() {
    for (name, parts) in pair.new.edits.plainStandIns {
      let untested = parts.map(\.words).englishList
      result.notes.append("\(name) fails here in both versions, so it has a plain stand-in without its \(untested).")
      guard parts.contains(.placement), pair.new.application[name].state == .data,
        let (old, new) = pair.versions(of: name), old.constraints != new.constraints
      else { continue }
      let text = "It is not known whether the new constraints of \(name) allow the node that has its data."
      result.doubts.append(.init(kind: Loss.Kind.dataLost.rawValue, service: name, text: text))
    }
  }
}

extension DeploymentEdits.Part {
  fileprivate var words: String {
    switch self {
    case .placement: "placement"
    case .healthCheck: "health check"
    case .command: "command"
    case .image: "image"
    }
  }
}
