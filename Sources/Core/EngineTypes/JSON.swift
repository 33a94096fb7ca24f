import SimBase

/// A JSON document as a value. Objects keep the order of their fields, because `docker inspect` shows it.
public indirect enum JSON: Sendable, Equatable {
  /// The JSON value `null`.
  case null
  /// A JSON Boolean.
  case bool(Bool)
  /// A whole number that fits 64 signed bits.
  case int(Int64)
  /// A number that is fractional or does not fit in 64 signed bits.
  case double(Double)
  case string(String)
  case array([JSON])
  /// A JSON object, with its fields in the order in which they were written.
  case object([Field])

  /// One field of an object.
  public struct Field: Sendable, Equatable {
    /// The field's name as written.
    public var key: String
    public var value: JSON

    public init(_ key: String, _ value: JSON) {
      self.key = key
      self.value = value
    }
  }

  /// The field with exactly this name; `.null` if it is missing or the value is not an object.
  public subscript(key: String) -> JSON {
    if case .object(let fields) = self {
      // Go's decoder lets a later field of the same name win.
      for field in fields.reversed() where field.key == key { return field.value }
    }
    return .null
  }

  /// The element at this index; `.null` if it is out of range or the value is not an array.
  public subscript(index: Int) -> JSON {
    if case .array(let elements) = self, elements.indices.contains(index) { return elements[index] }
    return .null
  }

  /// Looks up a field ignoring case and preferring an exact match, as Docker does when it decodes requests.
  public func field(_ key: String) -> JSON {
    guard case .object(let fields) = self else { return .null }
    if let exact = fields.last(where: { $0.key == key }) { return exact.value }
    let folded = key.lowercased()
    return fields.last { $0.key.lowercased() == folded }?.value ?? .null
  }

  /// Whether this is `null`, which is also how an absent field reads.
  public var isNull: Bool { self == .null }

  /// The string value, or nil if this value is not a string.
  public var string: String? { if case .string(let text) = self { text } else { nil } }
  /// The Boolean value, or nil for anything else.
  public var bool: Bool? { if case .bool(let value) = self { value } else { nil } }
  /// The array's elements, or nil if this value is not an array.
  public var array: [JSON]? { if case .array(let elements) = self { elements } else { nil } }
  /// The object's fields, or nil if this value is not an object.
  public var fields: [Field]? { if case .object(let fields) = self { fields } else { nil } }

  /// The integer value, or nil if this value is not a whole number.
  public var int: Int64? {
    switch self {
    case .int(let value): value
    case .double(let value): Int64(exactly: value)
    default: nil
    }
  }

  /// The numeric value, or nil if this value is not a number.
  public var double: Double? {
    switch self {
    case .int(let value): Double(value)
    case .double(let value): value
    default: nil
    }
  }

  /// The value as single-line JSON, formatted as Go's encoder does with HTML escaping turned off.
  public var text: String {
    var writer = JSONWriter()
    writer.writeValue(self)
    return String(decoding: writer.bytes, as: UTF8.self)
  }
}

extension JSON: ExpressibleByStringLiteral, ExpressibleByIntegerLiteral, ExpressibleByBooleanLiteral,
  ExpressibleByArrayLiteral, ExpressibleByDictionaryLiteral
{
  public init(stringLiteral value: String) { self = .string(value) }
  public init(integerLiteral value: Int64) { self = .int(value) }
  public init(booleanLiteral value: Bool) { self = .bool(value) }
  public init(arrayLiteral elements: JSON...) { self = .array(elements) }
  /// An object; the fields keep their order.
  public init(dictionaryLiteral elements: (String, JSON)...) { self = .object(elements.map { Field($0.0, $0.1) }) }
}
