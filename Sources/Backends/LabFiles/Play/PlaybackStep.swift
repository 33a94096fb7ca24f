import OSSupport
import SimBase

/// One step of `lab play`: showing prose, running a command, writing a file, or starting or checking an exercise.
struct PlaybackStep {
  enum Kind {
    /// A question, its answer, or the prose up to the next item, question or section.
    case passage([String])
    /// A command of the lab file that is not part of a check or a solution.
    case command(LabCommand)
    /// Writes a file. The preceding prose step has already shown the file's contents.
    case file(FileCodeBlock)
    /// Starts an exercise. It is followed by the commands of the exercise's solution, and then by a `verdict` step.
    case exercise(ExerciseCheck)
    /// A command of a solution.
    case solution(LabCommand)
    /// Evaluates an exercise's check after its solution has run.
    case verdict(ExerciseCheck)
  }

  var kind: Kind
  /// The step's line in the lab file. All steps of an exercise have the line of its check.
  var line: Int

  /// Whether the presentation pauses at this step until the presenter presses a key. Stepping back returns only to
  /// steps that pause.
  var isStop: Bool {
    switch kind {
    case .command, .exercise, .solution: true
    case .passage, .file, .verdict: false
    }
  }
}

extension LabDocument {
  /// The lab's steps in playing order, with each solution placed at its check. The set-up is not among them.
  var playbackSteps: [PlaybackStep] {
    var cues: [PlaybackStep] = []
    var unread = (prose + predictionParagraphLines).sorted()[...]
    func appendProseSteps(beforeLine end: Int) {
      while let first = unread.first, first < end {
        let stop = min(end, sections.first { $0.line > first }?.line ?? end)
        let lines = unread.prefix { $0 < stop }.map { source.lines[$0 - 1].printable }
        unread.removeFirst(lines.count)
        cues.append(PlaybackStep(kind: .passage(lines), line: first))
      }
    }
    var passages = questionPassages[...]
    func appendTextSteps(beforeLine end: Int) {
      while let passage = passages.first, passage.line < end {
        appendProseSteps(beforeLine: passage.line)
        cues.append(passages.removeFirst())
      }
      appendProseSteps(beforeLine: end)
    }
    func appendSteps(_ kinds: [PlaybackStep.Kind], line: Int) {
      appendTextSteps(beforeLine: line)
      cues += kinds.map { PlaybackStep(kind: $0, line: line) }
    }
    for item in items.dropFirst(setupItemCount) {
      switch item {
      case .command(let command): appendSteps([.command(command)], line: command.line)
      case .check(let check):
        let solutionCues = (solution(of: check)?.commands ?? []).map(PlaybackStep.Kind.solution)
        appendSteps([.exercise(check)] + solutionCues + [.verdict(check)], line: check.line)
      case .file(let file):
        let closingFence = file.line + file.text.utf8.count { $0 == UInt8(ascii: "\n") } + 1
        appendTextSteps(beforeLine: closingFence + 1)
        appendSteps([.file(file)], line: file.line)
      case .solution, .wrong: break
      }
    }
    appendTextSteps(beforeLine: .max)
    return cues
  }

  /// Returns the heading and all presenter notes of the section that contains a line.
  func presenterNotes(ofSectionAtLine line: Int) -> [String] {
    let count = sections.count { $0.line <= line }
    let lines = (count > 0 ? sections[count - 1].line : 0)..<(count < sections.count ? sections[count].line : .max)
    let heading = count > 0 ? "\(count)/\(sections.count) \(sections[count - 1].title)" : title
    return (["== \(heading)"] + notes.filter { lines.contains($0.line) }.flatMap(\.lines)).map(\.printable)
  }
}
