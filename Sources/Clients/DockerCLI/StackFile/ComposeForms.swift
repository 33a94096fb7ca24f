import EngineTypes
import SimBase

/// The several forms that compose files allow for one thing, made one.
package enum ComposeForms {
  /// `K: v` or `- K=v` as an object; a `- K` without a value holds null.
  package static func dictionary(_ json: JSON) -> JSON {
    guard let elements = json.array else { return json.fields == nil ? .object([]) : json }
    return .object(
      elements.map { element in
        let text = scalar(element)
        return text.cut("=").map { .init($0.before, .string($0.after)) } ?? .init(text, .null)
      })
  }

  /// A list, or one thing as a list of it.
  package static func list(_ json: JSON) -> [JSON] { json.isNull ? [] : json.array ?? [json] }

  package static func texts(_ json: JSON) -> [String] { list(json).map(scalar) }

  /// A scalar's text.
  package static func scalar(_ json: JSON) -> String {
    switch json {
    case .string(let text): text
    case .null: ""
    case .double(let number): goFloat(number)
    default: json.text
    }
  }

  /// A map of texts.
  package static func map(_ json: JSON) -> Table<String, String> {
    Table((dictionary(json).fields ?? []).map { ($0.key, scalar($0.value)) })
  }
}
