import Invariants
import Simulation

/// Shrinks a failing storm.
extension Storm {
  /// Returns a plan with as few steps as possible that still violates the same invariant, or still fails to recover;
  /// nil if `plan` does not fail. Steps are removed in halves, quarters and so on, down to single steps.
  ///
  /// Source: Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input" (`ddmin`).
  public static func shrink(_ plan: StormPlan) throws(SwarmSetupError) -> StormPlan? {
    guard let wanted = try runAndIdentifyFailure(plan) else { return nil }
    var best = plan
    var kept = plan.only ?? Array(1...plan.steps)
    var size = (kept.count + 1) / 2
    while size > 0 {
      var start = 0
      while start < kept.count {
        let fewer = Array(kept[..<start] + kept[min(start + size, kept.count)...])
        var candidate = plan
        candidate.only = fewer
        if try runAndIdentifyFailure(candidate) == wanted {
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

  /// Runs a storm and returns the first violated invariant, an empty string if the swarm does not recover, or nil if
  /// clean.
  private static func runAndIdentifyFailure(_ plan: StormPlan) throws(SwarmSetupError) -> String? {
    var storm = try Storm(plan)
    let report = storm.run()
    return report.isClean ? nil : report.violations.first?.invariant.rawValue ?? ""
  }
}
