import Applications
import ClusterControl
import EngineTypes
import Scenarios
import SimBase
import Timeline

/// The tasks of one service to which the same kind of thing happens, over all seeds.
struct TaskChangeGroup {
  let service: String
  let kind: TaskChange.Kind
  /// The changes of each run; empty for a run that has none.
  private let runs: [[TaskChange]]

  /// Groups the task changes of several runs, worst kind first.
  static func groups(of runs: [[TaskChange]]) -> [TaskChangeGroup] {
    TaskChange.Kind.allCases.flatMap { kind -> [TaskChangeGroup] in
      let byService = runs.map { Dictionary(grouping: $0.filter { $0.kind == kind }, by: \.service) }
      return Set(byService.flatMap(\.keys)).sorted().map { service in
        TaskChangeGroup(service: service, kind: kind, runs: byService.map { $0[service] ?? [] })
      }
    }
  }

  private var affectedRuns: [[TaskChange]] { runs.filter { !$0.isEmpty } }

  /// Returns the distinct values of a property, and whether every affected run has the same ones.
  private func values(_ property: (TaskChange) -> String?) -> (all: [String], isCertain: Bool) {
    let sets = Set(affectedRuns.map { Set($0.compactMap(property)) })
    return (Set(sets.joined()).sorted { (Int($0) ?? 0, $0) < (Int($1) ?? 0, $1) }, sets.count == 1)
  }

  private var reasons: [String] { values { $0.reason.isEmpty ? nil : $0.reason }.all }

  var text: String {
    let slots = values(\.slot)
    let counts = affectedRuns.map(\.count)
    let names = slots.isCertain && slots.all.count <= 3 && slots.all.allSatisfy { Int($0) != nil }
    let subject = names ? (slots.all.count == 1 ? "task " : "tasks ") + slots.all.englishList : Self.countText(counts)
    let reason = reasons.first.map { ": " + $0 } ?? ""
    return "\(service): \(subject) \(kind.verb(isPlural: counts.max() != 1))\(nodesText)\(reason)"
      + DryRunSummary.chanceNote(affectedRuns.count, of: runs.count)
  }

  private var nodesText: String {
    func nodes(_ preposition: String, _ property: (TaskChange) -> String?) -> String {
      let (all, isCertain) = values(property)
      if all.isEmpty { return "" }
      if isCertain { return " \(preposition) \(all.englishList)" }
      if all.count > 3 { return " \(preposition) nodes that chance decides" }
      let isOneNode = affectedRuns.allSatisfy { Set($0.map(property)).count == 1 }
      return " \(preposition) \(isOneNode ? "one" : "some") of \(all.englishList) (by chance)"
    }
    switch kind {
    case .failing: return ""
    case .unplaced:
      return nodes("after leaving") { $0.keepsOldTask ? nil : $0.oldNode }
        + nodes("beside the old task on") { $0.keepsOldTask ? $0.oldNode : nil }
    case .lost, .stopped: return nodes("on", \.oldNode)
    case .started: return nodes("on", \.newNode)
    case .moved: return nodes("from", \.oldNode) + nodes("to", \.newNode)
    case .replaced:
      let keepsNodes = runs.allSatisfy { Set($0.map(\.oldNode)) == Set($0.map(\.newNode)) }
      return keepsNodes ? nodes("on", \.newNode) : "," + nodes("from", \.oldNode) + nodes("to", \.newNode)
    }
  }

  /// Returns `2 tasks`, or `1 to 3 tasks` if the runs differ.
  static func countText(_ counts: [Int]) -> String {
    let most = formatCount(counts.max() ?? 0, noun: "task")
    return counts.min() == counts.max() ? most : "\(counts.min() ?? 0) to \(most)"
  }

  var json: JSON {
    let counts = runs.map { Int64($0.count) }
    let from = values(\.oldNode)
    let to = values(\.newNode)
    return [
      "service": .string(service), "change": .string(kind.rawValue),
      "count": ["min": .int(counts.min() ?? 0), "max": .int(counts.max() ?? 0)],
      "runs": .int(Int64(affectedRuns.count)), "certain": .bool(counts.min() == counts.max()),
      "tasks": .stringArray(values(\.slot).all.map { "\(service).\($0)" }), "from": .stringArray(from.all),
      "to": .stringArray(to.all), "nodesCertain": .bool(from.isCertain && to.isCertain),
      "reasons": .stringArray(reasons),
    ]
  }
}

extension TaskChange.Kind {
  func verb(isPlural: Bool) -> String {
    switch self {
    case .unplaced: "cannot be placed"
    case .failing: isPlural ? "do not stay up" : "does not stay up"
    case .lost: isPlural ? "are lost" : "is lost"
    case .stopped: isPlural ? "stop" : "stops"
    case .moved: isPlural ? "move" : "moves"
    case .replaced: isPlural ? "are replaced" : "is replaced"
    case .started: isPlural ? "start" : "starts"
    }
  }
}
