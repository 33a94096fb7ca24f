import EngineTypes
import SimBase

extension JSON {
  /// A field as it stands, nil where there is none: an absent one and one that is `null` mean different things in a
  /// compose file. To set it keeps its place, to set nil removes it.
  package subscript(field key: String) -> JSON? {
    get { fields?.first { $0.key == key }?.value }
    set {
      guard var all = fields else { return }
      let place = all.firstIndex { $0.key == key }
      switch (place, newValue) {
      case (let place?, let value?): all[place].value = value
      case (let place?, nil): all.remove(at: place)
      case (nil, let value?): all.append(Field(key, value))
      case (nil, nil): return
      }
      self = .object(all)
    }
  }

  /// The object with every value changed; anything else as it is.
  package func mapValues(_ change: (String, JSON) throws(Failure) -> JSON) throws(Failure) -> JSON {
    guard let fields else { return self }
    var result: [Field] = []
    for field in fields { result.append(Field(field.key, try change(field.key, field.value))) }
    return .object(result)
  }

  /// The list with every element changed; anything else as it is.
  package func mapElements(_ change: (JSON) throws(Failure) -> JSON) throws(Failure) -> JSON {
    guard let array else { return self }
    var result: [JSON] = []
    for element in array { result.append(try change(element)) }
    return .array(result)
  }

  /// The fields in the order of their keys.
  package var sortedFields: [Field] { (fields ?? []).sorted { $0.key < $1.key } }

  /// The elements as texts.
  package var texts: [String] { (array ?? []).map { ComposeForms.scalar($0) } }

  /// The fields as a table of texts.
  package var textTable: Table<String, String> { Table((fields ?? []).map { ($0.key, ComposeForms.scalar($0.value)) }) }
}
