/// A validation rule for a value in a stack file: the subset of JSON Schema that Docker's schemas use.
struct StackFileValidationRule: Sendable {
  /// The JSON Schema types, named as in error messages.
  enum JSONSchemaType: String { case string, integer, number, boolean, null, list, mapping }

  /// A constraint on a value in addition to its type.
  indirect enum ValueConstraint: Sendable {
    case nothing
    case duration
    case ports
    case notNegative
    case word([String])
    case elements(StackFileValidationRule, areDistinct: Bool)
    case fields(StackFileMappingSchema)
    /// Requires a mapping. Each entry whose key matches the pattern must satisfy the rule. Other entries are rejected
    /// if `refusesOthers` is true, and are otherwise ignored.
    case entries(KeyPattern, StackFileValidationRule, refusesOthers: Bool)
    case oneOf([StackFileValidationRule])
    /// Selects one of two rules by the stack file's minor version. The first rule applies from the given minor version
    /// on, and `before` applies to older files.
    case since(Int, StackFileValidationRule, before: StackFileValidationRule)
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

  init(_ record: StackFileMappingSchema) { self.init(.mapping, demand: .fields(record)) }

  /// Creates the default rule for a value type.
  init(for valueType: StackFileValueType) {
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
        .listRule(forElements: .oneOf(.text, Self(StackFileSchema.mount))).replaced(
          beforeMinorVersion: 2, with: .distinctTexts)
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
  static let file: StackFileValidationRule = {
    func makeSectionField(_ key: String, entryRule entry: StackFileValidationRule, sinceMinorVersion since: Int = 0)
      -> StackFileFieldSchema
    {
      StackFileFieldSchema(
        key, since: since, rule: .mappingRule(keys: .plain, valueRule: entry, rejectsOtherKeys: key != "networks"))
    }
    let fields = [
      StackFileFieldSchema("version"), makeSectionField("services", entryRule: Self(StackFileSchema.service)),
      makeSectionField("networks", entryRule: Self(StackFileSchema.network).orNull),
      makeSectionField("volumes", entryRule: Self(StackFileSchema.volume).orNull),
      makeSectionField("secrets", entryRule: Self(StackFileSchema.secret), sinceMinorVersion: 1),
      makeSectionField("configs", entryRule: Self(StackFileSchema.config), sinceMinorVersion: 3),
    ]
    return Self(StackFileMappingSchema(extendsSince: 4, fields))
  }()

  static let any = StackFileValidationRule()
  static let distinctTexts = listRule(forElements: .text, requiresUniqueItems: true)
  private static let text = StackFileValidationRule(.string)
  private static let port = oneOf(
    StackFileValidationRule(.number, demand: .ports), StackFileValidationRule(.string, demand: .ports),
    StackFileValidationRule(StackFileSchema.port)
  ).replaced(beforeMinorVersion: 2, with: StackFileValidationRule(.string, .number, demand: .ports))

  /// This rule, extended to also allow `null`.
  var orNull: StackFileValidationRule {
    var rule = self
    rule.kinds.append(.null)
    return rule
  }

  func replaced(beforeMinorVersion minor: Int, with before: StackFileValidationRule) -> StackFileValidationRule {
    Self(demand: .since(minor, self, before: before))
  }

  static func mappingRule(
    keys names: KeyPattern, valueRule entry: StackFileValidationRule, rejectsOtherKeys refusesOthers: Bool = false
  )
    -> StackFileValidationRule
  {
    Self(.mapping, demand: .entries(names, entry, refusesOthers: refusesOthers))
  }

  static func ruleForExternalField(allowsUnknownKeys isOpen: Bool) -> StackFileValidationRule {
    Self(
      .boolean, .mapping,
      demand: .fields(StackFileMappingSchema(openSince: isOpen ? 0 : .max, [StackFileFieldSchema("name")])))
  }

  private static func listRule(forElements element: StackFileValidationRule, requiresUniqueItems distinct: Bool = false)
    -> StackFileValidationRule
  {
    Self(.list, demand: .elements(element, areDistinct: distinct))
  }

  private static func oneOf(_ rules: StackFileValidationRule...) -> StackFileValidationRule {
    Self(demand: .oneOf(rules))
  }
}
