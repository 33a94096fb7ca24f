import Causes
import ExperimentPlanning
import SimBase
import World

extension ScenarioResult {
  /// Adds what a dry run changed, and drops the findings about services that it left alone.
  package mutating func add(_ changes: SwarmChanges) {
    let failing = Set(changes.lastingFailures.keys)
    for port in ports where failing.contains(port.service) {
      gaps.append("\(port.name) is left out, as \(port.service) keeps failing without the command")
    }
    ports.removeAll { failing.contains($0.service) }
    services.removeAll { failing.contains($0.name) }
    findings.removeAll { failing.contains($0.service) }
    let affected = Set(changes.tasks.map(\.service) + [""])
    findings.removeAll { !affected.contains($0.service) && $0.harm.outage == .zero }
    let recoveries = (ports + services).flatMap { measure in
      (measure.endsInOutage ? [] : measure.outages) + (measure.endsShort ? [] : measure.shortages)
    }
    self.changes = changes
    self.changes?.duration = changes.duration.map { max($0, recoveries.map(\.end).max() ?? .zero) }
    if !changes.tasks.isEmpty { hadEffect = true }
  }

  /// Hides secret values in all texts that can quote an engine's messages.
  package mutating func hideValues(with mask: SecretMask) {
    inconclusiveReason = inconclusiveReason.map(mask.masking(_:))
    gaps = gaps.map(mask.masking(_:))
    for index in findings.indices { findings[index].cause.evidence = mask.masking(findings[index].evidence) }
    guard var masked = changes else { return }
    for (index, problem) in masked.problems.enumerated() {
      masked.problems[index].evidence = mask.masking(problem.evidence)
    }
    for index in masked.tasks.indices { masked.tasks[index].reason = mask.masking(masked.tasks[index].reason) }
    for (service, error) in masked.lastingFailures { masked.lastingFailures[service] = mask.masking(error) }
    changes = masked
  }
}
