import Applications
import ExperimentPlanning
import Harm
import SimBase

extension GateResult {
  /// The kinds of regression that other nodes or labels could prevent, besides all that a fault causes.
  private static let kindsOfPlacement: [String] = [Loss.Kind.dataLost, .twoWriters, .serviceDown, .updateEndless].map(
    \.rawValue)

  /// Names the guessed facts on which the verdict rests, and offers the file that would settle them.
  package mutating func addGuesses(of plan: ExperimentPlan, previous: ExperimentPlan?) {
    guard let guesses = SwarmGuesses(of: plan) else { return }
    factLines = guesses.fileLines
    var facts: [String] = []
    for regression in regressions + doubts {
      if regression.kind == Self.entryPointKind { facts += [guesses.stackName].compactMap(\.self) }
      guard regression.run != nil || regression.kind.map(Self.kindsOfPlacement.contains) != false else { continue }
      let versions = [previous, plan].compactMap { $0?.application.facts[regression.service]?.service }
      // Data that goes to another place of the same node is lost on any swarm.
      let keepsPlacement = versions.count == 2 && versions[0].constraints == versions[1].constraints
      if regression.run == nil, regression.kind == Loss.Kind.dataLost.rawValue, keepsPlacement { continue }
      facts += [guesses.size].compactMap(\.self) + versions.flatMap(guesses.placement)
    }
    // A pass rests on all guesses. A first run lists them as a file.
    if regressions.isEmpty, doubts.isEmpty, factLines.isEmpty {
      let placements = plan.application.facts.values.map(\.service).flatMap(guesses.placement)
      facts = [guesses.size, guesses.stackName].compactMap(\.self) + placements
    }
    var seen: Set<String> = []
    facts.removeAll { !seen.insert($0).inserted }
    if !facts.isEmpty { notes.append("This rests on guesses: \(facts.joined(separator: "; ")).") }
  }
}
