import Shell
import SimBase

/// A filter's regular expression, which matches anywhere in a string. An invalid expression is matched literally.
///
/// Source: moby/moby `daemon/internal/filters/parse.go` (`Match`), which hands values to Go's `regexp`.
struct FilterRegex: Sendable {
  private let regex: PosixRegex

  init(_ text: String) {
    regex = (try? PosixRegex(text, isExtended: true, hasPerlEscapes: true)) ?? PosixRegex(literal: text)
  }

  func isFound(in text: String) -> Bool { regex.matches(Array(text.utf8)) }
}

extension FilterArguments {
  /// Returns whether `text` passes the named filter. It passes if a filter value equals it or matches it as a regular
  /// expression, or if the filter is not used.
  func matchesExactlyOrByRegex(filter name: String, text: String) -> Bool {
    let values = self[name]
    return values.isEmpty || values.contains { $0 == text || FilterRegex($0).isFound(in: text) }
  }

  /// Returns true if the filter is unused, or one of its values equals `text`.
  func matchesExactly(filter name: String, text: String) -> Bool {
    let values = self[name]
    return values.isEmpty || values.contains(text)
  }

  /// Returns whether `labels` match every value of a label filter (`key` or `key=value`).
  func matchesLabels(filter name: String = "label", labels: SortedMap<String, String>) -> Bool {
    self[name].allSatisfy { FilterArguments.matchesLabelCondition($0, labels: labels) }
  }

  /// Returns whether `labels` match none of the values of the `label!` filter.
  func passesNegatedLabelFilter(_ labels: SortedMap<String, String>) -> Bool {
    !self["label!"].contains { FilterArguments.matchesLabelCondition($0, labels: labels) }
  }

  static func matchesLabelCondition(_ text: String, labels: SortedMap<String, String>) -> Bool {
    let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
    guard let value = labels[String(parts[0])] else { return false }
    return parts.count == 1 || value == parts[1]
  }
}
