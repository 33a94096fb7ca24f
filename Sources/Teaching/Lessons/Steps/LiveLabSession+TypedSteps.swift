import ClusterControl
import EngineTypes
import LabFiles
import LiveBackend

/// Recognises the lesson's steps in what a student types: by the parsed command, or else by its effect.
extension LiveLabSession {
  /// How many lab-changing commands a student may be ahead, in case earlier ones were not recognised.
  private static let lookahead: Int = 2

  /// Returns the lesson's command that the user has typed, if it is due. A `swarmlab` command does the same on every
  /// machine.
  func matchingNextCommand(typedAs script: String, at location: CommandLocation) -> LabCommand? {
    guard let lesson else { return nil }
    let words = LabCommand.words(of: script)
    let typed = ParsedStep(script)
    let bound = bound
    func isTyped(_ command: LabCommand) -> Bool {
      guard command.machine == location || command.isSwarmlabCommand else { return false }
      let expected = bound.substitutingBoundIDs(command.script)
      if LabCommand.words(of: expected) == words { return true }
      return typed.flatMap { ParsedStep(expected)?.matches($0) } ?? false
    }
    if let command = dueCommands.first(where: isTyped) { return command }
    // What solves an exercise is not a later step that happens to be the same.
    let solutions = lesson.document.checks.flatMap { lesson.document.solution(of: $0)?.commands ?? [] }
    return nearbyCommands.first(where: isTyped).flatMap { solutions.contains(where: isTyped) ? nil : $0 }
  }

  /// Runs a script that is not spelled as a command of the lesson, and completes the steps whose effect it has.
  func completeStepsByEffect<Result>(of script: String, run: () -> Result) -> Result {
    var missing: [LabCommand] = []
    if !LabCommand.onlyReads(script), !LabCommand.words(of: script).isEmpty, mismatch == nil {
      for command in dueCommands.filter(\.changesLab) + nearbyCommands where !missing.contains(command) {
        // An engine that gives no answer would delay the student once for each command.
        guard let isMissing = isEffectMissing(of: command) else { break }
        if isMissing { missing.append(command) }
      }
    }
    let result = run()
    var seenScripts: Set<String> = []
    for command in missing where seenScripts.insert(command.script).inserted && isEffectMissing(of: command) == false {
      saveProgress(completing: .command(command))
    }
    return result
  }

  /// Returns whether the lab lacks a known effect of a command; nil if its engine does not answer.
  private func isEffectMissing(of command: LabCommand) -> Bool? {
    // The laptop's `docker` talks to the first node, if the lab began with one.
    let firstNode: CommandLocation? = backend.firstNodeNames.first.map(CommandLocation.node)
    let engine: CommandLocation = command.machine == .laptop ? firstNode ?? .laptop : command.machine
    for effect in ParsedStep(command.script).map(StepEffect.effects) ?? [] {
      let response = backend.fetchJSON(path: effect.path, at: engine)
      let error = response["message"].string?.lowercased()
      if response.isNull || error.map({ !$0.contains("not found") && !$0.contains("no such") }) == true { return nil }
      if !effect.isShown(response) { return true }
    }
    return false
  }

  private var remainingCommands: [LabCommand] {
    items.dropFirst(max(position, setupItemCount)).compactMap(\.command)
  }

  /// The next command, and the block of an answered prediction.
  private var dueCommands: [LabCommand] {
    guard let lesson else { return [] }
    let responses = LessonResponses(to: lesson, in: backend.folder)
    let doneLines = doneLines
    var due = Self.firstReachable(among: remainingCommands.filter { !doneLines.contains($0.line) })
    for question in lesson.document.questions where responses.answers[question.name]?.isTested == false {
      due += Self.firstReachable(among: (lesson.block(testing: question) ?? []).filter { !doneLines.contains($0.line) })
    }
    return due
  }

  /// The lab-changing commands after the next one, and the last one that the student has passed over.
  private var nearbyCommands: [LabCommand] {
    let doneLines = doneLines
    func isOpen(_ command: LabCommand) -> Bool {
      command.changesLab && !command.isSetup && !doneLines.contains(command.line)
    }
    let passedOver = items.prefix(position).compactMap(\.command).filter(isOpen).suffix(1)
    return Array(remainingCommands.filter(isOpen).dropFirst().prefix(Self.lookahead)) + passedOver
  }

  /// Returns the first of the remaining commands, and those that a student reaches by leaving out listings and waits.
  private static func firstReachable(among remaining: [LabCommand]) -> [LabCommand] {
    var due: [LabCommand] = []
    for command in remaining {
      if command.changesLab { return due + [command] }
      // A listing in a later block is not due, since students type listings at any time.
      if due.isEmpty || due.last?.expectedLines.upperBound == command.line { due.append(command) }
    }
    return due
  }
}
