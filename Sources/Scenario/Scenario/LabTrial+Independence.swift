extension LabTrial {
  /// Tells where a lab that says `exercises: independent` does not keep its word.
  ///
  /// Students leave exercises out, and ask for all checks at any time. So no check may pass on a fresh lab, all must
  /// hold at the end of `solved`, each solution must work alone, and the transcript must do without any. That takes
  /// several more runs, and is asked on one seed only.
  static func dependences(solved: LabRunner, fresh: () throws -> LabRunner) rethrows -> [String] {
    let (document, report) = (solved.document, solved.report)
    var faults: [String] = []
    let untouched = try fresh()
    for case (let index, .check(let check)) in document.items.enumerated() {
      let head = "\(report.file):\(check.line): check \(check.name)"
      func require(_ runner: LabRunner, _ when: String) {
        faults += runner.judge(check).failures.map {
          "\(head) fails \(when) (seed \(report.seed)): \($0.sentence)\n\($0.step.text)"
        }
      }
      if untouched.judge(check).isPassed { faults.append("\(head) passes on a fresh lab (seed \(report.seed))") }
      require(solved, "at the end of the lab")
      guard check != document.checks.first, let solution = document.solution(of: check) else { continue }
      let alone = try fresh()
      alone.advance(toItem: index)
      alone.perform(solution)
      require(alone, "without the earlier exercises")
    }
    for step in try fresh().run().failures {
      faults.append("\(report.file):\(step.line): differs without the exercises (seed \(report.seed))\n\(step.text)")
    }
    return faults
  }
}
