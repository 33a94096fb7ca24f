import Invariants
import Simulation

/// Reduces a failing storm (a randomized fault test) to the fewest steps that still reproduce its failure.
extension Storm {
  /// Returns a plan with as few steps as possible that still violates the same invariant, or still fails to recover;
  /// nil if `plan` does not fail. Steps are removed in halves, quarters and so on, down to single steps.
  ///
  /// Source: Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input" (`ddmin`).
  public static func shrinkToMinimalFailingPlan(_ plan: FaultStormParameters) throws(SwarmSetupError)
    -> FaultStormParameters?
  {
    guard let wanted = try runAndReturnFailureName(plan) else { return nil }
    var best = plan
    var kept = plan.only ?? Array(1...plan.steps)
    var size = (kept.count + 1) / 2
    while size > 0 {
      var start = 0
      while start < kept.count {
        let fewer = Array(kept[..<start] + kept[min(start + size, kept.count)...])
        var candidate = plan
        candidate.only = fewer
        if try runAndReturnFailureName(candidate) == wanted {
          kept = fewer
          best = candidate
        } else {
          start += size
        }
      }
      size = size == 1 ? 0 : (size + 1) / 2
    }
    return best
  }

  /// Runs a storm and returns the name of the first violated invariant. Returns an empty string if no invariant was
  /// violated but the swarm did not recover, and nil if the storm passed.
  private static func runAndReturnFailureName(_ plan: FaultStormParameters) throws(SwarmSetupError) -> String? {
    var storm = try Storm(plan)
    let report = storm.run()
    return report.isClean ? nil : report.violations.first?.invariant.rawValue ?? ""
  }
}
