/// A validation rule for a value in a stack file: the subset of JSON Schema that Docker's schemas use.
struct StackValidationRule: Sendable {
  /// The JSON Schema types, named as in error messages.
  enum JSONSchemaType: String { case string, integer, number, boolean, null, list, mapping }

  /// A constraint on a value in addition to its type.
  indirect enum ValueConstraint: Sendable {
    case nothing
    case duration
    case ports
    case notNegative
    case word([String])
    case elements(StackValidationRule, areDistinct: Bool)
    case fields(StackMappingSchema)
    /// Requires a mapping. Each entry whose key matches the pattern must satisfy the rule. Other entries are rejected
    /// if `refusesOthers` is true, and are otherwise ignored.
    case entries(KeyPattern, StackValidationRule, refusesOthers: Bool)
    case oneOf([StackValidationRule])
    /// Selects one of two rules by the stack file's minor version. The first rule applies from the given minor version
    /// on, and `before` applies to older files.
    case since(Int, StackValidationRule, before: StackValidationRule)
  }

  /// The pattern that the keys of a mapping must match.
  enum KeyPattern {
    case any
    /// Keys that consist only of letters, digits and `._-`.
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
  private(set) var kinds: [JSONSchemaType]
  let demand: ValueConstraint

  init(_ kinds: JSONSchemaType..., demand: ValueConstraint = .nothing) {
    self.kinds = kinds
    self.demand = demand
  }

  init(_ record: StackMappingSchema) { self.init(.mapping, demand: .fields(record)) }

  /// Creates the default rule for a value type.
  init(for valueType: StackValueType) {
    self =
      switch valueType {
      case .text, .size: .text
      case .truth: Self(.boolean)
      case .signed, .unsigned: Self(.integer)
      case .fraction: Self(.number)
      case .duration: Self(.string, demand: .duration)
      case .command, .test: .oneOf(.text, .listRule(forElements: .text))
      case .textOrTexts: .oneOf(.text, .distinctTexts)
      case .exposed: .listRule(forElements: Self(.string, .number), requiresUniqueItems: true)
      case .labels, .variables, .hosts:
        .oneOf(
          .mappingRule(keys: .any, valueRule: Self(.string, .number, .null), rejectsOtherKeys: true), .distinctTexts)
      case .options: .mappingRule(keys: .any, valueRule: Self(.string, .number))
      case .ports: .listRule(forElements: .port, requiresUniqueItems: true)
      case .mounts:
        .listRule(forElements: .oneOf(.text, Self(StackFileSchema.mount))).withFallback(
          beforeMinorVersion: 2, rule: .distinctTexts)
      case .references: .listRule(forElements: .oneOf(.text, Self(StackFileSchema.reference)))
      case .attachments:
        .oneOf(
          .distinctTexts,
          .mappingRule(
            keys: .plain, valueRule: .oneOf(Self(StackFileSchema.attachment), Self(.null)), rejectsOtherKeys: true))
      case .ulimits: .mappingRule(keys: .smallLetters, valueRule: .oneOf(Self(.integer), Self(StackFileSchema.ulimit)))
      case .build: .oneOf(.text, Self(StackFileSchema.build))
      case .external: .ruleForExternalField(allowsUnknownKeys: false)
      case .list(let element): .listRule(forElements: Self(for: element))
      case .record(let record): Self(record)
      }
  }

  /// The rule for a whole stack file.
  static let file: StackValidationRule = {
    func makeSectionField(_ key: String, entryRule entry: StackValidationRule, sinceMinorVersion since: Int = 0)
      -> StackSchemaField
    {
      StackSchemaField(
        key, since: since, rule: .mappingRule(keys: .plain, valueRule: entry, rejectsOtherKeys: key != "networks"))
    }
    let fields = [
      StackSchemaField("version"), makeSectionField("services", entryRule: Self(StackFileSchema.service)),
      makeSectionField("networks", entryRule: Self(StackFileSchema.network).orNull),
      makeSectionField("volumes", entryRule: Self(StackFileSchema.volume).orNull),
      makeSectionField("secrets", entryRule: Self(StackFileSchema.secret), sinceMinorVersion: 1),
      makeSectionField("configs", entryRule: Self(StackFileSchema.config), sinceMinorVersion: 3),
    ]
    return Self(StackMappingSchema(extendsSince: 4, fields))
  }()

  static let any = StackValidationRule()
  static let distinctTexts = listRule(forElements: .text, requiresUniqueItems: true)
  private static let text = StackValidationRule(.string)
  private static let port = oneOf(
    StackValidationRule(.number, demand: .ports), StackValidationRule(.string, demand: .ports),
    StackValidationRule(StackFileSchema.port)
  ).withFallback(beforeMinorVersion: 2, rule: StackValidationRule(.string, .number, demand: .ports))

  /// This rule, extended to also allow `null`.
  var orNull: StackValidationRule {
    var rule = self
    rule.kinds.append(.null)
    return rule
  }

  func withFallback(beforeMinorVersion minor: Int, rule before: StackValidationRule) -> StackValidationRule {
    Self(demand: .since(minor, self, before: before))
  }

  static func mappingRule(
    keys names: KeyPattern, valueRule entry: StackValidationRule, rejectsOtherKeys refusesOthers: Bool = false
  )
    -> StackValidationRule
  {
    Self(.mapping, demand: .entries(names, entry, refusesOthers: refusesOthers))
  }

  static func ruleForExternalField(allowsUnknownKeys isOpen: Bool) -> StackValidationRule {
    Self(
      .boolean, .mapping, demand: .fields(StackMappingSchema(openSince: isOpen ? 0 : .max, [StackSchemaField("name")])))
  }

  private static func listRule(forElements element: StackValidationRule, requiresUniqueItems distinct: Bool = false)
    -> StackValidationRule
  {
    Self(.list, demand: .elements(element, areDistinct: distinct))
  }

  private static func oneOf(_ rules: StackValidationRule...) -> StackValidationRule { Self(demand: .oneOf(rules)) }
}
