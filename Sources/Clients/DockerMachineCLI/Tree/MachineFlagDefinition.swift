import DockerCLI
import SimBase

/// The declaration of a docker-machine flag.
///
/// Source: codegangsta/cli `flag.go`, as docker/machine v0.16.2 vendors it.
struct MachineFlagDefinition: Sendable {
  /// The type of a flag's value.
  enum ValueKind: String, Sendable {
    /// No value; the flag is true if it is given.
    case bool
    /// An integer.
    case int
    /// A string.
    case text
    /// A string; the flag may be repeated.
    case list
  }

  var kind: ValueKind
  /// The flag's names without dashes. The first is the name by which commands look it up.
  var names: [String]
  var usage: String
  /// The default value.
  var defaultValue = ""
  /// The environment variable that can supply the value.
  var variable: String?

  var name: String { names[0] }

  init(_ kind: ValueKind, _ names: String..., standard: String = "", variable: String? = nil, usage: String) {
    self.kind = kind
    self.names = names
    self.usage = usage
    self.defaultValue = standard
    self.variable = variable
  }

  /// Parses a line of a driver's flag table: `int virtualbox-memory=1024 $VIRTUALBOX_MEMORY_SIZE Size of memory…`.
  ///
  /// A `·` in the default stands for a space.
  init?(line: Substring) {
    guard let (word, rest) = String(line).splitOnce(" "), let kind = ValueKind(rawValue: word) else { return nil }
    var (name, usage) = rest.splitOnce(" ") ?? (rest, "")
    var standard = ""
    if let parts = name.splitOnce("=") {
      name = parts.before
      standard = parts.after.replacing("·", with: " ")
    }
    var variable: String?
    if usage.hasPrefix("$") {
      let parts = usage.splitOnce(" ") ?? (usage, "")
      variable = String(parts.before.dropFirst())
      usage = parts.after
    }
    self.init(kind, name, standard: standard, variable: variable, usage: usage)
  }

  /// The flag's line in a command's help: its names and default, a tab, and its description.
  var helpLine: String {
    func prefixingWithDashes(_ name: String) -> String { (name.count == 1 ? "-" : "--") + name }
    let all = names.map(prefixingWithDashes).joined(separator: ", ")
    let value: String
    switch kind {
    case .bool: value = ""
    case .int: value = " \"\(defaultValue.isEmpty ? "0" : defaultValue)\""
    case .text: value = defaultValue.isEmpty ? " " : " \"\(defaultValue)\""
    case .list: value = " [\(prefixingWithDashes(name)) option \(prefixingWithDashes(name)) option]"
    }
    return all + value + "\t" + usage + (variable.map { " [$\($0)]" } ?? "")
  }
}

/// The parsed flag values of a docker-machine command line.
struct ParsedMachineFlags: Sendable {
  /// The values that the user gave, keyed by each flag's primary name.
  private(set) var given = SortedMap<String, [String]>()
  private var standards = SortedMap<String, String>()

  /// Creates the initial values from the environment variables and the flags' defaults.
  init(_ flags: [MachineFlagDefinition] = [], environment: (String) -> String? = { _ in nil }) {
    for flag in flags {
      standards[flag.name] = flag.defaultValue
      guard let text = flag.variable.flatMap(environment), !text.isEmpty else { continue }
      switch flag.kind {
      case .bool: if let value = try? parseGoBool(text) { given[flag.name] = [String(value)] }
      case .int: if Int(text) != nil { given[flag.name] = [text] }
      case .text: given[flag.name] = [text]
      case .list: given[flag.name] = text.split(separator: ",").map { $0.trimmed() }
      }
    }
  }

  /// Creates flags from previously stored values.
  init(given: SortedMap<String, [String]>) { self.given = given }

  mutating func set(_ flag: MachineFlagDefinition, to value: String) {
    given[flag.name] = (flag.kind == .list ? given[flag.name] ?? [] : []) + [value]
  }

  func boolValue(_ name: String) -> Bool { given[name]?.last == "true" }
  func stringValue(_ name: String) -> String { given[name]?.last ?? standards[name] ?? "" }
  func allValues(_ name: String) -> [String] { given[name] ?? [] }
  func intValue(_ name: String) -> Int { Int(stringValue(name)) ?? 0 }
}
