import ClusterControl
import EngineTypes
import LabFiles
import SimBase

/// A lesson as the dashboard shows it. Each clickable part is identified by its first line number.
extension Lesson {
  /// The commands, grouped by code block.
  private var blocks: [[LabCommand]] {
    var blocks: [[LabCommand]] = []
    for command in document.commands {
      if blocks.last?.last?.expectedLines.upperBound != command.line { blocks.append([]) }
      blocks[blocks.count - 1].append(command)
    }
    return blocks
  }

  private var solutions: [[LabCommand]] { document.checks.compactMap { document.solution(of: $0)?.commands } }

  /// Returns the items to run when the user clicks the block, solution, file or check that begins at a line.
  func items(atLine line: Int) -> [RunnableLabItem] {
    let commands = (blocks + solutions).first { $0.first?.line == line }
    return commands?.map(RunnableLabItem.command) ?? document.items.filter { $0.firstLine == line }
  }

  /// Returns the name of the exercise whose solution begins at a line.
  func exerciseName(ofSolutionAtLine line: Int) -> String? {
    document.checks.first { document.solution(of: $0)?.commands.first?.line == line }?.name
  }

  /// The prose, command blocks, files and exercises, in file order. Notes and wrong solutions are omitted.
  var parts: JSON {
    var parts = blocks.map { (line: $0[0].line, part: ["commands": Lesson.encodeCommands($0)] as JSON) }
    var prose = Set(document.prose)
    for case .file(let file) in document.items {
      prose.subtract(file.line...file.line + file.text.utf8.count { $0 == 0x0A } + 1)
      let machineName = JSON.string(file.machine.name)
      parts.append(
        (
          file.line,
          [
            "line": .int(Int64(file.line)), "file": .string(file.path), "place": machineName,
            "text": .string(file.text),
          ]
        ))
    }
    for check in document.checks {
      let solution = Lesson.encodeCommands(document.solution(of: check)?.commands ?? [])
      parts.append(
        (check.line, ["line": .int(Int64(check.line)), "exercise": .string(check.name), "solution": solution]))
    }
    for first in prose where !prose.contains(first - 1) {
      parts.append(
        (
          first,
          ["prose": .stringArray((first...).prefix(while: prose.contains).map { document.source.lines[$0 - 1].text })]
        ))
    }
    return .array(parts.sorted { $0.line < $1.line }.map(\.part))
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

extension RunnableLabItem {
  var firstLine: Int {
    switch self {
    case .command(let command): command.line
    case .file(let file): file.line
    case .check(let check): check.line
    case .solution(let script), .wrong(let script): script.line
    }
  }
}
