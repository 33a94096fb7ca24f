import Control

extension LabTrial {
  /// Tells where a lab that says `exercises: independent` does not keep its word.
  ///
  /// Students leave exercises out, and ask for all checks at any time. So no check may pass on a fresh lab, each solution
  /// must work alone, and the transcript must do without any. That takes several more runs, and is asked on one seed only.
  static func dependences(of document: LabDocument, fresh: () throws -> LabRunner) rethrows -> [String] {
    let untouched = try fresh()
    let (file, seed) = (untouched.report.file, untouched.report.summary.seed)
    var faults = document.checks.filter { untouched.judge($0).isPassed }
      .map { "\(file):\($0.line): check \($0.name) passes on a fresh lab (seed \(seed))" }
    untouched.close()
    for case (let index, .check(let check)) in document.items.enumerated() where check != document.checks.first {
      guard let solution = document.solution(of: check) else { continue }
      let alone = try fresh()
      alone.advance(toItem: index)
      alone.perform(solution)
      faults += require(check, on: alone, "without the earlier exercises")
      alone.close()
    }
    for step in try fresh().run().failures {
      faults.append("\(file):\(step.line): differs without the exercises (seed \(seed))\n\(step.text)")
    }
    return faults
  }
}
