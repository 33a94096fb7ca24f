import EngineTypes
import SimBase
import SwarmModel

/// The parsed `filters` parameter of a list request: filter names with their values.
///
/// Go clients send a map of maps, such as `{"label":{"a=b":true}}`; the Booleans are ignored. Other clients send a map
/// of lists, such as `{"label":["a=b"]}`. Multiple values for one filter are alternatives, and are kept sorted.
///
/// Source: moby/moby `daemon/internal/filters/parse.go`.
public struct FilterArguments: Sendable, Equatable {
  private var fields = SortedMap<String, SortedMap<String, Bool>>()

  /// Creates an empty set of filters.
  public init() {}

  /// Parses a `filters` parameter. An empty string means no filters.
  public init(_ text: String) throws(APIError) {
    if text.isEmpty { return }
    guard let document = try? JSON.parse(text) else { throw .invalidFilter }
    if document.isNull { return }
    guard let entries = document.fields else { throw .invalidFilter }
    for entry in entries {
      switch entry.value {
      case .object(let values):
        guard values.allSatisfy({ $0.value.bool != nil }) else { throw .invalidFilter }
        fields[entry.key] = SortedMap(values.map { ($0.key, true) })
      case .array(let values):
        let texts = values.compactMap(\.string)
        if texts.count != values.count { throw .invalidFilter }
        fields[entry.key] = SortedMap(texts.map { ($0, true) })
      case .null: fields[entry.key] = SortedMap()
      default: throw .invalidFilter
      }
    }
  }

  /// Whether no filter is set.
  public var isEmpty: Bool { fields.isEmpty }
  /// The filter names in use, sorted.
  public var names: [String] { fields.keys }
  /// The values of a filter, sorted; empty if the filter is not used.
  public subscript(name: String) -> [String] { fields[name]?.keys ?? [] }
  /// Returns whether a filter with this name is used.
  public func hasFilter(named name: String) -> Bool { fields.contains(name) }

  /// Throws if any filter name is not in `accepted`.
  func validateNames(_ accepted: String...) throws(APIError) {
    for name in names where !accepted.contains(name) { throw APIError(.invalidParameter, "invalid filter '\(name)'") }
  }

  /// Parses a filter's values as labels: `key` requires the label to exist, `key=value` requires that value.
  public func parseLabels(ofFilter name: String) -> Labels {
    Labels(
      self[name].map { text in
        let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        return (String(parts[0]), parts.count > 1 ? String(parts[1]) : "")
      })
  }

  /// Parses a Boolean filter such as `dangling=true`; nil if the filter is not used.
  func parseBool(ofFilter name: String) throws(APIError) -> Bool? {
    guard hasFilter(named: name) else { return nil }
    let values = self[name]
    if values.count == 1 {
      if ["1", "true"].contains(values[0]) { return true }
      if ["0", "false"].contains(values[0]) { return false }
    }
    throw APIError(.invalidParameter, "invalid filter '\(name)=[\(values.joined(separator: " "))]'")
  }
}

extension APIError {
  /// The error for a `filters` parameter that cannot be parsed.
  static let invalidFilter = APIError(.invalidParameter, "invalid filter")
}
