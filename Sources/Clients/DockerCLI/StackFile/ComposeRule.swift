/// A validation rule for a value in a stack file: the subset of JSON Schema that Docker's schemas use.
struct ComposeRule: Sendable {
  /// The JSON Schema types, named as in error messages.
  enum Kind: String { case string, integer, number, boolean, null, list, mapping }

  /// A constraint on a value in addition to its type.
  indirect enum ValueConstraint: Sendable {
    case nothing
    case duration
    case ports
    case notNegative
    case word([String])
    case elements(ComposeRule, areDistinct: Bool)
    case fields(ComposeRecord)
    /// Entries whose keys match must satisfy the rule; other entries are rejected or ignored.
    case entries(KeyPattern, ComposeRule, refusesOthers: Bool)
    case oneOf([ComposeRule])
    /// One rule from the given minor format version onward, and another for earlier versions.
    case since(Int, ComposeRule, before: ComposeRule)
  }

  /// The pattern that the keys of a mapping must match.
  enum KeyPattern {
    case any
    /// Letters, digits and `._-`.
    case plain
    case smallLetters

    func matches(_ name: String) -> Bool {
      switch self {
      case .any: !name.isEmpty
      case .plain: !name.isEmpty && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) }
      case .smallLetters: !name.isEmpty && name.allSatisfy { $0.isASCII && $0.isLowercase }
      }
    }
  }

  /// The allowed types; empty allows any.
  private(set) var kinds: [Kind]
  let demand: ValueConstraint

  init(_ kinds: Kind..., demand: ValueConstraint = .nothing) {
    self.kinds = kinds
    self.demand = demand
  }

  init(_ record: ComposeRecord) { self.init(.mapping, demand: .fields(record)) }

  /// Creates the default rule for a value type.
  init(for shape: ComposeValueType) {
    self =
      switch shape {
      case .text, .size: .text
      case .truth: Self(.boolean)
      case .signed, .unsigned: Self(.integer)
      case .fraction: Self(.number)
      case .duration: Self(.string, demand: .duration)
      case .command, .test: .oneOf(.text, .list(.text))
      case .textOrTexts: .oneOf(.text, .distinctTexts)
      case .exposed: .list(Self(.string, .number), distinct: true)
      case .labels, .variables, .hosts:
        .oneOf(.mapping(.any, Self(.string, .number, .null), refusesOthers: true), .distinctTexts)
      case .options: .mapping(.any, Self(.string, .number))
      case .ports: .list(.port, distinct: true)
      case .mounts: .list(.oneOf(.text, Self(ComposeSchema.mount))).since(2, before: .distinctTexts)
      case .references: .list(.oneOf(.text, Self(ComposeSchema.reference)))
      case .attachments:
        .oneOf(
          .distinctTexts, .mapping(.plain, .oneOf(Self(ComposeSchema.attachment), Self(.null)), refusesOthers: true))
      case .ulimits: .mapping(.smallLetters, .oneOf(Self(.integer), Self(ComposeSchema.ulimit)))
      case .build: .oneOf(.text, Self(ComposeSchema.build))
      case .external: .external(isOpen: false)
      case .list(let element): .list(Self(for: element))
      case .record(let record): Self(record)
      }
  }

  /// The rule for a whole stack file.
  static let file: ComposeRule = {
    func section(_ key: String, _ entry: ComposeRule, since: Int = 0) -> ComposeField {
      ComposeField(key, since: since, rule: .mapping(.plain, entry, refusesOthers: key != "networks"))
    }
    let fields = [
      ComposeField("version"), section("services", Self(ComposeSchema.service)),
      section("networks", Self(ComposeSchema.network).orNull), section("volumes", Self(ComposeSchema.volume).orNull),
      section("secrets", Self(ComposeSchema.secret), since: 1),
      section("configs", Self(ComposeSchema.config), since: 3),
    ]
    return Self(ComposeRecord(extendsSince: 4, fields))
  }()

  static let any = ComposeRule()
  static let distinctTexts = list(.text, distinct: true)
  private static let text = ComposeRule(.string)
  private static let port = oneOf(
    ComposeRule(.number, demand: .ports), ComposeRule(.string, demand: .ports), ComposeRule(ComposeSchema.port)
  ).since(2, before: ComposeRule(.string, .number, demand: .ports))

  /// This rule, extended to also allow `null`.
  var orNull: ComposeRule {
    var rule = self
    rule.kinds.append(.null)
    return rule
  }

  func since(_ minor: Int, before: ComposeRule) -> ComposeRule { Self(demand: .since(minor, self, before: before)) }

  static func mapping(_ names: KeyPattern, _ entry: ComposeRule, refusesOthers: Bool = false) -> ComposeRule {
    Self(.mapping, demand: .entries(names, entry, refusesOthers: refusesOthers))
  }

  static func external(isOpen: Bool) -> ComposeRule {
    Self(.boolean, .mapping, demand: .fields(ComposeRecord(openSince: isOpen ? 0 : .max, [ComposeField("name")])))
  }

  private static func list(_ element: ComposeRule, distinct: Bool = false) -> ComposeRule {
    Self(.list, demand: .elements(element, areDistinct: distinct))
  }

  private static func oneOf(_ rules: ComposeRule...) -> ComposeRule { Self(demand: .oneOf(rules)) }
}
