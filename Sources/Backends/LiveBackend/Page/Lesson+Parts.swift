import Control
import EngineTypes
import Scenario
import SimBase

/// A lesson as the page shows it. What can be clicked is known by the line on which it begins.
extension Lesson {
  /// The commands, fence by fence.
  private var blocks: [[LabCommand]] {
    var blocks: [[LabCommand]] = []
    for command in document.commands {
      if blocks.last?.last?.expectedLines.upperBound != command.line { blocks.append([]) }
      blocks[blocks.count - 1].append(command)
    }
    return blocks
  }

  private var solutions: [[LabCommand]] { document.checks.compactMap { document.solution(of: $0)?.commands } }

  /// What a click on a block, a solution, a file or a check does.
  func items(at line: Int) -> [LabItem] {
    let commands = (blocks + solutions).first { $0.first?.line == line }
    return commands?.map(LabItem.command) ?? document.items.filter { $0.firstLine == line }
  }

  /// The exercise whose solution begins on a line.
  func exercise(solvedAt line: Int) -> String? {
    document.checks.first { document.solution(of: $0)?.commands.first?.line == line }?.name
  }

  /// Prose, blocks, files and exercises in the order of the file. Notes and wrong answers stay behind.
  var parts: JSON {
    var parts = blocks.map { (line: $0[0].line, part: ["commands": Lesson.shown($0)] as JSON) }
    var prose = Set(document.prose)
    for case .file(let file) in document.items {
      prose.subtract(file.line...file.line + file.text.utf8.count { $0 == 0x0A } + 1)
      let place = JSON.string(file.place.name)
      parts.append(
        (
          file.line,
          ["line": .int(Int64(file.line)), "file": .string(file.path), "place": place, "text": .string(file.text)]
        ))
    }
    for check in document.checks {
      let solution = Lesson.shown(document.solution(of: check)?.commands ?? [])
      parts.append(
        (check.line, ["line": .int(Int64(check.line)), "exercise": .string(check.name), "solution": solution]))
    }
    for first in prose where !prose.contains(first - 1) {
      parts.append(
        (
          first,
          ["prose": .strings((first...).prefix(while: prose.contains).map { document.source.lines[$0 - 1].text })]
        ))
    }
    return .array(parts.sorted { $0.line < $1.line }.map(\.part))
  }

  private static func shown(_ commands: [LabCommand]) -> JSON {
    .array(
      commands.map {
        [
          "line": .int(Int64($0.line)), "place": .string($0.place.name),
          "expected": .strings($0.expected),
        ]
      })
  }
}

extension LabItem {
  var firstLine: Int {
    switch self {
    case .command(let command): command.line
    case .file(let file): file.line
    case .check(let check): check.line
    case .solution(let script), .wrong(let script): script.line
    }
  }
}
