import ClusterControl
import EngineTypes
import LabFiles
import SimBase

/// A lesson as the dashboard shows it. Each clickable part is identified by its first line number.
extension Lesson {
  /// The visible commands, grouped by code block.
  private var blocks: [[LabCommand]] {
    var blocks: [[LabCommand]] = []
    for command in document.commands where !command.isSetup {
      if blocks.last?.last?.expectedLines.upperBound != command.line { blocks.append([]) }
      blocks[blocks.count - 1].append(command)
    }
    return blocks
  }

  private var solutions: [[LabCommand]] { document.checks.compactMap { document.solution(of: $0)?.commands } }

  /// Returns the items to run when the user clicks the block, solution, file or check that begins at a line.
  func items(atLine line: Int) -> [RunnableLabItem] {
    let commands = (blocks + solutions).first { $0.first?.line == line }
    return commands?.map(RunnableLabItem.command)
      ?? document.items.filter { $0.firstLine == line && $0.command?.isSetup != true }
  }

  /// Returns the name of the exercise whose solution begins at a line.
  func exerciseName(ofSolutionAtLine line: Int) -> String? {
    document.checks.first { document.solution(of: $0)?.commands.first?.line == line }?.name
  }

  /// Returns the block whose run reveals the answer to a prediction; nil for a quiz, or if no block follows.
  func block(testing question: LabQuestion) -> [LabCommand]? {
    question.kind == .prediction ? blocks.first { $0[0].line > question.line } : nil
  }

  func hints(ofExercise name: String) -> [String] { document.hints.filter { $0.exercise == name }.map(\.text) }

  /// Returns the `url` of a picture that the lesson shows, or an `error`.
  func loadPicture(target: String) -> JSON {
    guard document.pictureTargets.contains(target) else { return ["error": "the lesson has no such picture"] }
    guard let sourceFolder else { return ["error": "open the lesson with `swarmlab dashboard FILE` to see it"] }
    do { return ["url": .string(try LabPicture(target: target, inFolder: sourceFolder).dataURL)] } catch {
      return ["error": .string(error.description)]
    }
  }

  /// The prose, command blocks, files, questions and exercises, in file order. Notes, wrong solutions and the set-up are
  /// omitted.
  var parts: JSON {
    var parts: [JSON] = blocks.map { ["line": .int(Int64($0[0].line)), "commands": Lesson.encodeCommands($0)] }
    var proseLines = Set(document.prose)
    for case .file(let file) in document.items {
      proseLines.subtract(file.line...file.line + file.text.utf8.count { $0 == 0x0A } + 1)
      parts.append([
        "line": .int(Int64(file.line)), "file": .string(file.path), "place": .string(file.machine.name),
        "text": .string(file.text),
      ])
    }
    parts += document.checks.map(encodeExercise) + document.questions.map(encodeQuestion) + encodeProse(proseLines)
    return .array(parts.sorted { ($0["line"].int ?? 0) < ($1["line"].int ?? 0) })
  }

  /// Returns a part for each run of consecutive lines within one section.
  private func encodeProse(_ lines: Set<Int>) -> [JSON] {
    let starts = lines.filter { !lines.contains($0 - 1) }.union(document.sections.map(\.line))
    return starts.map { first in
      let run = (first...).prefix { $0 == first || lines.contains($0) && !starts.contains($0) }
      return ["line": .int(Int64(first)), "prose": .stringArray(run.map { document.source.lines[$0 - 1].text })]
    }
  }

  private func encodeExercise(_ check: ExerciseCheck) -> JSON {
    [
      "line": .int(Int64(check.line)), "exercise": .string(check.name),
      "solution": Lesson.encodeCommands(document.solution(of: check)?.commands ?? []),
      "goalCount": .int(Int64(check.goals.count)), "hintCount": .int(Int64(hints(ofExercise: check.name).count)),
    ]
  }

  private func encodeQuestion(_ question: LabQuestion) -> JSON {
    [
      "line": .int(Int64(question.line)), "question": .string(question.name),
      "kind": question.kind == .quiz ? "quiz" : "prediction", "text": .string(question.text),
      "options": .stringArray(question.options.map(\.text)), "allowsSeveral": .bool(question.allowsSeveralChoices),
      "block": block(testing: question).map { .int(Int64($0[0].line)) } ?? .null,
    ]
  }

  private static func encodeCommands(_ commands: [LabCommand]) -> JSON {
    .array(
      commands.map {
        [
          "line": .int(Int64($0.line)), "place": .string($0.machine.name),
          "expected": .stringArray($0.expected),
        ]
      })
  }
}

extension LabQuestion {
  var allowsSeveralChoices: Bool { options.count(where: \.isCorrect) > 1 }
}

extension RunnableLabItem {
  var command: LabCommand? { if case .command(let command) = self { command } else { nil } }

  var firstLine: Int {
    switch self {
    case .command(let command): command.line
    case .file(let file): file.line
    case .check(let check): check.line
    case .solution(let script), .wrong(let script): script.line
    }
  }
}
