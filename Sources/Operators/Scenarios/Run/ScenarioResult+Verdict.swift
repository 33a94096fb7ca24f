import Causes
import Applications
import ExperimentPlanning
import Harm
import ImageCatalog
import SimBase

extension ScenarioResult {
  /// What the run has made worse, the worst first.
  package var newLosses: [Loss] {
    harm.worse(than: earlierHarm).filter { changes?.lastingFailures.contains($0.service) != true }
  }

  /// Returns a line for each loss of data, and one for each service's other losses, in the words of a known cause if any.
  package func descriptions(of losses: [Loss]) -> [String] {
    var lines: [String] = []
    for loss in losses {
      let cause = changes?.problems.first { $0.subject.service == loss.service && !loss.kind.isOfData }
      let line = cause?.evidence ?? loss.text
      if !lines.contains(line) { lines.append(line) }
    }
    return lines
  }

  /// Returns the losses that no threshold allows.
  ///
  /// An experiment brings its own faults, so it measures what they take away against its thresholds, and only for the
  /// services on which users depend. A plan's command must leave nothing broken.
  package func intolerableLosses(in plan: ExperimentPlan, isDryRun: Bool) -> [Loss] {
    newLosses.filter { loss in
      let description = plan.application.services[loss.service]
      if plan.application.ignored.contains(loss.service) || !isDryRun && description?.isCritical == false {
        return false
      }
      return switch loss.kind {
      case .dataLost, .updatePaused, .updateEndless: true
      // That any other program is a single writer is only guessed from its volume.
      case .twoWriters, .dataSplit: description?.role.isStore != false
      case .quorumLost, .serviceDown, .tasksFail, .updateRolledBack: isDryRun
      case .replicasMissing: false
      }
    }
  }
}
