import LabFiles
import LabStore
import LiveBackend
import OSSupport
import SimBase

/// Runs a lesson's hidden set-up. Each command is recorded as progress under a lock, so it runs once even if several
/// processes begin the lesson.
extension LiveLabSession {
  /// The number of items up to the last set-up command. Files among them are written as part of the set-up.
  var setupItemCount: Int { items.lastIndex { $0.command?.isSetup == true }.map { $0 + 1 } ?? 0 }

  var needsSetup: Bool { !done.isSuperset(of: 0..<setupItemCount) && mismatch == nil }

  /// Whether any process is running the set-up, or moving the lab to a step.
  var isBeingPrepared: Bool { FileLock.isHeld(atPath: backend.folder.lessonLockPath) }

  /// Runs what remains of a lesson's set-up in a running lab. With a 1-based `section`, moves the lab there as well.
  /// A failure is also stored, for the dashboard to show.
  package static func prepareLab(_ folder: LabFolder, for lesson: Lesson, section: Int? = nil) throws(LabError) {
    guard lesson.hasSetup || section != nil else { return }
    let session = try LiveLabSession(folder, lesson: lesson)
    defer { session.prompts.close() }
    guard let section else {
      if let mismatch = session.mismatch { session.warn("the lesson's set-up has not run. \(mismatch)".printable) }
      return try session.runSetup()
    }
    let step = try lesson.section(numbered: section)
    session.resetHint = "Rebuilding the lab discards its changes, and starts from the lesson's first command."
    try session.throwIfLabDoesNotMatchLesson()
    try session.runSetup()
    do { try session.goToSection(step) { _ in } } catch {
      session.updateProgress { $0.problem = error.description }
      throw error
    }
  }

  /// Runs what remains of the set-up, without showing it. Does nothing in a lab that does not match the lesson.
  package func runSetup() throws(LabError) {
    guard let runner, needsSetup else { return }
    let lock = try FileLock(waitingFor: backend.folder.lessonLockPath)
    defer { withExtendedLifetime(lock) {} }
    reloadProgress()
    if needsSetup { try updateChallenge { $0.began = nil } }
    var failures: [String] = []
    for (index, item) in items.prefix(setupItemCount).enumerated() where !done.contains(index) {
      if let message = runSetupItem(item, using: runner) { failures.append("  line \(item.firstLine): \(message)") }
      if let failure = backend.failure { throw failure }
      saveProgress(completing: item)
      try throwIfProgressWasNotSaved()
    }
    try updateChallenge { $0.began = progress.instants[setupItemCount - 1] }
    if failures.isEmpty { return }
    let heading =
      "The lesson's set-up failed, so the lab may differ from the text. `swarmlab lab test` checks the file."
    let problem = ([heading] + failures).joined(separator: "\n").printable
    updateProgress { $0.problem = problem }
    throw .refused(problem)
  }

  /// Returns an error message if the item fails.
  private func runSetupItem(_ item: RunnableLabItem, using runner: LabRunner) -> String? {
    if case .file(let file) = item { return runner.writeFileReturningError(file) }
    guard let command = item.command else { return nil }
    let result = backend.withFastForwardedClock(after: .zero) { runner.runCommand(command) }
    return command.acceptsExit(with: result.status) ? nil : result.errorMessage
  }
}

extension LabFolder {
  /// Whether the set-up of the lab's challenge was ended half-way. Its last command may have run in part.
  package var hasInterruptedSetup: Bool {
    guard let record = ChallengeRecord(lessonPath: lessonPath), record.isOpen, record.began == nil else { return false }
    return !FileLock.isHeld(atPath: lessonLockPath)
  }
}

extension LabCommandResult {
  /// The last line that a failed command printed before its exit status.
  var errorMessage: String { actual.dropLast().last { !$0.isEmpty } ?? actual.last ?? "" }
}
