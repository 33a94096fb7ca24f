import Applications
import ExperimentPlanning
import Harm
import ImageCatalog
import SimBase

/// Sorts what a run has made worse by `Loss.verdict`. `plan`, the gate and the trials of an experiment's remedies ask this.
package struct ChangeAssessment {
  /// What separate runs and the files of both versions show. It settles some questions that one run leaves open.
  package struct Evidence {
    /// The services of the new version, which are known to start.
    let startingServices: [String]
    /// Returns whether the files show that users need what a loss of a call or of recovery takes away.
    let isNeeded: (Loss) -> Bool

    package init(startingServices: [String], isNeeded: @escaping (Loss) -> Bool) {
      self.startingServices = startingServices
      self.isNeeded = isNeeded
    }
  }

  private enum Weight { case certain, open, incidental, tolerable }

  /// The losses that no threshold allows, the worst first.
  package private(set) var certain: [Loss] = []
  /// The losses that rest on a premise.
  package private(set) var open: [Loss] = []
  /// The failures of tasks that only the order of a deployment has caused.
  package private(set) var incidental: [Loss] = []

  private let application: ApplicationDescription
  private let isDryRun: Bool
  private let evidence: Evidence?

  /// A dry run's command must leave nothing broken. A fault may take away what comes back, or what no user depends on.
  package init(of run: ScenarioResult, in plan: ExperimentPlan, isDryRun: Bool) {
    self.init(run, plan: plan, isDryRun: isDryRun, evidence: nil)
  }

  /// Assesses the deployment of one version over another. `routineHarm` returns what a forced update of the old one
  /// loses, which is no harm of this change.
  package init(of run: ScenarioResult, in plan: ExperimentPlan, evidence: Evidence, routineHarm: () -> HarmRecord) {
    self.init(run, plan: plan, isDryRun: true, evidence: evidence)
    guard (certain + incidental).contains(where: { $0.verdict == .fails }) else { return }
    let routine = routineHarm()
    certain = HarmRecord(certain).worse(than: routine)
    incidental = HarmRecord(incidental).worse(than: routine)
  }

  private init(_ run: ScenarioResult, plan: ExperimentPlan, isDryRun: Bool, evidence: Evidence?) {
    application = plan.application
    self.isDryRun = isDryRun
    self.evidence = evidence
    for loss in run.newLosses {
      switch weight(of: loss) {
      case .certain: certain.append(loss)
      case .open: open.append(loss)
      case .incidental: incidental.append(loss)
      case .tolerable: break
      }
    }
  }

  private func weight(of loss: Loss) -> Weight {
    if application.ignored.contains(loss.service) { return .tolerable }
    if let settled = weightByEvidence(of: loss) { return settled }
    switch loss.verdict {
    case .passes: return .tolerable
    case .cannotTell: return .open
    case .fails: return isExcused(loss) ? .tolerable : .certain
    }
  }

  private func weightByEvidence(of loss: Loss) -> Weight? {
    guard let evidence else { return nil }
    if !evidence.startingServices.contains(loss.service) { return .tolerable }
    if loss.kind == .lessRecovery || loss.callFailure == .removed {
      return evidence.isNeeded(loss) ? .certain : .tolerable
    }
    // The files' contradictions tell whether a service needs one that it has never reached.
    if loss.callFailure == .neverReached, loss.premise != nil { return .tolerable }
    // The service starts by itself, so its task was started before something that it needs.
    return [.tasksFail, .updatePaused, .updateRolledBack].contains(loss.kind) ? .incidental : nil
  }

  private func isExcused(_ loss: Loss) -> Bool {
    let description = application.services[loss.service]
    // That any other program is a single writer is only guessed from its volume.
    if [.twoWriters, .dataSplit].contains(loss.kind), description?.role.isStore == false { return true }
    if isDryRun { return false }
    let outlastsFault = loss.kind.isOfData || [.updatePaused, .updateEndless].contains(loss.kind)
    return !outlastsFault || description?.isCritical == false
  }
}
