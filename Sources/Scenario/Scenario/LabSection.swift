import OSSupport
import SimBase

/// A place in a lab that people can name, a STEP: a `##` section, an exercise, or the end.
public struct LabSection: Sendable, Equatable {
  /// Its heading without the marks, the exercise's name, or `end`.
  public var title: String
  /// The line of the file on which it begins, from 1; for the end, the one after the last.
  public var line: Int
  /// The index of its first item: all items before it lead here. The number of items where none follows.
  public var firstItem: Int
}

/// A name that means no step of a lab, or several.
public struct UnknownStep: Error, Sendable, Equatable {
  /// What is wrong, and the steps that there are, a line each.
  public var message: String
}

extension LabDocument {
  /// The step that somebody means, in any letter case: a section by its number from 1, an exercise by its name, `end`,
  /// or a section by its heading or a part that no other heading has. The first of these that fits counts.
  public func section(_ step: String) throws(UnknownStep) -> LabSection {
    let wanted = step.trimmed().lowercased()
    if let number = Int(wanted), number >= 1, number <= sections.count { return sections[number - 1] }
    for case (let index, .check(let check)) in items.enumerated() where check.name.lowercased() == wanted {
      return LabSection(title: check.name, line: check.line, firstItem: index)
    }
    if wanted == "end" { return LabSection(title: "end", line: source.lines.count + 1, firstItem: items.count) }
    var found = sections.filter { $0.title.lowercased() == wanted }
    // A number beyond the last section is a slip, and must not lead to a heading that happens to have the digit.
    if found.isEmpty, !wanted.isEmpty, Int(wanted) == nil {
      found = sections.filter { $0.title.lowercased().includes(wanted) }
    }
    if found.count == 1 { return found[0] }
    let trouble = found.isEmpty ? "there is no step '\(step)'" : "'\(step)' fits \(found.count) steps"
    let steps =
      sections.enumerated().map { "\($0.offset + 1)  \($0.element.title)" } + checks.map { "\($0.name)  (exercise)" }
    let lines = ["\(trouble). Name one of these:"] + (steps + ["end"]).map { "  " + $0 }
    throw UnknownStep(message: lines.joined(separator: "\n").printable)
  }
}
