import EngineTypes

/// The type of a value in a stack file. `StackFileValidationRule` validates each type, `StackFileDecoder` converts it to
/// long syntax, `StackServiceMerger` merges it, and `StackConfigCommand` prints it.
indirect enum StackFileValueType: Sendable {
  case text
  case truth
  case signed
  case unsigned
  case fraction
  case duration
  /// A number of bytes, written as `50M`.
  case size
  /// A list of arguments, or a string that is split into arguments.
  case command
  /// A health check test: a list of arguments, or a shell command line.
  case test
  /// A list of strings, or a single string.
  case textOrTexts
  /// The `expose` list: ports as strings or numbers, all of which become strings.
  case exposed
  /// Labels, written as a mapping (`K: v`) or as a list (`- K=v`).
  case labels
  /// Variables, written as a mapping (`K: v`) or as a list (`- K=v`). A name may have no value.
  case variables
  /// Options, which can be written only as a mapping (`K: v`).
  case options
  /// Extra hosts, written as `name: address`, `- name:address` or `- name=address`.
  case hosts
  case ports
  case mounts
  /// A service's references to secrets or configs.
  case references
  /// The networks that a service is attached to.
  case attachments
  case ulimits
  case build
  /// The `external` field: a boolean, or the deprecated mapping `{name: …}`.
  case external
  case list(StackFileValueType)
  case record(StackFileMappingSchema)
}

/// The schema of a mapping in a stack file: its known keys, in the order in which docker writes them.
struct StackFileMappingSchema: Sendable {
  let fields: [StackFileFieldSchema]
  /// The minor version from which unknown keys in this mapping are ignored. For example, 4 means stack file format 3.4
  /// and later.
  let ignoresUnknownKeysSince: Int
  /// The minor version from which this mapping accepts and keeps `x-` extension keys. For example, 4 means stack file
  /// format 3.4 and later.
  let allowsExtensionsSince: Int
  let required: [String]

  init(openSince: Int = .max, extendsSince: Int = .max, required: [String] = [], _ fields: [StackFileFieldSchema]) {
    self.fields = fields
    self.ignoresUnknownKeysSince = openSince
    self.allowsExtensionsSince = extendsSince
    self.required = required
  }

  subscript(key: String) -> StackFileFieldSchema? { fields.first { $0.key == key } }

  /// Returns the `x-` extension fields of the mapping `value`, or no fields if this schema does not allow extensions.
  func extensionFields(of value: JSON) -> [JSON.Field] {
    allowsExtensionsSince == .max ? [] : (value.fields ?? []).filter { $0.key.hasPrefix("x-") && self[$0.key] == nil }
  }
}

/// A field of a `StackFileMappingSchema`.
struct StackFileFieldSchema: Sendable {
  /// The condition under which a field of a stack file is kept in the decoded result.
  enum KeepCondition {
    /// The field is kept unless its value is zero, false or empty. Such a value is treated as if the field were absent.
    case unlessZero
    /// The field is kept even if its value is zero, because zero is meaningful, as in `replicas: 0`.
    case always
    /// The value is discarded, because Docker accepts the key but never reads it.
    case never
  }

  let key: String
  let shape: StackFileValueType
  let keeping: KeepCondition
  /// The minor version of the stack file format that introduced the field, such as 4 for format 3.4.
  let since: Int
  /// A validation rule that overrides the default rule of the field's type.
  let rule: StackFileValidationRule?
  /// The name by which Docker's decoding errors refer to this field.
  let title: String

  init(
    _ key: String, _ shape: StackFileValueType = .text, kept keeping: KeepCondition = .unlessZero, since: Int = 0,
    rule: StackFileValidationRule? = nil, title: String? = nil
  ) {
    self.key = key
    self.shape = shape
    self.keeping = keeping
    self.since = since
    self.rule = rule
    self.title = title ?? (key.contains("_") || key.contains("-") ? key : capitalizedWord(key))
  }
}

extension JSON {
  /// Whether the value is a Go zero value: null, false, 0 or empty.
  var isZero: Bool {
    isNull || string == "" || bool == false || double == 0 || array?.isEmpty == true || fields?.isEmpty == true
  }
}
