import EngineTypes
import SimBase

/// Normalizes values that Compose files allow in several syntaxes.
package enum ComposeValueConverter {
  /// Converts `K: v` or `- K=v` to an object. A `- K` without a value becomes null.
  package static func keyValuePairsAsObject(_ json: JSON) -> JSON {
    guard let elements = json.array else { return json.fields == nil ? .object([]) : json }
    return .object(
      elements.map { element in
        let text = scalarToString(element)
        return text.splitOnce("=").map { .init($0.before, .string($0.after)) } ?? .init(text, .null)
      })
  }

  /// Returns a list's elements, or a single value as a one-element list.
  package static func toList(_ json: JSON) -> [JSON] { json.isNull ? [] : json.array ?? [json] }

  package static func toStringList(_ json: JSON) -> [String] { toList(json).map(scalarToString) }

  /// Returns a scalar as a string; null becomes the empty string.
  package static func scalarToString(_ json: JSON) -> String {
    switch json {
    case .string(let text): text
    case .null: ""
    case .double(let number): formatGoFloat(number)
    default: json.text
    }
  }

  /// Converts `K: v` or `- K=v` to a map of strings.
  package static func keyValuePairsAsStringMap(_ json: JSON) -> SortedMap<String, String> {
    SortedMap((keyValuePairsAsObject(json).fields ?? []).map { ($0.key, scalarToString($0.value)) })
  }
}
