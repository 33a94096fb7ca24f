import Applications
import ExperimentPlanning
import Harm
import OSSupport
import Scenarios
import SimBase

/// What a branch's newest commit adds to the comparison with its merge base.
extension GateResult {
  package var hasRegressionUnderFault: Bool { regressions.contains { $0.run != nil } }

  package mutating func correct(by tip: VersionComparison, ofBranch branch: String, acceptedKeys: [String]) {
    if tip.report.startFailure != nil || tip.result.doubts.contains(where: { $0.kind == Self.uncomparedKind }) {
      return notes.append("The deployment over the newest commit of \(branch) could not be tried.")
    }
    notes += (regressions + doubts).filter(tip.clears).map { "\(branch) has this change already: \($0.text)" }
    regressions.removeAll(where: tip.clears)
    doubts.removeAll(where: tip.clears)

    let knownKeys: [String?] = acceptedKeys + (regressions + doubts).map(\.key)
    func isFurtherLossOfData(_ loss: Regression) -> Bool {
      loss.kind == Loss.Kind.dataLost.rawValue && loss.run == nil && !knownKeys.contains(loss.key)
    }
    for loss in tip.result.regressions.filter(isFurtherLossOfData) {
      let text =
        "Deployed over the newest commit of \(branch), \(loss.service) would lose its data. "
        + "If you deploy this work as it is, use `--against \((branch + "~0").shellWord)`. "
        + "If you merge the two first, use `--against \((branch + "...").shellWord)`."
      doubts.append(Regression(service: loss.service, text: text))
    }
    unknowns += tip.result.doubts.filter(isFurtherLossOfData).map {
      "whether \($0.service) can do without the folders that it has in the newest commit of \(branch)"
    }
  }
}

extension VersionComparison {
  /// Runs a report's stack again, on nodes that suit another previous version, and compares the two.
  package init(
    repeating report: ExperimentReport, with other: StackPair, runsFaults: Bool, isUntracked: (String) -> Bool,
    simulate: PlanSimulator
  ) throws(ExperimentError) {
    var pair = other
    pair.addStandInsForSharedFailures(simulate: simulate)
    var seeds = report.seeds
    if !runsFaults || pair.differsOnlyInTags {
      pair.new.scenarios = [.noFault]
      seeds = [seeds[0]]
    }
    let results = simulate(seeds.map { SeededPlan(pair.new, seed: $0) }).map { runs in
      var result = SeedResult()
      result.runs = runs
      return result
    }
    let repeated = ExperimentReport(plans: [pair.new], results: results) { _, _ in "" }
    try self.init(of: repeated, pair: pair, baseline: nil, isUntracked: isUntracked, simulate: simulate)
  }

  /// Returns whether this comparison has judged the subject of another one's regression, and found nothing worse.
  fileprivate func clears(_ regression: GateResult.Regression) -> Bool {
    if regression.kind == nil || regression.kind == GateResult.uncomparedKind { return false }
    if !regression.service.isEmpty, pair.versions(of: regression.service) == nil { return false }
    return !(result.regressions + result.doubts).contains { $0.service == regression.service }
  }
}
