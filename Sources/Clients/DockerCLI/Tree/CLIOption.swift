import EngineTypes
import SimBase

/// The declaration of a command-line flag, used for help, parsing and reading its value.
package struct CLIOption: Sendable {
  /// The type of a flag's value, which determines its name in the help and its validation.
  package enum ValueKind: Sendable {
    case bool
    case string
    case int
    case uint
    case uint16
    case uint32
    case float
    case duration
    /// A duration that may not be negative.
    case positiveDuration
    /// A flag that may be repeated; its values keep their order.
    case list
    /// A flag that may be repeated; each value is also split at commas.
    case strings
    /// A flag value with its own syntax. The string is the type name that the help shows. `check` validates a value,
    /// and may read files that the value names.
    case custom(String, Repeatability, check: @Sendable (String, any CLIHost) throws(FlagError) -> Void)

    package enum Repeatability: Sendable { case once, many }
  }

  package var name: String
  package var short: Character?
  package var kind: ValueKind
  package var usage: String
  /// The default value, used when the flag is not given.
  package var defaultValue: String
  /// The text that the help shows as the flag's default. If it is nil, the help shows `defaultValue`.
  package var shownDefault: String?
  package var isHidden: Bool
  /// The name of the flag that this flag is an alias for.
  package var aliasedFlagName: String?
  /// The swarm role that the engine must have for the help to show the flag.
  package var requiredRole: EngineSwarmStatus.RequiredSwarmRole?
  /// The deprecation notice to print whenever the flag is given.
  package var deprecation: String?
  /// The API version that came with the flag, if a simulated release lacks it.
  var firstAPIVersion: APIVersion?
  /// Whether the flag works here. Otherwise the help lists it as the real command does, but using it is an error.
  private(set) var isImplemented: Bool = true

  package init(
    _ name: String, _ short: Character?, _ kind: ValueKind, default initial: String = "",
    shows shownDefault: String? = nil, hidden isHidden: Bool = false, _ usage: String
  ) {
    self.name = name
    self.short = short
    self.kind = kind
    self.usage = usage
    self.defaultValue = initial
    self.shownDefault = shownDefault
    self.isHidden = isHidden
  }

  /// Creates a flag that takes any string.
  package init(
    _ name: String, _ short: Character?, default initial: String = "", hidden isHidden: Bool = false, _ usage: String
  ) {
    self.init(name, short, .string, default: initial, hidden: isHidden, usage)
  }

  /// Returns a copy of this flag that is an alias of the flag `name`: its values are stored as values of that flag.
  package func asAlias(for name: String) -> CLIOption {
    var option = self
    option.aliasedFlagName = name
    return option
  }

  /// Returns a copy of this flag that exists only from an API version on.
  func since(apiVersion: String) -> CLIOption {
    var option = self
    option.firstAPIVersion = APIVersion(apiVersion)
    return option
  }

  /// Returns a copy of this flag that is refused unless it is given its default value.
  package func markingUnimplemented() -> CLIOption {
    var option = self
    option.isImplemented = false
    return option
  }

  /// Returns a deprecated copy of this flag. Its deprecation notice includes `advice`.
  func markingDeprecated(_ advice: String) -> CLIOption {
    var option = self
    option.deprecation = "Flag --\(name) has been deprecated, \(advice)"
    return option
  }

  /// Returns a copy of this flag that the help shows only if the engine has the given swarm role.
  package func requiringRole(_ role: EngineSwarmStatus.RequiredSwarmRole) -> CLIOption {
    var option = self
    option.requiredRole = role
    return option
  }

  /// Returns whether the help shows the flag for an engine with this swarm status, which is nil if unknown.
  package func isShownInHelp(for swarmStatus: EngineSwarmStatus?) -> Bool {
    guard !isHidden, let need = requiredRole, let swarmStatus else { return !isHidden }
    return swarmStatus.meets(need)
  }

  /// The name of the value's type in the help; empty for a boolean flag.
  package var typeName: String {
    switch kind {
    case .bool: ""
    case .string: "string"
    case .int: "int"
    case .uint: "uint"
    case .uint16: "uint16"
    case .uint32: "uint32"
    case .float: "float"
    case .duration, .positiveDuration: "duration"
    case .list: "list"
    case .strings: "strings"
    case .custom(let word, _, _): word
    }
  }

  /// Whether repeated values accumulate. Otherwise the last value wins.
  package var isRepeatable: Bool {
    switch kind {
    case .list, .strings, .custom(_, .many, _): true
    default: false
    }
  }

  /// The flag's name as error messages show it: `-p, --publish` or `--publish`.
  package var title: String { (short.map { "-\($0), " } ?? "") + "--" + name }

  /// The ` (default …)` suffix that the help appends to the flag's description, if any.
  package var defaultNote: String {
    if let shownDefault { return shownDefault.isEmpty ? "" : " (default \(shownDefault))" }
    if ["", "false", "0", "0s", "[]"].contains(defaultValue) { return "" }
    if case .string = kind { return " (default \(defaultValue.goQuoted))" }
    return " (default \(defaultValue))"
  }

  /// Validates a value of the flag. Throws Go's error message if it is invalid.
  package func validateValue(_ text: String, in host: any CLIHost) throws(FlagError) {
    switch kind {
    case .bool: _ = try parseGoBool(text)
    case .int: _ = try parseGoInt(text)
    case .uint: _ = try parseGoUint(text, bits: 64)
    case .uint16: _ = try parseGoUint(text, bits: 16)
    case .uint32: _ = try parseGoUint(text, bits: 32)
    case .float:
      guard Double(text) != nil else {
        throw FlagError("strconv.ParseFloat: parsing \(text.goQuoted): invalid syntax")
      }
    case .duration: _ = try parseGoDuration(text)
    case .positiveDuration:
      if try parseGoDuration(text) < .zero { throw FlagError("duration cannot be negative") }
    case .string, .list: break
    case .strings: if !text.isEmpty { _ = try parseCSVFields(text) }
    case .custom(_, _, let check): try check(text, host)
    }
  }
}

extension CLIOption.ValueKind {
  /// The flag value type for the `name=value` filters of a list command.
  package static let filter = CLIOption.ValueKind.custom("filter", .many) { (text, _) throws(FlagError) in
    guard text.contains("=") || text.isEmpty else { throw FlagError("bad format of filter (expected name=value)") }
  }
  /// The flag value type for repeated `key=value` pairs. A later value for a key replaces the earlier value.
  package static let map = CLIOption.ValueKind.custom("map", .many) { (_, _) throws(FlagError) in }
  /// The flag value type for several `key=value` pairs in one value, separated by commas.
  package static let pairs = CLIOption.ValueKind.custom("stringToString", .once) { (text, _) throws(FlagError) in
    for field in try parseCSVFields(text) where !field.contains("=") {
      throw FlagError("\(field) must be formatted as key=value")
    }
  }
  /// The flag value type for a size with an optional unit, such as `64M`.
  package static let bytes = CLIOption.ValueKind.custom("bytes", .once) { (text, _) throws(FlagError) in
    _ = try parseByteSize(text)
  }
}

/// Parses a boolean as Go's `strconv.ParseBool` does.
package func parseGoBool(_ text: String) throws(FlagError) -> Bool {
  switch text {
  case "1", "t", "T", "true", "TRUE", "True": return true
  case "0", "f", "F", "false", "FALSE", "False": return false
  default: throw FlagError("strconv.ParseBool: parsing \(text.goQuoted): invalid syntax")
  }
}

/// Parses a signed integer as Go's `strconv.ParseInt` does with base 0.
package func parseGoInt(_ text: String) throws(FlagError) -> Int64 {
  if let value = Int64(text), text.first != "+" || text.count > 1 { return value }
  if text.hasPrefix("0x"), let value = Int64(text.dropFirst(2), radix: 16) { return value }
  throw FlagError("strconv.ParseInt: parsing \(text.goQuoted): \(integerParseErrorReason(text, allowsNegative: true))")
}

/// Parses an unsigned integer as Go's `strconv.ParseUint` does with base 0.
package func parseGoUint(_ text: String, bits: Int) throws(FlagError) -> UInt64 {
  let isPlain = text.first != "+" && text.first != "-"
  let value = text.hasPrefix("0x") ? UInt64(text.dropFirst(2), radix: 16) : UInt64(text)
  if isPlain, let value, bits == 64 || value < 1 << bits { return value }
  let reason = isPlain && value != nil ? "value out of range" : integerParseErrorReason(text, allowsNegative: false)
  throw FlagError("strconv.ParseUint: parsing \(text.goQuoted): \(reason)")
}

private func integerParseErrorReason(_ text: String, allowsNegative signed: Bool) -> String {
  let digits = signed && text.hasPrefix("-") ? text.dropFirst() : text[...]
  let isNumber = !digits.isEmpty && digits.utf8.allSatisfy { (48...57).contains($0) }
  return isNumber ? "value out of range" : "invalid syntax"
}

/// Parses a duration as Go's `time.ParseDuration` does.
package func parseGoDuration(_ text: String) throws(FlagError) -> Duration {
  if let duration = Duration(go: text) { return duration }
  throw FlagError(Duration.goParseErrorMessage(for: text))
}
