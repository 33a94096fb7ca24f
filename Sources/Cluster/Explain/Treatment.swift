import Causes
import Diagnosis
import EngineTypes
import Harm
import SimBase

/// What to do about some findings, and what came of trying it.
struct Treatment {
  /// The sentence that says whether anything must be done, and whether it helps.
  var outlook: String
  /// The remedies that have worked when applied in this order.
  var cure: [Remedy] = []
  /// Advice, and commands that were not tried or are not enough.
  var suggestions: [Remedy] = []

  private static let suggestionLimit: Int = 3

  init(_ outlook: String) { self.outlook = outlook }

  /// Suggests the findings' remedies without a trial.
  init(untried findings: [Finding], because reason: String) {
    for remedy in findings.remedies where !suggestions.contains(where: { $0.advice == remedy.advice }) {
      suggestions.append(remedy)
    }
    suggestions = Array(suggestions.prefix(Self.suggestionLimit))
    outlook =
      suggestions.contains { !$0.commands.isEmpty }
      ? "No command was tried: \(reason)." : "No command is known that cures this."
  }

  /// Describes the result of a search in a copy. `place` is `the lab` or `the swarm`.
  init(_ result: RemedyTester.SearchResult, for goal: RemedyGoal, inCopyOf place: String, isExhausted: Bool) {
    suggestions = Array(goal.findings.remedies.filter(\.commands.isEmpty).prefix(Self.suggestionLimit))
    switch result {
    case .cure(let trial):
      cure = trial.remedies
      let wait = trial.recoveries[0] ?? .zero
      let isAboutTasks = goal.findings.flatMap(\.withEffects).contains { $0.isAboutTasks || $0.severity == .inProgress }
      let gain =
        wait > .zero && isAboutTasks ? "\(goal.phrase) \(wait.seconds) s later" : "the cause is gone afterwards"
      outlook = "This helps. In a copy of \(place), \(gain):"
    case .costlyCure(let trial, let price):
      suggestions = trial.remedies + suggestions
      outlook = "The known remedy has a price. In a copy of \(place), \(price.map(\.text).joined(separator: "; "))."
    case .temporaryCure(let trial, let lostNodes):
      suggestions += trial.remedies
      outlook =
        "The known command does not last. In a copy of \(place) it helps until the engines restart, and then the swarm "
        + "loses \(lostNodes.joined(separator: ", ")) again."
    case .partialCure(let trial, let next):
      suggestions = trial.remedies + suggestions
      outlook = "In a copy of \(place), that removes the cause, and another one shows. \(next.cause.evidence)"
    case .nothing where isExhausted:
      outlook = "It takes too long to try every remedy in a copy of \(place); none that was tried has helped."
    case .nothing:
      outlook = "In a copy of \(place), neither waiting \(goal.settlingTime.seconds) s nor a known command has helped."
      let manual: [Remedy] = goal.findings.remedies.filter { $0.manualStep != nil && !$0.commands.isEmpty }
      guard let first = manual.first else { break }
      suggestions.insert(first, at: 0)
      outlook += " The copy could not take the step that is yours."
    }
  }

  /// The keys `outlook`, `steps`, `remedies` and `stackSettings`. Commands for any manager get the node `manager`.
  func jsonFields(manager: String) -> [JSON.Field] {
    func steps(of remedies: [Remedy]) -> JSON {
      .array(
        remedies.flatMap(\.commands).map { command in
          let node = command.place == .anyManager ? manager : command.node
          return ["node": node.map(JSON.string) ?? .null, "words": .array(command.words.map(JSON.string))]
        })
    }
    let remedies = (cure.map { ($0, true) } + suggestions.map { ($0, false) }).map { remedy, hasHelped -> JSON in
      let costs = [remedy.replacesTasks ? "It replaces the service's tasks." : nil, remedy.drawback].compactMap { $0 }
      return [
        "advice": .string(remedy.advice), "manualStep": remedy.manualStep.map(JSON.string) ?? .null,
        "cost": costs.isEmpty ? .null : .string(costs.joined(separator: " ")), "helped": .bool(hasHelped),
        "steps": steps(of: [remedy]),
      ]
    }
    let changed = Set(cure.filter { !$0.change.isEmpty }.compactMap(\.commands.last?.words.last))
    return [
      JSON.Field("outlook", .string(outlook)), JSON.Field("steps", steps(of: cure)),
      JSON.Field("remedies", .array(remedies)),
      JSON.Field("stackSettings", changed.count == 1 ? cure.map(\.change).reduce(ServiceChange(), +).settings : .null),
    ]
  }
}
