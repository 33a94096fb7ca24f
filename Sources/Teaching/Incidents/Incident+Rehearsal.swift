import InProcessBackend
import LabFiles
import OSSupport
import SimBase
import Simulation

extension Incident {
  /// Runs the incident in a simulation, and notes its symptom. Returns what makes it unfair; nil if it shows a symptom,
  /// needs each of its repairs, and passes after all of them. Throws if the application fails before any cause.
  mutating func rehearse() throws(LabError) -> String? {
    let document: LabDocument
    do { document = try LabDocument(labFile(inKorean: false)) } catch {
      return "its lab file is invalid: \(error.message)"
    }
    guard let check = document.checks.first, let solution = document.solution(of: check) else {
      return "its commands end a code block"
    }
    let backend: InProcessBackend
    do { backend = try InProcessBackend(document, seed: seed) } catch {
      throw .refused("the swarm could not be formed: \(error.reason)")
    }
    let steps = LabRunner(document, file: "incident", on: backend).runToEnd().steps
    guard let last = steps.last, !last.isSetup else {
      let failure = steps.last.map { "`\($0.script)` fails: " + $0.actual.suffix(4).joined(separator: "; ") } ?? ""
      if steps.dropLast().contains(where: { $0.script == "monitor" }) { return failure }
      throw .refused("the application does not run in a lab. \(failure)".printable)
    }
    guard let seen = Symptom.allCases.first(where: { kind in last.actual.contains { $0.hasPrefix("ALERT \(kind)") } })
    else { return "`monitor` shows no alert" }
    symptom = seen

    func result(after commands: [LabCommand]) -> ExerciseCheckResult {
      let runner = LabRunner(document, file: "incident", on: InProcessBackend(continuing: backend.simulation))
      defer { runner.close() }
      for command in commands { _ = runner.runCommand(command) }
      return runner.evaluateCheck(check)
    }
    if let unmet = result(after: solution.commands).failures.first { return "after the repair: \(unmet.message)" }
    let partialRepairs = document.wrongSolutions(of: check).prefix(causes.count > 1 ? causes.count : 0)
    for (cause, others) in zip(causes, partialRepairs) where result(after: others.commands).isPassed {
      return "the check passes without the repair of \(cause.recipe.name)"
    }
    return nil
  }
}
