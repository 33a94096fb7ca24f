import EngineTypes

/// What a part of a stack's file is. `ComposeRule` knows how each shape may be written, `ComposeDecoder` brings it into
/// its one long form, `ComposeMerge` joins two of it, and `StackConfig` writes it out.
indirect enum ComposeShape: Sendable {
  case text
  case truth
  case signed
  case unsigned
  case fraction
  case duration
  /// A number of bytes, written as `50M`.
  case size
  /// Words, or a line that is split into them.
  case command
  /// Words, or a line for the shell.
  case test
  /// Texts, or one alone.
  case textOrTexts
  /// Texts and numbers, which all become texts.
  case exposed
  /// `K: v` or `- K=v`.
  case labels
  /// The same, where a name may have no value.
  case variables
  /// `K: v` alone.
  case options
  /// `name: address`, `- name:address` or `- name=address`.
  case hosts
  case ports
  case mounts
  /// A service's secrets or configs.
  case references
  /// A service's networks.
  case attachments
  case ulimits
  case build
  /// `true`, or the old `{name: …}`.
  case external
  case list(ComposeShape)
  case record(ComposeRecord)
}

/// A mapping with known keys, in the order in which docker writes them.
struct ComposeRecord: Sendable {
  let fields: [ComposeField]
  /// The minor version of the format from which other keys are passed over.
  let openSince: Int
  /// The one from which keys that begin with `x-` are allowed, and kept.
  let extendsSince: Int
  let required: [String]

  init(openSince: Int = .max, extendsSince: Int = .max, required: [String] = [], _ fields: [ComposeField]) {
    (self.fields, self.openSince, self.extendsSince, self.required) = (fields, openSince, extendsSince, required)
  }

  subscript(key: String) -> ComposeField? { fields.first { $0.key == key } }

  /// The `x-` entries of a value of this record.
  func extensions(of value: JSON) -> [JSON.Field] {
    extendsSince == .max ? [] : (value.fields ?? []).filter { $0.key.hasPrefix("x-") && self[$0.key] == nil }
  }
}

/// A key of a record.
struct ComposeField: Sendable {
  /// What becomes of its value.
  enum Keeping {
    /// Zero, false and empty are as good as absent.
    case unlessZero
    /// They say something: `replicas: 0`.
    case always
    /// Docker allows the key and never reads it.
    case never
  }

  let key: String
  let shape: ComposeShape
  let keeping: Keeping
  /// The minor version of the format that it came with.
  let since: Int
  /// How it may be written, where that is not as its shape says.
  let rule: ComposeRule?
  /// What docker's decoder calls it in a complaint.
  let title: String

  init(
    _ key: String, _ shape: ComposeShape = .text, kept keeping: Keeping = .unlessZero, since: Int = 0,
    rule: ComposeRule? = nil, title: String? = nil
  ) {
    (self.key, self.shape, self.keeping, self.since, self.rule) = (key, shape, keeping, since, rule)
    self.title = title ?? (key.contains("_") || key.contains("-") ? key : prettyWord(key))
  }
}

extension JSON {
  /// Whether it is what Go takes for nothing.
  var isZero: Bool {
    isNull || string == "" || bool == false || double == 0 || array?.isEmpty == true || fields?.isEmpty == true
  }
}
