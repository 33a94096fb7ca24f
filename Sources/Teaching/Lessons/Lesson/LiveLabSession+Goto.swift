import ClusterControl
import LabFiles
import LabStore
import LiveBackend
import OSSupport
import SimBase

/// The implementation of `lab goto`, which moves a running lab to a step of the lesson.
extension LiveLabSession {
  /// Throws if the lab does not match the lesson.
  package func throwIfLabDoesNotMatchLesson() throws(LabError) {
    if let misfit = mismatch { throw makeErrorWithResetHint(misfit) }
  }

  /// Rewinds the lab to a step, or runs the lesson up to that step, fast-forwarding the clock during waits.
  ///
  /// The session does not know what the student did by hand. So a command that fails with "already exists" is accepted,
  /// and a solution runs only if its check fails. `reportProgress` is called with a line for each action.
  package func goToSection(_ step: LabSection, reportProgress: (String) -> Void) throws(LabError) {
    guard let runner else { return }
    let lock = try FileLock(waitingFor: backend.folder.lessonLockPath)
    defer { withExtendedLifetime(lock) {} }
    updateProgress { progress in
      progress.problem = nil
      progress.checkedItem = nil
    }
    defer { updateStudentResults { _ in } }
    if position > max(step.firstItem, setupItemCount) {
      let instant = try rewindLab(beforeItemAt: step.firstItem)
      reportProgress("rewound to \(instant) s; `swarmlab clock rewind --undo` returns")
    }
    let start = position
    var failedCommands: [String] = []
    for item in items.prefix(step.firstItem).dropFirst(start) {
      switch item {
      case .command(let command):
        failedCommands += try runWithClockFastForwarded(command, using: runner, reportProgress: reportProgress)
      case .file(let file):
        reportProgress("\(file.machine.name): \(file.path)")
        if let failure = runner.writeFileReturningError(file) {
          throw makeErrorWithResetHint("Line \(file.line) cannot be written: \(failure).")
        }
      case .check(let check): try solveExercise(check, using: runner, reportProgress: reportProgress)
      case .solution, .wrong: continue
      }
      saveProgress(completing: item)
      try throwIfProgressWasNotSaved()
    }
    if failedCommands.isEmpty { return }
    let head =
      "lab \(backend.plan.name) has come to '\(step.title)', but may differ from the text. These commands failed:"
    throw .undecided(([head] + failedCommands + [resetHint]).joined(separator: "\n").printable)
  }

  /// Rewinds the lab to before the first lesson item at or after the given line.
  package func rewindLab(toLine line: Int) throws(LabError) {
    reloadProgress()
    _ = try rewindLab(beforeItemAt: items.firstIndex { $0.firstLine >= line } ?? items.count)
  }

  /// Rewinds the lab to just before the lesson item at `index`, and returns that time. It is the last time at which an
  /// earlier item was completed before this item or any later one was. The set-up is never undone.
  private func rewindLab(beforeItemAt index: Int) throws(LabError) -> Instant {
    let index = max(index, setupItemCount)
    var progress = progress
    let limit = progress.instants.filter { $0.key >= index }.values.min() ?? .distantFuture
    guard let instant = progress.instants.filter({ $0.key < index && $0.value <= limit }).values.max() else {
      throw makeErrorWithResetHint("Lab \(backend.plan.name) cannot go back: it has no record of when that step began.")
    }
    do { try backend.rewind(to: min(instant, backend.exactNow)) } catch {
      throw makeErrorWithResetHint("Lab \(backend.plan.name) cannot go back: \(error)")
    }
    reloadProgress()
    progress.instants = progress.instants.filter { $0.key < index && $0.value <= instant }
    progress.done = progress.done.filter { progress.instants[$0] != nil }
    saveProgress(progress)
    try throwIfProgressWasNotSaved()
    return instant
  }

  func throwIfProgressWasNotSaved() throws(LabError) {
    if storeError != nil { throw .refused("stopped here, since lab \(backend.plan.name) cannot store its progress.") }
  }

  /// Runs a command while fast-forwarding the clock. Returns a message if the command fails. Throws if the swarm is
  /// unusable.
  private func runWithClockFastForwarded(
    _ command: LabCommand, using runner: LabRunner, reportProgress: (String) -> Void
  )
    throws(LabError)
    -> [String]
  {
    reportProgress("\(command.machine.prompt) \(LabCommand.removingTestDirective(runner.resolvedScript(of: command)))")
    let step = backend.withFastForwardedClock(after: .zero) { runner.runCommand(command) }
    let lines = step.actual
    let status = step.status
    if let failure = backend.failure { throw failure }
    func outputContains(anyOf phrases: String...) -> Bool {
      lines.contains { line in phrases.contains { line.includes($0) } }
    }
    if command.acceptsExit(with: status) || outputContains(anyOf: "already", "AlreadyExists", "File exists") {
      return []
    }
    let message = step.errorMessage
    // Later commands would fail too. Stop before this one, so that the user can continue after repairing the lab.
    if status == nil
      || outputContains(anyOf: "Cannot connect to the Docker daemon", "does not have a leader", "DeadlineExceeded")
    {
      let dead = backend.nodes.filter { !$0.isUp }.map(\.name).joined(separator: " ")
      let cure = dead.isEmpty ? "`swarmlab chaos ls` lists the faults" : "`swarmlab chaos restart \(dead)`"
      throw makeErrorWithResetHint(
        "The command of line \(command.line) cannot be done: \(message)\nRepair the lab (\(cure)) and try again.")
    }
    return ["  line \(command.line): \(message)"]
  }

  private func solveExercise(_ check: ExerciseCheck, using runner: LabRunner, reportProgress: (String) -> Void)
    throws(LabError)
  {
    var finding = runner.evaluateCheck(check, fastForwardingAfter: .zero)
    if finding.isPassed {
      updateStudentResults { $0.recordCheckResult(finding, isAutomatic: true) }
    } else if let solution = lesson?.document.solution(of: check) {
      updateStudentResults { $0.recordSolutionUse(forExercise: check.name) }
      try endChallenge(as: .gaveUp)
      for command in solution.commands {
        _ = try runWithClockFastForwarded(command, using: runner, reportProgress: reportProgress)
      }
      // This lab's history is not the author's, and may take longer to settle.
      for seconds: Int64 in [0, 5, 30] where !finding.failures.isEmpty {
        _ = backend.withFastForwardedClock(after: .zero) { backend.scheduler.wait(atMost: .seconds(seconds)) }
        finding = runner.evaluateCheck(check, fastForwardingAfter: .zero)
      }
      if !finding.failures.isEmpty {
        throw makeErrorWithResetHint("The solution is not enough after what was done in this lab.\n\(finding.text)")
      }
    }
    reportProgress(finding.text)
  }

  private func makeErrorWithResetHint(_ reason: String) -> LabError {
    .refused("\(reason)\n\(resetHint)".printable)
  }
}
