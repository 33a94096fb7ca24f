import DockerCLI
import SimBase

/// A flag as docker-machine declares it.
///
/// Source: codegangsta/cli `flag.go`, as docker/machine v0.16.2 vendors it.
struct MachineFlag: Sendable {
  /// What a flag takes.
  enum Kind: String, Sendable {
    /// Nothing: it is on where it is given.
    case bool
    /// A whole number.
    case int
    /// A text.
    case text
    /// A text, as often as wanted.
    case list
  }

  var kind: Kind
  /// Its names without dashes, the one that the commands ask for first.
  var names: [String]
  var usage: String
  /// What it is where nobody gives it.
  var standard = ""
  /// The variable of the environment that may give it.
  var variable: String?

  var name: String { names[0] }

  init(_ kind: Kind, _ names: String..., standard: String = "", variable: String? = nil, usage: String) {
    self.kind = kind
    self.names = names
    self.usage = usage
    self.standard = standard
    self.variable = variable
  }

  /// Reads a line of a driver's table: `int virtualbox-memory=1024 $VIRTUALBOX_MEMORY_SIZE Size of memory…`.
  ///
  /// A `·` in the default stands for a blank.
  init?(line: Substring) {
    guard let (word, rest) = String(line).cut(" "), let kind = Kind(rawValue: word) else { return nil }
    var (name, usage) = rest.cut(" ") ?? (rest, "")
    var standard = ""
    if let parts = name.cut("=") { (name, standard) = (parts.before, parts.after.replacing("·", with: " ")) }
    var variable: String?
    if usage.hasPrefix("$") {
      let parts = usage.cut(" ") ?? (usage, "")
      (variable, usage) = (String(parts.before.dropFirst()), parts.after)
    }
    self.init(kind, name, standard: standard, variable: variable, usage: usage)
  }

  /// The flag's line in a command's help: names and value, a tab, what it is for.
  var helpLine: String {
    func dashed(_ name: String) -> String { (name.count == 1 ? "-" : "--") + name }
    let all = names.map(dashed).joined(separator: ", ")
    let value: String
    switch kind {
    case .bool: value = ""
    case .int: value = " \"\(standard.isEmpty ? "0" : standard)\""
    case .text: value = standard.isEmpty ? " " : " \"\(standard)\""
    case .list: value = " [\(dashed(name)) option \(dashed(name)) option]"
    }
    return all + value + "\t" + usage + (variable.map { " [$\($0)]" } ?? "")
  }
}

/// What the flags of a command line say.
struct MachineFlags: Sendable {
  /// The values that were given, by the flag's first name.
  private(set) var given = Table<String, [String]>()
  private var standards = Table<String, String>()

  /// Nothing given yet: the environment's values, where it has some, and the defaults.
  init(_ flags: [MachineFlag] = [], environment: (String) -> String? = { _ in nil }) {
    for flag in flags {
      standards[flag.name] = flag.standard
      guard let text = flag.variable.flatMap(environment), !text.isEmpty else { continue }
      switch flag.kind {
      case .bool: if let value = goBool(text) { given[flag.name] = [String(value)] }
      case .int: if Int(text) != nil { given[flag.name] = [text] }
      case .text: given[flag.name] = [text]
      case .list: given[flag.name] = text.split(separator: ",").map { $0.trimmed() }
      }
    }
  }

  /// The flags of which a table tells what was given.
  init(given: Table<String, [String]>) { self.given = given }

  mutating func set(_ flag: MachineFlag, _ value: String) {
    given[flag.name] = (flag.kind == .list ? given[flag.name] ?? [] : []) + [value]
  }

  func isOn(_ name: String) -> Bool { given[name]?.last == "true" }
  func text(_ name: String) -> String { given[name]?.last ?? standards[name] ?? "" }
  func list(_ name: String) -> [String] { given[name] ?? [] }
  func int(_ name: String) -> Int { Int(text(name)) ?? 0 }
}

/// A truth value as Go's `strconv.ParseBool` reads it.
func goBool(_ text: String) -> Bool? {
  switch text {
  case "1", "t", "T", "true", "TRUE", "True": true
  case "0", "f", "F", "false", "FALSE", "False": false
  default: nil
  }
}
