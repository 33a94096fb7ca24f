import SimBase

/// The type of a value as the Engine API's Go structs declare it.
///
/// The real CLI decodes a response into a struct before a template or `inspect` sees it. As a result, unknown fields
/// vanish, absent fields read as zero, and an unknown name in a template is an error that names the type. The structs
/// are therefore described as data (`GoStructDeclarations`), shared by one decoder, printer and encoder.
public indirect enum GoType: Sendable {
  case bool
  case string
  case int
  case uint
  case float
  case bytes
  case time
  case duration
  /// Go's `os.FileMode` type.
  case fileMode
  /// Go's `any` type, which can hold any JSON value.
  case any
  case pointer(GoType)
  case slice(GoType)
  /// A map with string keys and values of the given type.
  case map(GoType)
  case structure(GoStruct)
  /// A named type and its underlying type.
  case named(String, GoType)

  /// The type as Go's `%T` prints it.
  public var name: String {
    switch self {
    case .bool: "bool"
    case .string: "string"
    case .int: "int"
    case .named(let name, _): name
    case .uint: "uint64"
    case .float: "float64"
    case .bytes: "[]uint8"
    case .time: "time.Time"
    case .duration: "time.Duration"
    case .fileMode: "fs.FileMode"
    case .any: "interface {}"
    case .pointer(let target): "*" + target.name
    case .slice(let element): "[]" + element.name
    case .map(let element): "map[string]" + element.name
    case .structure(let type): type.name
    }
  }

  /// The Go zero value of this type.
  public var zero: GoValue {
    switch self {
    case .bool: .bool(false)
    case .string: .string("")
    case .int: .int(0)
    case .uint: .uint(0)
    case .float: .float(0)
    case .bytes: .bytes([])
    case .time: .time(nil)
    case .duration: .duration(.zero)
    case .fileMode: .fileMode(0)
    case .any: .none
    case .pointer(let target): .pointer(target, nil)
    case .slice(let element): .slice(element, nil)
    case .map(let element): .map(element, nil)
    case .named(let name, let type): .named(name, type.zero)
    case .structure(let type): .record(type, type.fields.map(\.type.zero))
    }
  }
}

/// A Go struct: its name with the package, and its fields in order.
public final class GoStruct: Sendable {
  /// One field of a struct.
  public struct Field: Sendable {
    /// The field's Go name, which templates use to refer to it.
    public var name: String
    /// The field's JSON key; empty for an embedded struct.
    public var key: String
    public var type: GoType
    /// Whether the field is tagged `omitempty`.
    public var omitsEmpty: Bool
    /// Whether this is an embedded struct, whose fields are promoted to the enclosing struct.
    public var isEmbedded: Bool

    /// Creates a field. The JSON key defaults to the name.
    public init(
      _ name: String, key: String? = nil, _ type: GoType, omitsEmpty: Bool = false, isEmbedded: Bool = false
    ) {
      self.name = name
      self.key = key ?? name
      self.type = type
      self.omitsEmpty = omitsEmpty
      self.isEmbedded = isEmbedded
    }
  }

  /// The struct's package-qualified Go name, such as `swarm.Node`.
  public let name: String
  /// The struct's fields, in declaration order.
  public let fields: [Field]

  public init(name: String, fields: [Field]) {
    self.name = name
    self.fields = fields
  }

  /// Returns a field's index by its template name. Embedded structs are not searched.
  public func index(of name: String) -> Int? { fields.firstIndex { $0.name == name } }
}
