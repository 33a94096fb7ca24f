import EngineTypes
import SimBase

/// The option values from `dockerd`'s command line and configuration file. Error messages match Docker's.
///
/// Source: moby/moby `cmd/dockerd/daemon.go` (`loadDaemonCliConfig`), `daemon/config/config.go`; spf13/pflag.
package struct DaemonOptionValues: Sendable, Equatable {
  /// The values of the options that are set, by name.
  package var values: SortedMap<String, [String]> = [:]
  /// The unknown flags that lenient parsing skipped.
  private(set) var unknownFlags: [String] = []

  package init() {}

  /// All values of an option.
  package func allValues(ofOption name: String) -> [String] { values[name] ?? [] }
  /// Returns whether the boolean `dockerd` flag with this name is set to true.
  package func isFlagEnabled(_ name: String) -> Bool { self[name] == "true" }
  /// The last value given for an option; nil if it is unset or empty.
  package subscript(name: String) -> String? {
    get { values[name]?.last.flatMap { $0.isEmpty ? nil : $0 } }
    set { values[name] = newValue.map { [$0] } }
  }

  /// The names of the options that are set but have no effect in the simulation.
  package var ignoredOptions: [String] {
    DaemonOptionDefinition.all.filter { $0.help == nil && values.contains($0.name) }.map(\.name)
  }

  /// The version that the machine was set up with. Each upgrade adds another `--lab-engine-version`.
  var firstVersion: EngineVersion {
    allValues(ofOption: "lab-engine-version").first.flatMap(EngineVersion.init(nearestTo:)) ?? .default
  }

  /// The version that was installed last.
  package var runningVersion: EngineVersion {
    self["lab-engine-version"].flatMap(EngineVersion.init(nearestTo:)) ?? .default
  }

  // MARK: Parsing

  /// Parses `dockerd` arguments. With `isLenient`, invalid arguments are skipped.
  package init(arguments: [String], isLenient: Bool = false) throws(DaemonFlags.ConfigurationError) {
    var rest = arguments[...]
    while let word = rest.popFirst() {
      do throws(DaemonFlags.ConfigurationError) {
        let (option, attached) = try DaemonOptionValues.parseOption(in: word)
        guard let value = attached ?? (option.kind == .flag ? "true" : rest.popFirst()) else {
          throw .init(text: "flag needs an argument: \(word)")
        }
        try addValue(value, toOption: option)
      } catch {
        if !isLenient { throw error }
        if word.hasPrefix("--") { unknownFlags.append(word) }
      }
    }
    guard isLenient, !values.isEmpty else { return }
    for name in runningVersion.release.unknownDaemonOptions where values.contains(name) {
      values[name] = nil
      unknownFlags.append("--\(name)")
    }
  }

  private static func parseOption(in argument: String) throws(DaemonFlags.ConfigurationError) -> (
    DaemonOptionDefinition, value: String?
  ) {
    guard argument.first == "-", let letter = argument.dropFirst().first else {
      throw .init(text: "\"dockerd\" accepts no argument(s).")
    }
    let tail = argument.dropFirst(2)
    if letter == "-" {
      let parts = tail.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      guard let option = DaemonOptionDefinition.named(parts[0]) else {
        throw .init(text: "unknown flag: --\(parts[0])")
      }
      return (option, parts.dropFirst().first)
    }
    guard let option = DaemonOptionDefinition.letters[letter].flatMap(DaemonOptionDefinition.named) else {
      throw .init(text: "unknown shorthand flag: '\(letter)' in \(argument)")
    }
    return (option, tail.isEmpty ? nil : String(tail.dropFirst(tail.first == "=" ? 1 : 0)))
  }

  private mutating func addValue(_ value: String, toOption option: DaemonOptionDefinition) throws(DaemonFlags
    .ConfigurationError)
  {
    func invalidFlagValueError(goParseFunction parser: String) -> DaemonFlags.ConfigurationError {
      .init(
        text:
          "invalid argument \(value.goQuoted) for \"--\(option.name)\" flag: strconv.\(parser): parsing \(value.goQuoted): "
          + "invalid syntax")
    }
    if option.name == "shutdown-timeout" && Int32(value) == nil {
      throw invalidFlagValueError(goParseFunction: "ParseInt")
    }
    if option.kind != .flag { return values[option.name, default: []].append(value) }
    let isOn = ["1", "t", "true"].contains(value.lowercased())
    if !isOn && !["0", "f", "false"].contains(value.lowercased()) {
      throw invalidFlagValueError(goParseFunction: "ParseBool")
    }
    self[option.name] = "\(isOn)"
  }

  /// Parses a `daemon.json` and adds its settings.
  package mutating func mergeDaemonJSON(_ bytes: [UInt8]) throws(DaemonFlags
    .ConfigurationError)
  {
    let bytes = Array(String(unicodeConfigFile: bytes).utf8)
    if bytes.allSatisfy({ $0 <= 0x20 }) { return }
    let document: JSON
    do { document = try JSON.parse(bytes) } catch { throw .init(text: error.message) }
    guard let fields = document.fields else { throw .init(text: "it does not hold a JSON object") }
    let unknown: [String] = runningVersion.release.unknownDaemonOptions
    for field in fields where !field.value.isNull {
      guard let option = DaemonOptionDefinition.option(forConfigKey: field.key), !unknown.contains(option.name) else {
        throw .init(text: "the following directives don't match any configuration option: \(field.key)")
      }
      let texts = try Self.parseValues(of: field, for: option)
      if let given = values[option.name] {
        let shown = [given, texts].map { $0.joined(separator: " ") }.map { field.value.array == nil ? $0 : "[\($0)]" }
        throw .init(
          text:
            "the following directives are specified both as a flag and in the configuration file: "
            + "\(field.key): (from flag: \(shown[0]), from file: \(shown[1]))")
      }
      for text in texts { try addValue(text, toOption: option) }
    }
  }

  private static func parseValues(of field: JSON.Field, for option: DaemonOptionDefinition) throws(DaemonFlags
    .ConfigurationError)
    -> [String]
  {
    func typeMismatchError(_ value: JSON, expectedType type: String) -> DaemonFlags.ConfigurationError {
      let kind: String =
        if value.string != nil {
          "string"
        } else if value.bool != nil {
          "bool"
        } else if value.double != nil {
          "number"
        } else {
          "object"
        }
      return .init(text: "json: cannot unmarshal \(kind) into Go struct field Config.\(field.key) of type \(type)")
    }
    if option.name == "log-opt", let fields = field.value.fields {
      if let other = fields.first(where: { $0.value.string == nil }) {
        throw typeMismatchError(other.value, expectedType: "string")
      }
      return fields.map { "\($0.key)=\($0.value.string ?? "")" }
    }
    if option.kind == .list, option.help != nil, field.value.array == nil {
      throw typeMismatchError(field.value, expectedType: "[]string")
    }
    if option.name == "min-api-version", field.value.string == nil {
      throw typeMismatchError(field.value, expectedType: "string")
    }
    if option.kind == .flag, field.value.bool == nil { throw typeMismatchError(field.value, expectedType: "bool") }
    return (field.value.array ?? [field.value]).map { $0.string ?? $0.text }
  }

  /// Returns `dockerd`'s error message for an invalid configuration file.
  package static func errorMessage(forFile file: String, reason: String) -> String {
    "unable to configure the Docker daemon with file \(file): \(reason)"
  }

  /// Copies from `other` the settings that can be reloaded while the daemon runs.
  package mutating func copyReloadableSettings(from other: DaemonOptionValues) {
    for name in ["debug", "insecure-registry", "label", "shutdown-timeout"] { values[name] = other.values[name] }
  }
}
