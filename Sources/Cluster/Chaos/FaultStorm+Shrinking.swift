import Invariants
import Simulation

/// Reduces a failing storm (a randomized fault test) to the fewest steps that still reproduce its failure.
extension FaultStorm {
  /// Reduces a failing test plan to as few steps as possible. The reduced plan fails in the same way: it violates the
  /// same invariant, or the swarm does not recover. Returns nil if `plan` does not fail.
  ///
  /// The search tries removing half of the steps, then a quarter, and so on down to single steps.
  ///
  /// Source: Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input" (`ddmin`).
  public static func shrinkToMinimalFailingPlan(_ plan: FaultStormParameters) throws(SwarmSetupError)
    -> FaultStormParameters?
  {
    guard let wanted = try runReturningViolatedInvariant(plan) else { return nil }
    var best = plan
    var kept = plan.only ?? Array(1...plan.steps)
    var size = (kept.count + 1) / 2
    while size > 0 {
      var start = 0
      while start < kept.count {
        let fewer = Array(kept[..<start] + kept[min(start + size, kept.count)...])
        var candidate = plan
        candidate.only = fewer
        if try runReturningViolatedInvariant(candidate) == wanted {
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

  /// Runs a randomized fault test and returns the name of the first violated invariant, or nil if the test passed.
  /// Returns an empty string if no invariant was violated but the swarm did not recover.
  private static func runReturningViolatedInvariant(_ plan: FaultStormParameters) throws(SwarmSetupError) -> String? {
    var storm = try FaultStorm(plan)
    let report = storm.run()
    return report.isClean ? nil : report.violations.first?.invariant.rawValue ?? ""
  }
}
