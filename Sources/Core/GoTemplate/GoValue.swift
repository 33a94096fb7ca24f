import SimBase

/// A Go value that a template can evaluate.
public indirect enum GoValue: Sendable {
  /// Go's nil interface value. Reading a missing map key also gives this value.
  case none
  case bool(Bool)
  case int(Int64)
  case uint(UInt64)
  case float(Double)
  case string(String)
  case bytes([UInt8])
  /// A date; nil is the zero time of the year 1.
  case time(Timestamp?)
  case duration(Duration)
  /// The permission bits of a file.
  case fileMode(UInt32)
  /// A slice; nil is the nil slice, which is written `null`.
  case slice(GoType, [GoValue]?)
  /// A map; nil is the nil map. Keys ascend.
  case map(GoType, SortedMap<String, GoValue>?)
  case record(GoStruct, [GoValue])
  case pointer(GoType, GoValue?)
  /// A value of a named Go type, such as `swarm.NodeState`, with the type's name and the underlying value.
  case named(String, GoValue)
  /// An object whose fields are computed on access, such as a row of `docker ps` output.
  case object(any GoObject)
}

extension GoValue {
  /// Creates a `[]string`.
  public static func stringSlice(_ values: [String]?) -> GoValue { .slice(.string, values?.map { .string($0) }) }
  /// Creates a `map[string]string`.
  public static func goStringMap(_ values: SortedMap<String, String>?) -> GoValue {
    .map(.string, values.map { SortedMap($0.map { ($0.key, .string($0.value)) }) })
  }

  /// The Go type name, as shown in error messages.
  public var typeName: String {
    switch self {
    case .none: "interface {}"
    case .bool: "bool"
    case .int: "int"
    case .named(let name, _): name
    case .uint: "uint64"
    case .float: "float64"
    case .string: "string"
    case .bytes: "[]uint8"
    case .time: "time.Time"
    case .duration: "time.Duration"
    case .fileMode: "fs.FileMode"
    case .slice(let element, _): "[]" + element.name
    case .map(let element, _): "map[string]" + element.name
    case .record(let type, _): type.name
    case .pointer(let target, _): "*" + target.name
    case .object(let object): "*" + object.typeName
    }
  }

  /// Whether a Go template treats the value as true: neither zero nor empty.
  public var isTrue: Bool {
    switch self {
    case .none: false
    case .bool(let value): value
    case .int(let value): value != 0
    case .uint(let value): value != 0
    case .float(let value): value != 0
    case .string(let text): !text.isEmpty
    case .bytes(let bytes): !bytes.isEmpty
    case .time, .record, .object: true
    case .duration(let duration): duration != .zero
    case .fileMode(let bits): bits != 0
    case .slice(_, let elements): !(elements ?? []).isEmpty
    case .map(_, let entries): !(entries?.isEmpty ?? true)
    case .pointer(_, let target): target != nil
    case .named(_, let value): value.isTrue
    }
  }

  /// Whether Go's `omitempty` omits the value from JSON: it is zero or empty, and is not a struct.
  public var isEmpty: Bool { !isTrue }

  /// The value that this pointer points to, or the value itself if it is not a pointer.
  public var target: GoValue? { if case .pointer(_, let target) = self { target } else { self } }

  /// The underlying value of a named type, or the value itself.
  public var plain: GoValue { if case .named(_, let value) = self { value } else { self } }

  /// The string value, or nil if this value is not a string.
  public var string: String? { if case .string(let text) = plain { text } else { nil } }

  /// The integer value, or nil if this value is not a whole number.
  public var integer: Int64? {
    switch self {
    case .int(let value): value
    case .uint(let value): Int64(clamping: value)
    case .duration(let duration): duration.nanoseconds
    case .fileMode(let bits): Int64(bits)
    case .pointer(_, let target?): target.integer
    case .named(_, let value): value.integer
    default: nil
    }
  }

  /// The elements of a string slice; empty for anything else.
  public var texts: [String] {
    if case .slice(_, let elements?) = self { elements.compactMap(\.string) } else { [] }
  }

  /// The elements of a slice; empty if this value is not a slice.
  public var elements: [GoValue] {
    get { if case .slice(_, let elements?) = self { elements } else { [] } }
    set {
      guard case .slice(let type, _) = self else { preconditionFailure("\(typeName) is not a list") }
      self = .slice(type, newValue)
    }
  }

  /// The entries of a string map; empty for anything else.
  public var textMap: SortedMap<String, String> {
    guard case .map(_, let entries?) = self else { return SortedMap() }
    return SortedMap(entries.compactMap { entry in entry.value.string.map { (entry.key, $0) } })
  }

  /// Accesses a struct field, searching embedded structs and following pointers; `.none` if there is no such field.
  /// Through a nil pointer, reading gives the zero value and writing allocates the target.
  public subscript(name: String) -> GoValue {
    get {
      if case .pointer(let type, nil) = self { return type.zero.member(name) ?? .none }
      return member(name) ?? .none
    }
    set { precondition(trySetMember(name, to: newValue), "no field \(name) in \(typeName)") }
  }

  /// Returns the value of the struct field with this name, or nil if there is no such field.
  public func member(_ name: String) -> GoValue? {
    switch self {
    case .record(let type, let values):
      if let index = type.index(of: name) { return values[index] }
      for (field, value) in zip(type.fields, values) where field.isEmbedded {
        if let found = value.member(name) { return found }
      }
      return nil
    case .pointer(_, let target): return target?.member(name)
    default: return nil
    }
  }

  private mutating func trySetMember(_ name: String, to value: GoValue) -> Bool {
    switch self {
    case .record(let type, var values):
      if let index = type.index(of: name) {
        if case .pointer(let target) = type.fields[index].type {
          // A pointer field takes either a pointer or what to point to.
          if case .pointer = value { values[index] = value } else { values[index] = .pointer(target, value) }
        } else {
          values[index] = value
        }
        self = .record(type, values)
        return true
      }
      for (index, field) in type.fields.enumerated() where field.isEmbedded {
        if values[index].trySetMember(name, to: value) {
          self = .record(type, values)
          return true
        }
      }
      return false
    case .pointer(let type, let target):
      var inner = target ?? type.zero
      guard inner.trySetMember(name, to: value) else { return false }
      self = .pointer(type, inner)
      return true
    default: return false
    }
  }
}

/// A template value that computes its own fields and methods.
public protocol GoObject: Sendable {
  /// The Go type name. Error messages prefix it with `*`.
  var typeName: String { get }
  /// Returns the named field's value or the named method's result; nil if the object has no such member.
  func member(_ name: String, arguments: [GoValue]) -> GoValue?
}

extension GoValue: ExpressibleByStringLiteral {
  public init(stringLiteral value: String) { self = .string(value) }
}
