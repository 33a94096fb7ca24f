import ClusterControl

extension LabTestResult {
  /// Verifies a lab marked `exercises: independent`, and returns a message for each problem.
  ///
  /// Students skip exercises and run checks at any time. So no check may pass on a fresh lab, each solution must work
  /// alone, and the transcript must match without any solution. This takes several runs, so it uses only one seed.
  static func exerciseIndependenceProblems(of document: LabDocument, makeRunner: () throws -> LabRunner) rethrows
    -> [String]
  {
    let untouched = try makeRunner()
    let file = untouched.report.file
    let seed = untouched.report.summary.seed
    var problems = document.checks.filter { untouched.evaluateCheck($0).isPassed }
      .map { "\(file):\($0.line): check \($0.name) passes on a fresh lab (seed \(seed))" }
    untouched.close()
    for case (let index, .check(let check)) in document.items.enumerated() where check != document.checks.first {
      guard let solution = document.solution(of: check) else { continue }
      let alone = try makeRunner()
      alone.runRemainingItems(beforeIndex: index)
      alone.runSolution(solution)
      problems += unmetGoalMessages(for: check, on: alone, phaseDescription: "without the earlier exercises")
      alone.close()
    }
    for step in try makeRunner().runToEnd().failures {
      problems.append("\(file):\(step.line): differs without the exercises (seed \(seed))\n\(step.text)")
    }
    return problems
  }
}
