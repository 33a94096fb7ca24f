extension ExerciseCheckResult {
  /// Creates the result of a check that has passed in another process.
  package init(passing check: ExerciseCheck) {
    self.init(name: check.name, line: check.line, goals: check.goals.count, failures: [])
  }
}
