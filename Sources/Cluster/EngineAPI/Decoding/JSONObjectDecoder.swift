import EngineTypes
import SimBase
import SwarmModel

/// An error in a request's JSON body. Some cases are reported by every node, and others only by a manager.
enum JSONDecodingError: Error, Equatable {
  /// The body is malformed, for example because a value has the wrong JSON type. This error is reported before any
  /// other.
  case malformed(String)
  /// A field has an invalid value. Only a manager reports this error; other nodes reply that they are not managers.
  case conversion(String)
  /// A value is invalid. Docker does not classify this error as a bad request, so a manager responds with status 500.
  case unspecific(String)
}

/// Decodes the fields of a JSON object as Go does: names match in any case, unknown names are ignored, and `null`
/// counts as absent.
struct JSONObjectDecoder {
  private let json: JSON
  /// The path of this object in error messages: the top-level Go struct, then the field names, as in
  /// `ServiceSpec.TaskTemplate`.
  private let path: String
  /// The name of the Go package, such as `swarm`, that error messages put before type names. It is added to the
  /// top-level struct's name, and to any field type that has no package of its own.
  private let package: String

  /// Wraps a JSON document. `type` is the name of the Go struct that Docker decodes it into.
  init(_ json: JSON, goType type: String) throws(JSONDecodingError) {
    guard json.isNull || json.fields != nil else {
      throw .malformed(
        "invalid JSON: json: cannot unmarshal \(JSONObjectDecoder.goTypeName(of: json)) into Go value of type \(type)")
    }
    let parts = type.split(separator: ".")
    self.init(json: json, path: String(parts.last ?? ""), package: String(parts.first ?? ""))
  }

  /// Returns a decoder for an empty JSON object of the given Go type, for use when an object is absent.
  static func emptyObject(goType type: String) -> JSONObjectDecoder {
    JSONObjectDecoder(json: .null, path: type, package: "swarm")
  }

  private init(json: JSON, path: String, package: String) {
    self.json = json
    self.path = path
    self.package = package
  }

  /// A decoder for the fields of an embedded Go struct, which are in this same JSON object. As in Go, its error
  /// messages omit the name of the top-level struct.
  var embedded: JSONObjectDecoder { JSONObjectDecoder(json: json, path: "", package: package) }

  /// Returns whether a field is present, even if it is `null`.
  func hasField(_ key: String) -> Bool {
    let folded = key.lowercased()
    return json.fields?.contains { $0.key.lowercased() == folded } ?? false
  }

  /// Returns whether a field is present and not `null`.
  func hasValue(_ key: String) -> Bool { !json.field(key).isNull }

  /// Decodes a string; empty if absent. `type` is the field's Go type, for error messages.
  func decodeString(_ key: String, as type: String = "string") throws(JSONDecodingError) -> String {
    let value = json.field(key)
    if value.isNull { return "" }
    guard let text = value.string else { throw typeMismatchError(key: key, value: value, expectedGoType: type) }
    return text
  }

  /// Decodes a Boolean; false if absent.
  func decodeBool(_ key: String) throws(JSONDecodingError) -> Bool { try decodeOptionalBool(key) ?? false }

  /// Decodes a Boolean; nil if absent.
  func decodeOptionalBool(_ key: String) throws(JSONDecodingError) -> Bool? {
    let value = json.field(key)
    if value.isNull { return nil }
    guard let flag = value.bool else { throw typeMismatchError(key: key, value: value, expectedGoType: "bool") }
    return flag
  }

  /// Decodes an integer; 0 if absent.
  func decodeInt(_ key: String, as type: String = "int64") throws(JSONDecodingError) -> Int64 {
    try decodeOptionalInt(key, as: type) ?? 0
  }

  /// Decodes an integer; nil if absent.
  func decodeOptionalInt(_ key: String, as type: String = "int64") throws(JSONDecodingError) -> Int64? {
    let value = json.field(key)
    if value.isNull { return nil }
    guard case .int(let number) = value else { throw typeMismatchError(key: key, value: value, expectedGoType: type) }
    return number
  }

  /// Decodes an unsigned integer; nil if absent.
  func decodeOptionalUInt(_ key: String, as type: String = "uint64") throws(JSONDecodingError) -> UInt64? {
    let value = json.field(key)
    if value.isNull { return nil }
    if case .double(let number) = value, let whole = UInt64(exactly: number) { return whole }
    guard case .int(let number) = value, let whole = UInt64(exactly: number) else {
      throw typeMismatchError(key: key, value: value, expectedGoType: type)
    }
    return whole
  }

  /// Decodes an unsigned integer; 0 if absent.
  func decodeUInt(_ key: String, as type: String = "uint64") throws(JSONDecodingError) -> UInt64 {
    try decodeOptionalUInt(key, as: type) ?? 0
  }

  /// Decodes a 32-bit unsigned integer; 0 if absent.
  func decodeUInt32(_ key: String) throws(JSONDecodingError) -> UInt32 {
    guard let number = UInt32(exactly: try decodeUInt(key, as: "uint32")) else {
      throw typeMismatchError(key: key, value: json.field(key), expectedGoType: "uint32")
    }
    return number
  }

  /// Decodes a floating-point number; 0 if absent.
  func decodeFloat(_ key: String) throws(JSONDecodingError) -> Float {
    let value = json.field(key)
    if value.isNull { return 0 }
    guard let number = value.double else { throw typeMismatchError(key: key, value: value, expectedGoType: "float32") }
    return Float(number)
  }

  /// Decodes a duration in nanoseconds; zero if absent.
  func decodeDuration(_ key: String) throws(JSONDecodingError) -> Duration { try decodeOptionalDuration(key) ?? .zero }

  /// Decodes a duration in nanoseconds; nil if absent.
  func decodeOptionalDuration(_ key: String) throws(JSONDecodingError) -> Duration? {
    try decodeOptionalInt(key, as: "time.Duration").map(Duration.nanoseconds)
  }

  /// Decodes an array of strings; empty if absent.
  func decodeStrings(_ key: String) throws(JSONDecodingError) -> [String] {
    let value = json.field(key)
    if value.isNull { return [] }
    guard let elements = value.array else {
      throw typeMismatchError(key: key, value: value, expectedGoType: "[]string")
    }
    var texts: [String] = []
    for (index, element) in elements.enumerated() {
      // Go decodes a null element as an empty string.
      guard let text = element.isNull ? "" : element.string else {
        throw typeMismatchError(key: key, at: index, value: element, expectedGoType: "string")
      }
      texts.append(text)
    }
    return texts
  }

  /// Decodes a map from strings to strings; empty if absent.
  func decodeStringMap(_ key: String) throws(JSONDecodingError) -> Labels {
    let value = json.field(key)
    if value.isNull { return Labels() }
    guard let fields = value.fields else {
      throw typeMismatchError(key: key, value: value, expectedGoType: "map[string]string")
    }
    var map = Labels()
    for field in fields {
      guard let text = field.value.isNull ? "" : field.value.string else {
        throw typeMismatchError(key: "\(key).\(field.key)", value: field.value, expectedGoType: "string")
      }
      map[field.key] = text
    }
    return map
  }

  /// Decodes Base64 data; nil if absent.
  func decodeBase64(_ key: String) throws(JSONDecodingError) -> [UInt8]? {
    let value = json.field(key)
    if value.isNull { return nil }
    guard let text = value.string else { throw typeMismatchError(key: key, value: value, expectedGoType: "[]uint8") }
    do throws(Base64.CorruptInputError) {
      return try Base64.decodeStrictly(text)
    } catch {
      throw .malformed(
        "invalid JSON: json: cannot unmarshal string into Go struct field \(path).\(key) of type []uint8: "
          + "illegal base64 data at input byte \(error.byteOffset)")
    }
  }

  /// Returns a nested object; nil if absent.
  func nestedObject(_ key: String, goType type: String = "struct") throws(JSONDecodingError) -> JSONObjectDecoder? {
    let value = json.field(key)
    if value.isNull { return nil }
    guard value.fields != nil else {
      throw typeMismatchError(key: key, value: value, expectedGoType: packageQualifiedGoTypeName(type))
    }
    return JSONObjectDecoder(json: value, path: "\(path).\(key)", package: package)
  }

  /// Returns a decoder for each object in an array field; empty if the field is absent. A `null` element counts as an
  /// empty object. `type` is the Go element type, with a leading `*` for pointers.
  func nestedObjects(_ key: String, goType type: String = "struct") throws(JSONDecodingError) -> [JSONObjectDecoder] {
    let value = json.field(key)
    if value.isNull { return [] }
    let isPointer = type.hasPrefix("*")
    let name = packageQualifiedGoTypeName(isPointer ? String(type.dropFirst()) : type)
    guard let elements = value.array else {
      throw typeMismatchError(key: key, value: value, expectedGoType: "[]\(isPointer ? "*" : "")\(name)")
    }
    var objects: [JSONObjectDecoder] = []
    for (index, element) in elements.enumerated() {
      guard element.isNull || element.fields != nil else {
        throw typeMismatchError(key: key, at: index, value: element, expectedGoType: name)
      }
      objects.append(JSONObjectDecoder(json: element, path: "\(path).\(key).\(index)", package: package))
    }
    return objects
  }

  /// Qualifies a Go type name with the root struct's package, unless it already has a package.
  private func packageQualifiedGoTypeName(_ type: String) -> String { type.includes(".") ? type : "\(package).\(type)" }

  /// Returns a field's raw JSON value; `null` if absent.
  func rawJSON(forKey key: String) -> JSON { json.field(key) }

  /// Returns the error that Go's JSON decoder reports for a value of the wrong type. For an array element, the message
  /// includes the index and omits the words "struct field", as Go's does.
  private func typeMismatchError(
    key: String, at index: Int? = nil, value: JSON, expectedGoType type: String
  ) -> JSONDecodingError {
    let location = index.map { "\(path).\(key).\($0)" } ?? "Go struct field \(path).\(key)"
    return .malformed(
      "invalid JSON: json: cannot unmarshal \(JSONObjectDecoder.goTypeName(of: value, targetGoType: type)) into \(location) of type \(type)"
    )
  }

  /// Returns the name of a JSON value's type as it appears in Go's error messages. If a number was to be decoded into a
  /// numeric Go type, the name includes the number: `number 1.5`.
  private static func goTypeName(of value: JSON, targetGoType type: String = "") -> String {
    let isNumeric = ["int", "uint", "float", "time.Duration"].contains { type.hasPrefix($0) }
    return switch value {
    case .null: "null"
    case .bool: "bool"
    case .int(let number): isNumeric ? "number \(number)" : "number"
    case .double(let number): isNumeric ? "number \(number)" : "number"
    case .string: "string"
    case .array: "array"
    case .object: "object"
    }
  }
}

extension Labels {
  /// The labels, or nil if they are empty. The control API's wire format does not distinguish empty labels from absent
  /// ones.
  var orNil: Labels? { isEmpty ? nil : self }
}
