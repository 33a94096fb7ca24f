/// The one table that maps what a change loses to a verdict. `ChangeAssessment` reads it.
extension Loss {
  package enum Verdict: Sendable {
    case fails
    /// It rests on a premise.
    case cannotTell
    /// It fails only by exceeding one of the user's thresholds, if at all.
    case passes
  }

  package var verdict: Verdict {
    if premise != nil { return .cannotTell }
    return switch kind {
    case .dataLost, .twoWriters, .dataSplit: .fails
    case .quorumLost, .serviceDown, .tasksFail, .callFails: .fails
    case .updatePaused, .updateEndless, .updateRolledBack: .fails
    case .outage, .requestsLost, .replicasMissing, .callsRefused: .passes
    case .lessRecovery, .lessTolerance, .lessProtection: .passes
    }
  }
}
