import Shell
import SimBase

/// A regular expression as filters use it: found anywhere in a text. What is no expression matches as it is written.
///
/// Source: moby/moby `daemon/internal/filters/parse.go` (`Match`), which hands values to Go's `regexp`.
struct Pattern: Sendable {
  private let regex: PosixRegex

  init(_ text: String) { regex = (try? PosixRegex(text, isExtended: true)) ?? PosixRegex(literal: text) }

  func isFound(in text: String) -> Bool { regex.matches(Array(text.utf8)) }
}

extension FilterArguments {
  /// Whether a name is not used, or one of its values is the text or an expression found in it.
  func matches(_ name: String, _ text: String) -> Bool {
    let values = self[name]
    return values.isEmpty || values.contains { $0 == text || Pattern($0).isFound(in: text) }
  }

  /// Whether a name is not used, or one of its values is the text.
  func isAmong(_ name: String, _ text: String) -> Bool {
    let values = self[name]
    return values.isEmpty || values.contains(text)
  }

  /// Whether all labels that are asked for under a name are there: `key`, or `key=value`.
  func hasLabels(_ name: String = "label", _ labels: Table<String, String>) -> Bool {
    self[name].allSatisfy { FilterArguments.has($0, labels) }
  }

  /// Whether none of the labels named by `label!` is there.
  func lacksLabels(_ labels: Table<String, String>) -> Bool {
    !self["label!"].contains { FilterArguments.has($0, labels) }
  }

  private static func has(_ text: String, _ labels: Table<String, String>) -> Bool {
    let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
    guard let value = labels[String(parts[0])] else { return false }
    return parts.count == 1 || value == parts[1]
  }
}
