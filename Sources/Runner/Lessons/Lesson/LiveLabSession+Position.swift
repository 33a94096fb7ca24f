import ClusterControl
import LabFiles
import LiveBackend

/// Works out where in the lesson a student is.
extension LiveLabSession {
  /// The index of the lesson item that the student should do next.
  ///
  /// Students may do items out of order. The index is therefore the point that best separates the completed items from
  /// the remaining ones.
  var position: Int {
    var best = (index: 0, lead: 0)
    var lead = 0
    for (index, item) in items.enumerated() {
      switch item {
      case .command, .file: lead += done.contains(index) ? 2 : -1
      case .check: lead += done.contains(index) ? 1 : 0
      case .solution, .wrong: break
      }
      if lead > best.lead { best = (index + 1, lead) }
    }
    return best.index
  }

  /// The index of the next command, file or check.
  private var nextItem: Int {
    let next = items.indices.dropFirst(position).first { index in
      switch items[index] {
      case .command, .file, .check: true
      case .solution, .wrong: false
      }
    }
    return next ?? items.count
  }

  /// The 1-based number of the section that the lab has reached.
  var labSectionNumber: Int {
    let next = nextItem
    return (lesson?.document.sections.lastIndex { $0.firstItem <= next } ?? 0) + 1
  }

  /// The section of the exercise that the student has just checked, or else of the next thing to do.
  var currentSection: LabSection? {
    var current = nextItem
    if let checked = progress.checkedItem { current = done.contains(checked) ? max(current, checked) : checked }
    return lesson?.document.sections.last { $0.firstItem <= current }
  }

  /// The unsolved exercises that the lab is ready for, and the one that the student has just checked. Others could pass
  /// by accident, for example before the lesson has broken what they ask to repair.
  var openExercises: [ExerciseCheck] {
    func changesLab(_ index: Int) -> Bool { items[index].command.map { !$0.onlyReads } ?? false }
    let start = (0..<position).last(where: changesLab) ?? 0
    let end = items.indices.dropFirst(position).first(where: changesLab) ?? items.count
    var open: [ExerciseCheck] = []
    for case (let index, .check(let check)) in items.enumerated() where !done.contains(index) {
      let isNext = open.isEmpty || lesson?.document.hasIndependentExercises == true
      if index == progress.checkedItem || (start..<end).contains(index) && isNext { open.append(check) }
    }
    return open
  }

  /// Returns the first file or lab-changing command before a line that has not been done.
  func skippedItem(beforeLine line: Int) -> RunnableLabItem? {
    let earlier = items.enumerated().dropFirst(setupItemCount).prefix { $0.element.firstLine < line }
    return earlier.first { $0.element.isPrerequisite && !done.contains($0.offset) }?.element
  }

  /// Returns whether a file or lab-changing command after a line has been done.
  func hasMovedOn(afterLine line: Int) -> Bool {
    items.enumerated().contains { $1.firstLine > line && $1.isPrerequisite && done.contains($0) }
  }

  /// Returns the lesson's command that the user has typed, if it is due.
  ///
  /// The next command is due, and so is the block of an answered prediction. A `swarmlab` command does the same on
  /// every machine.
  func matchingNextCommand(typedAs script: String, at location: CommandLocation) -> LabCommand? {
    guard let lesson else { return nil }
    let responses = LessonResponses(to: lesson, in: backend.folder)
    let doneLines = doneLines
    var due = Self.dueCommands(among: items.dropFirst(max(position, setupItemCount)).compactMap(\.command))
    for question in lesson.document.questions
    where responses.answers[question.name] != nil && !responses.testedPredictions.contains(question.name) {
      due += Self.dueCommands(among: (lesson.block(testing: question) ?? []).filter { !doneLines.contains($0.line) })
    }
    let typed = LabCommand.words(of: script)
    let bound = bound
    return due.first {
      ($0.machine == location || $0.isSwarmlabCommand)
        && LabCommand.words(of: bound.substitutingBoundIDs($0.script)) == typed
    }
  }

  /// Returns the first of the remaining commands, and those that a student reaches by leaving out listings and waits.
  private static func dueCommands(among remaining: [LabCommand]) -> [LabCommand] {
    var due: [LabCommand] = []
    for command in remaining {
      if !command.onlyReads, !command.onlyWaits { return due + [command] }
      // A listing in a later block is not due, since students type listings at any time.
      if due.isEmpty || due.last?.expectedLines.upperBound == command.line { due.append(command) }
    }
    return due
  }
}

extension RunnableLabItem {
  /// Whether later parts of the lesson may depend on this item.
  fileprivate var isPrerequisite: Bool {
    switch self {
    case .command(let command): !command.onlyReads && !command.onlyWaits
    case .file: true
    case .check, .solution, .wrong: false
    }
  }
}

extension LabCommand {
  /// Splits a script into words, ignoring quotes, line continuations and a comment.
  fileprivate static func words(of script: String) -> [Substring] {
    script.filter { $0 != "'" && $0 != "\"" }.split { $0.isWhitespace || $0 == "\\" }.prefix { $0 != "#" }
  }

  /// Whether the command is recognisably a listing or a plain request, on which nothing later depends.
  fileprivate var onlyReads: Bool {
    let words = Self.words(of: script)
    if [">", "&&", ";", "xargs"].contains(where: { script.contains($0) }) { return false }
    switch words.first {
    case "docker": return !Set(words.prefix(3)).isDisjoint(with: ["info", "inspect", "logs", "ls", "ps", "services"])
    case "swarmlab": return words.dropFirst().first == "explain"
    case "curl": return !words.contains { $0.hasPrefix("-X") || $0 == "-d" || $0.hasPrefix("--data") }
    default: return ["cat", "ls", "ping"].contains(words.first)
    }
  }

  fileprivate var onlyWaits: Bool {
    ["swarmlab wait ", "swarmlab clock advance ", "sleep "].contains(where: script.hasPrefix)
  }
}
