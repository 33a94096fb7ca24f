import EngineTypes
import SimBase

/// The parsed flags of a command line. A flag that was not given has its declared default.
package struct ParsedFlags: Sendable {
  private let options: [CLIOption]
  private var given: [String: [String]] = [:]

  package init(_ options: [CLIOption]) { self.options = options }

  /// Records a validated value for a flag.
  package mutating func addValue(_ text: String, for option: CLIOption) {
    let name = option.aliasedFlagName ?? option.name
    if option.isRepeatable { given[name, default: []].append(text) } else { given[name] = [text] }
  }

  /// Whether the flag was given, whatever its value.
  package func isSet(_ name: String) -> Bool { given[declaredOption(name).name] != nil }

  /// Returns whether a flag was given, without looking up its declaration.
  func isGiven(_ option: CLIOption) -> Bool { given[option.name] != nil }

  /// Returns whether any of the named flags was given.
  package func isAnySet(_ names: String...) -> Bool { names.contains { isSet($0) } }

  /// The names of the flags that were given, sorted.
  package var names: [String] { given.keys.sorted() }

  /// Returns a flag's last value as a string, or its default.
  package func stringValue(_ name: String) -> String { given[name]?.last ?? declaredOption(name).defaultValue }

  /// Returns a flag's last value as a string, or nil if the flag was not given.
  package func valueIfGiven(_ name: String) -> String? { given[declaredOption(name).name]?.last }

  /// Returns the value of a boolean flag.
  package func boolValue(_ name: String) -> Bool { (try? parseGoBool(stringValue(name))) ?? false }

  /// Returns a flag's value as an integer, or zero if it has none.
  package func intValue(_ name: String) -> Int64 { (try? parseGoInt(stringValue(name))) ?? 0 }

  /// Returns a flag's value as an unsigned integer, or zero if it has none.
  package func uintValue(_ name: String) -> UInt64 { (try? parseGoUint(stringValue(name), bits: 64)) ?? 0 }

  /// Returns a flag's value as a floating-point number, or zero if it has none.
  package func doubleValue(_ name: String) -> Double { Double(stringValue(name)) ?? 0 }

  /// Returns a flag's value as a duration, or zero if it has none.
  package func durationValue(_ name: String) -> Duration { Duration(go: stringValue(name)) ?? .zero }

  /// Returns a flag's value as a size in bytes.
  package func byteSizeValue(_ name: String) -> Int64 { (try? parseByteSize(stringValue(name))) ?? 0 }

  /// Returns all values of a repeatable flag in order. The values of a `.strings` flag are split at commas.
  package func allValues(_ name: String) -> [String] {
    let option = declaredOption(name)
    guard let values = given[name] else { return option.defaultValue.isEmpty ? [] : [option.defaultValue] }
    if case .strings = option.kind { return values.flatMap { (try? parseCSVFields($0)) ?? [] } }
    return values
  }

  /// Returns a flag's `key=value` pairs as a map. A later value for a key replaces an earlier one.
  package func keyValueMap(_ name: String) -> SortedMap<String, String> { parseKeyValuePairs(allValues(name)) }

  /// Returns the `--filter` values as filters for an API request.
  package func filters(_ name: String = "filter") -> APIListFilters {
    var filters = APIListFilters()
    for text in allValues(name) {
      guard let (key, value) = text.splitOnce("=") else { continue }
      filters.add(key: key.lowercased().trimmed(), value: value.trimmed())
    }
    return filters
  }

  private func declaredOption(_ name: String) -> CLIOption {
    guard let option = options.first(where: { $0.name == name }) else { preconditionFailure("no flag --\(name)") }
    return option
  }
}
