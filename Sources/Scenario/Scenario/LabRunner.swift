import Control
import OSSupport
import Shell
import SimBase

/// Keeps how far a lab file has come on a lab that outlives the runner.
package protocol ProgressStore: AnyObject {
  /// What the file's IDs and tokens are called in this lab, as far as a text needs them.
  func unifier(for text: String) -> Unifier
  /// An item has been carried out. A file has no step.
  func note(_ item: LabItem, _ step: LabStep?)
}

/// Runs a lab file on a backend, one command after another, and judges what each prints.
///
/// Every prompt is a shell that goes on from command to command. A command that has not ended after its time limit is hung
/// up on, as by ^C, and counts as `[no answer]`. Background jobs go on while time passes; what they print stands before the
/// next output of their prompt.
package final class LabRunner {
  package struct Options: Sendable {
    /// How long a command may take before it is hung up on.
    package var commandTimeout: Duration = .seconds(90)

    package init() {}
  }

  package let document: LabDocument
  package let prompts: Prompts
  package let options: Options
  /// What checks have asked that the backend cannot do.
  private(set) var skippedChecks: [String] = []
  private let file: String
  private weak var progress: (any ProgressStore)?
  private var unifier: Unifier = Unifier()
  private var next: Int = 0
  private var steps: [LabStep] = []
  /// As it was at `close`. Nil before that, and for ever where the prompts are somebody else's.
  private var finalSummary: RunSummary?
  private var ownsPrompts: Bool = false

  /// A run with prompts of its own, on a backend that has its nodes already.
  package convenience init(
    _ document: LabDocument, file: String, on backend: any ClusterBackend, options: Options = Options()
  ) {
    self.init(document, file: file, at: Prompts(on: backend), progress: nil, options: options)
    ownsPrompts = true
  }

  package init(
    _ document: LabDocument, file: String, at prompts: Prompts, progress: (any ProgressStore)?,
    options: Options = Options()
  ) {
    (self.document, self.file, self.prompts, self.progress, self.options) = (document, file, prompts, progress, options)
  }

  deinit { close() }

  package var backend: any ClusterBackend { prompts.backend }

  /// Ends the background jobs, and lets the backend clean up.
  package func close() {
    guard ownsPrompts, finalSummary == nil else { return }
    finalSummary = backend.summary
    prompts.close()
    backend.close()
  }

  /// Runs the whole lab and closes it; `each` sees every step when it is done.
  package func run(each: (LabStep) -> Void = { _ in }) -> LabReport {
    while let step = step() { each(step) }
    close()
    return report
  }

  /// What has been done so far.
  package var report: LabReport {
    LabReport(title: document.title, file: file, steps: steps, summary: finalSummary ?? backend.summary)
  }

  /// Runs the next command, and writes the files before it; nil at the end.
  package func step() -> LabStep? {
    let count = steps.count
    while steps.count == count, next < document.items.count, backend.failure == nil { advance(toItem: next + 1) }
    return steps.count > count ? steps.last : nil
  }

  /// Does what comes before the item of this index.
  func advance(toItem index: Int) {
    while next < min(index, document.items.count), backend.failure == nil {
      switch document.items[next] {
      case .file(let file): write(file)
      case .command(let command): steps.append(run(command))
      case .check, .solution, .wrong: break
      }
      next += 1
    }
  }

  // MARK: Commands and files

  /// A command with what earlier output has bound.
  package func script(of command: LabCommand) -> String { bindings(for: command.script).substituted(command.script) }

  /// Runs a command at its prompt and judges it, wherever the lab stands.
  package func run(_ command: LabCommand) -> LabStep { run(command, limit: options.commandTimeout) }

  /// The same with another time limit, or as somebody has typed it.
  package func run(_ command: LabCommand, as typed: String? = nil, limit: Duration?) -> LabStep {
    var bound = bindings(for: command.script)
    let step = run(command, as: typed, at: prompts.session(at: command.place), limit: limit, binding: &bound)
    unifier = bound
    progress?.note(.command(command), step)
    return step
  }

  private func run(
    _ command: LabCommand, as typed: String? = nil, at session: PromptSession, limit: Duration?,
    binding unifier: inout Unifier
  ) -> LabStep {
    let earlier = backend.summary.skips
    if !command.isOwnVerb { prompts.scheduler.wait(atMost: Prompts.startTime) }
    let (output, status) = session.run(typed ?? unifier.substituted(command.script), limit: limit)
    var step = unifier.judge(command, of: file, printing: output, status: status)
    if let skip = backend.summary.skips.dropFirst(earlier.count).first {
      step.verdict = .skipped(skip.reason)
    } else if step.verdict == .failed, let cause = earlier.first(where: \.changesCluster) {
      step.verdict = .skipped("it differs after a skipped command (\(cause.reason))")
    }
    return step
  }

  /// Writes a file at its place, wherever the lab stands. Returns the error, if there is one.
  @discardableResult
  package func write(_ file: LabFile) -> String? {
    let session = prompts.session(at: file.place)
    let (path, text) = (
      FileTree.absolute(file.path, from: session.directory), bindings(for: file.text).substituted(file.text)
    )
    if let error = session.files.write(Array(text.utf8), to: path) { return "\(file.path): \(error)" }
    progress?.note(.file(file), nil)
    return nil
  }

  private func bindings(for text: String) -> Unifier { progress?.unifier(for: text) ?? unifier }

  // MARK: Checks

  /// Asks a check's questions, and tells which goals are not reached. One that has to wait makes a paced clock jump.
  package func judge(_ check: LabCheck, hurryingAfter delay: Duration = .seconds(1)) -> LabFinding {
    // What a question binds or sets is forgotten: a check that is asked twice must mean the same twice, and a student
    // may be busy at the prompt itself.
    var unifier = bindings(for: check.goals.map(\.command.script).joined(separator: "\n"))
    var copies: [LabPlace: PromptSession] = [:]
    var finding = LabFinding(name: check.name, line: check.line, goals: check.goals.count, failures: [])
    for goal in check.goals where backend.failure == nil || finding.isPassed {
      let place = goal.command.place
      let session = copies[place] ?? prompts.session(at: place).copyForCheck()
      copies[place] = session
      let step = backend.hurrying(after: delay) {
        run(goal.command, at: session, limit: options.commandTimeout, binding: &unifier)
      }
      if step.verdict == .failed { finding.failures.append(LabFinding.Failure(sentence: goal.sentence, step: step)) }
      if case .skipped(let reason) = step.verdict { finding.skipReason = finding.skipReason ?? reason }
    }
    for place in copies.keys.sorted() { copies[place]?.close() }
    if let reason = finding.skipReason {
      skippedChecks.append("\(file):\(check.line): check \(check.name) skipped: \(reason)")
    }
    return finding
  }

  /// Does what a solution says; what it prints does not count.
  func perform(_ script: LabScript) { for command in script.commands where backend.failure == nil { _ = run(command) } }
}
