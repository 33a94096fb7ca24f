import OSSupport
import SimBase

/// A position in a lab that a STEP argument can name: a `##` section, an exercise, or the end.
public struct LabSection: Sendable, Equatable {
  /// The section's heading without `##`, the exercise's name, or `end`.
  public var title: String
  /// The 1-based line on which the section begins. For `end`, the line after the last.
  public var line: Int
  /// The index of the section's first item among the lab's items. If no item follows the section's start, this is the
  /// total number of items.
  public var firstItem: Int
}

/// The error thrown when a command's STEP argument matches no section of the lab file, or matches more than one.
public struct UnknownStepError: Error, Sendable, Equatable {
  /// The error message, followed by a list of the valid steps.
  public var message: String
}

extension LabDocument {
  /// Resolves a STEP argument, ignoring case. It tries in order: a 1-based section number, an exercise's name, `end`,
  /// a whole heading, and a substring that only one heading contains.
  public func findSection(matching step: String) throws(UnknownStepError) -> LabSection {
    let wanted = step.trimmed().lowercased()
    if let number = Int(wanted), number >= 1, number <= sections.count { return sections[number - 1] }
    for case (let index, .check(let check)) in items.enumerated() where check.name.lowercased() == wanted {
      return LabSection(title: check.name, line: check.line, firstItem: index)
    }
    if wanted == "end" { return LabSection(title: "end", line: source.lines.count + 1, firstItem: items.count) }
    var found = sections.filter { $0.title.lowercased() == wanted }
    // A number that is out of range is a typo, and must not match a heading that happens to contain it.
    if found.isEmpty, !wanted.isEmpty, Int(wanted) == nil {
      found = sections.filter { $0.title.lowercased().includes(wanted) }
    }
    if found.count == 1 { return found[0] }
    let failure = found.isEmpty ? "there is no step '\(step)'" : "'\(step)' fits \(found.count) steps"
    let steps =
      sections.enumerated().map { "\($0.offset + 1)  \($0.element.title)" } + checks.map { "\($0.name)  (exercise)" }
    let lines = ["\(failure). Name one of these:"] + (steps + ["end"]).map { "  " + $0 }
    throw UnknownStepError(message: lines.joined(separator: "\n").printable)
  }
}
