import ClusterControl
import OSSupport
import SimBase

extension ImportedLesson {
  package typealias BackendFactory = (LabDocument, _ seed: UInt64) throws -> any ClusterBackend

  /// A command that is left out may have had effects in its trial, so trials repeat until nothing changes.
  private static let maximumTrialCount = 6

  /// Runs the lesson on simulated clusters, and returns its lab file with the output of each command. Returns nil if
  /// no command is left to run.
  ///
  /// A tutorial gets the machines that are only guessed if it works better with them than on one node.
  package mutating func recordLabFile(named file: String, makeBackend: BackendFactory) throws -> String? {
    guard var single = readForOneNode?() else { return try record(named: file, makeBackend: makeBackend) }
    let singleText = try single.record(named: file, makeBackend: makeBackend)
    if singleText == nil || single.faultyStepCount > 0 {
      let text = try record(named: file, makeBackend: makeBackend)
      if singleText == nil || faultyStepCount < single.faultyStepCount { return text }
    }
    self = single
    return singleText
  }

  /// How many steps fail, are left out, or do not end by themselves.
  private var faultyStepCount: Int { unfinishedStepCount + commands.count { $0.isLeftOut || $0.isMadeToEnd } }

  private mutating func record(named file: String, makeBackend: BackendFactory) throws -> String? {
    func makeRunner(_ document: LabDocument) throws -> LabRunner {
      LabRunner(document, file: file, on: try makeBackend(document, Self.seed))
    }
    try runTrials(makeRunner: makeRunner)
    let draft = try LabDocument(labFileText)
    if draft.commands.isEmpty { return nil }
    if tutorial != nil, draft.commands.allSatisfy(\.isSetup) { return nil }
    let report = try makeRunner(draft).runToEnd()
    try report.requireSuccessfulSetup()
    var text = draft.sourceReplacingExpectedOutput(with: markingUnshownErrors(in: report.steps))
    if !draft.checks.isEmpty { text = try testExercises(of: LabDocument(text), file: file, makeBackend: makeBackend) }
    if notices.isEmpty { return text.text }
    let note = CodeFence.enclose(["Not carried over as it was:"] + notices.map { "- " + $0 }, info: "note")
    return text.text + "\n" + note + "\n"
  }

  /// Replaces each error that an ordinary tutorial does not show by a line that no run prints, so that the lesson fails.
  private mutating func markingUnshownErrors(in steps: [LabCommandResult]) -> [LabCommandResult] {
    if tutorial == nil { return steps }
    var marked = steps
    for (index, step) in steps.enumerated() where !step.isSetup {
      let isUnshownError = step.hasFailed && !showsError(in: step.actual, of: step.script)
      guard isUnshownError || scriptsWithFailingTasks.contains(step.script) else { continue }
      marked[index].actual = ["TODO: this command fails in a lab. Correct it, or run `lab bless` if that is intended."]
      unfinishedStepCount += 1
    }
    return marked
  }

  /// Returns whether the tutorial shows the error in a command's output.
  func showsError(in output: [String], of script: String) -> Bool {
    guard let source = tutorial?.words else { return false }
    // The rest of the output is progress or help, which the tutorial may show for a command that works.
    let filler = /^\s*$|^\[exit \d+\]$|^(?:Usage:|Run '|See ')/
    let lines = output.filter { !$0.contains(filler) }
    let errors = lines.filter { $0.lowercased().includes("error") } + lines.suffix(1)
    // The names and IDs in a message differ from the author's, so its last clause of several words counts.
    let reasons = errors.compactMap { $0.split(separator: ": ").last { $0.contains(" ") }?.prefix(30) }
    return reasons.contains { $0.count >= 12 && source.includes(String($0)) && !script.includes(String($0)) }
  }

  private mutating func runTrials(makeRunner: (LabDocument) throws -> LabRunner) throws {
    var failures: [(command: ImportedCommand, error: String)] = []
    for _ in 1...Self.maximumTrialCount {
      var trial = ImportTrial(self, on: try makeRunner(LabDocument(frontMatter)))
      trial.run()
      let isSettled = trial.lesson.blocks == blocks
      self = trial.lesson
      failures = trial.failures
      scriptsWithFailingTasks = trial.scriptsWithFailingTasks
      showExercisesWithoutChecks()
      if isSettled { break }
    }
    for (command, error) in failures { addNotice("\(command.summary) fails in a lab: \(error)", at: command.origin) }
  }

  /// Turns the solutions and hints of checks that were left out into ordinary commands and text.
  private mutating func showExercisesWithoutChecks() {
    let roles = commands.filter { !$0.isLeftOut }.map(\.role)
    blocks = blocks.map { block in
      switch block {
      case .hint(let text, let exercise) where !roles.contains(.check(exercise: exercise)): return .markdown(text)
      case .command(var command):
        if case .solution(let exercise) = command.role, !roles.contains(.check(exercise: exercise)) {
          command.role = .visible
        }
        return .command(command)
      case .hint, .markdown: return block
      }
    }
  }

  /// Runs `lab test`, which unlike `lab run` solves the exercises. Output that depends on that becomes a wildcard.
  private mutating func testExercises(of document: LabDocument, file: String, makeBackend: BackendFactory) throws
    -> LabFileText
  {
    let result = try LabTestResult.testLab(document, file: file, seeds: [Self.seed]) { try makeBackend(document, $0) }
    if !result.problems.isEmpty { addNotice("some checks need work, which `lab test` describes", at: file) }
    var differing = result.transcript.failures
    for index in differing.indices { differing[index].actual = ["..."] }
    return document.sourceReplacingExpectedOutput(with: differing)
  }
}

extension LabCommandResult {
  /// The first error of Docker, curl or the shell. A pipeline or a loop can print one, and still end with status 0.
  var printedError: String? {
    actual.first {
      $0.includes(": ") && $0.contains(/^(?:Error response from daemon|Error|docker|sh): |^curl: \(\d+\)/)
    }
  }

  fileprivate var hasFailed: Bool { status != 0 || printedError != nil }
}
