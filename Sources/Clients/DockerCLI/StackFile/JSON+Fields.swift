import EngineTypes
import SimBase

extension JSON {
  /// Accesses an object's field, distinguishing an absent field (nil) from `null`, as Compose files do. Setting a field
  /// keeps its position, and setting nil removes it.
  package subscript(field key: String) -> JSON? {
    get { fields?.first { $0.key == key }?.value }
    set {
      guard var all = fields else { return }
      let index = all.firstIndex { $0.key == key }
      switch (index, newValue) {
      case (let index?, let value?): all[index].value = value
      case (let index?, nil): all.remove(at: index)
      case (nil, let value?): all.append(Field(key, value))
      case (nil, nil): return
      }
      self = .object(all)
    }
  }

  /// Returns an object with each value transformed. Other JSON values are returned unchanged.
  package func mapValues(_ change: (String, JSON) throws(CLIError) -> JSON) throws(CLIError) -> JSON {
    guard let fields else { return self }
    var result: [Field] = []
    for field in fields { result.append(Field(field.key, try change(field.key, field.value))) }
    return .object(result)
  }

  /// Returns an array with each element transformed. Other JSON values are returned unchanged.
  package func mapElements(_ change: (JSON) throws(CLIError) -> JSON) throws(CLIError) -> JSON {
    guard let array else { return self }
    var result: [JSON] = []
    for element in array { result.append(try change(element)) }
    return .array(result)
  }

  /// The object's fields sorted by key.
  package var sortedFields: [Field] { (fields ?? []).sorted { $0.key < $1.key } }

  /// The array's elements as strings.
  package var stringElements: [String] { (array ?? []).map { ComposeValueConverter.scalarToString($0) } }

  /// The object's fields as a map of strings.
  package var stringMap: SortedMap<String, String> {
    SortedMap((fields ?? []).map { ($0.key, ComposeValueConverter.scalarToString($0.value)) })
  }
}
