import EngineTypes

/// The fields that a capture may have, with their types. Any other field is dropped, both from a manager's answers and
/// from a file, so a field that a later Docker adds cannot leak a credential.
indirect enum CaptureSchema: Sendable, ExpressibleByDictionaryLiteral {
  case text, number, flag
  case list(CaptureSchema)
  case object([String: CaptureSchema])
  /// An object with any keys, whose values are strings.
  case stringMap
  /// An object of which only the keys matter.
  case keySet
  /// A value that users write freely, which is hidden except for what is known to be harmless.
  case sensitive(SensitiveContent, CaptureSchema)

  enum SensitiveContent: Sendable {
    case variables, command, labels, nodeLabels, driverOptions, mountSource, configData
  }

  /// A value whose type is not the one that the Engine API gives it.
  struct MismatchError: Error {
    /// The path of the value, such as `.nodes[2].Spec`.
    var path: String = ""
  }

  init(dictionaryLiteral fields: (String, CaptureSchema)...) {
    self = .object(Dictionary(uniqueKeysWithValues: fields))
  }

  /// The names of the fields, at any depth, whose content is sensitive.
  var sensitiveKeys: Set<String> {
    switch self {
    case .list(let schema): return schema.sensitiveKeys
    case .object(let schemas):
      let keys = schemas.flatMap { key, schema -> Set<String> in
        if case .sensitive = schema { [key] } else { schema.sensitiveKeys }
      }
      return Set(keys)
    default: return []
    }
  }

  /// Returns the paths of the fields that the schema does not know, such as `.nodes[2].Spek`.
  func unknownPaths(in value: JSON) -> [String] {
    switch (self, value) {
    case (.list(let schema), .array(let elements)):
      elements.enumerated().flatMap { index, element in schema.unknownPaths(in: element).map { "[\(index)]" + $0 } }
    case (.object(let schemas), .object(let fields)):
      fields.flatMap { field in (schemas[field.key]?.unknownPaths(in: field.value) ?? [""]).map { ".\(field.key)" + $0 }
      }
    default: []
    }
  }

  /// Returns the known fields of a value that are not null. With a redactor, it also hides their sensitive content.
  func filter(_ value: JSON, hidingWith redactor: Redactor? = nil) throws(MismatchError) -> JSON {
    switch (self, value) {
    case (.text, .string), (.number, .int), (.number, .double), (.flag, .bool):
      return value
    case (.stringMap, .object(let fields)) where fields.allSatisfy({ $0.value.string != nil }):
      return value
    case (.sensitive(let content, let schema), _):
      let checked = try schema.filter(value)
      return redactor?.hide(content, in: checked) ?? checked
    case (.list(let schema), .array(let elements)):
      var result: [JSON] = []
      for element in elements {
        do { result.append(try schema.filter(element, hidingWith: redactor)) } catch {
          throw MismatchError(path: "[\(result.count)]" + error.path)
        }
      }
      return .array(result)
    case (.object(let schemas), .object(let fields)):
      var result: [JSON.Field] = []
      for field in fields where !field.value.isNull {
        guard let schema = schemas[field.key] else { continue }
        do { result.append(JSON.Field(field.key, try schema.filter(field.value, hidingWith: redactor))) } catch {
          throw MismatchError(path: "." + field.key + error.path)
        }
      }
      return .object(result)
    case (.keySet, .object(let fields)):
      return .object(fields.map { JSON.Field($0.key, [:]) })
    default:
      throw MismatchError()
    }
  }
}
