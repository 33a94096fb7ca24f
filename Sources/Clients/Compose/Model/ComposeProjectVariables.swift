import DockerCLI
import EngineTypes
import SimBase

/// The variables used to load a project: the process environment first, then `.env`.
struct ComposeProjectVariables {
  let host: any CLIHost
  /// Variables from env files. The process environment overrides them.
  var fromFiles = SortedMap<String, String>()
  /// The variables that override both the process environment and env files. The project's name is added here once it
  /// is known.
  var fixed = SortedMap<String, String>()

  subscript(name: String) -> String? { fixed[name] ?? host.environmentVariable(name) ?? fromFiles[name] }

  /// Returns whether a boolean variable is true (`1`, `true`, `yes` and so on).
  func isVariableTrue(_ name: String) -> Bool {
    ["1", "true", "yes", "y", "on", "t"].contains((self[name] ?? "").lowercased())
  }

  /// Loads env files and adds their variables to `fromFiles`.
  mutating func loadEnvFiles(_ paths: [String]) throws(CLIError) {
    for path in paths {
      let whole = host.absolutePath(path)
      if !host.fileExists(whole) { throw CLIError("couldn't find env file: \(whole)") }
      if host.isFolder(whole) { throw CLIError("\(whole) is a directory") }
      let known = self
      var values = fromFiles
      do throws(CLIError) {
        try DotEnvParser.parseFile(at: whole, into: &values, host: host) { known[$0] }
      } catch {
        throw CLIError("failed to read \(whole): \(error.message)")
      }
      fromFiles = values
    }
  }
}

/// Parses `.env` files: `KEY=value` lines with quotes, comments and `$VAR` references.
///
/// Source: compose-spec/compose-go `dotenv/parser.go`.
struct DotEnvParser {
  private var rest: Substring
  private var line = 1
  private let known: (String) -> String?

  /// Parses the `.env` file at `path` into `values`. `externalLookup` resolves variables defined outside the file.
  static func parseFile(
    at path: String, into values: inout SortedMap<String, String>, host: any CLIHost,
    externalLookup known: @escaping (String) -> String?
  ) throws(CLIError) {
    let bytes = try host.readFileOrThrowCLIError(at: path)
    // Real Compose fails on the first character of a UTF-16 file.
    if bytes.hasUTF16Mark || bytes.contains(0) {
      throw CLIError("line 1: unexpected character of UTF-16: save the file as UTF-8")
    }
    var reader = DotEnvParser(rest: String(configFile: bytes)[...], known: known)
    try reader.parse(into: &values)
  }

  private init(rest: Substring, known: @escaping (String) -> String?) {
    self.rest = rest
    self.known = known
  }

  private mutating func parse(into values: inout SortedMap<String, String>) throws(CLIError) {
    while skipBlanksReturningHasMoreInput() {
      let (key, isInherited) = try parseName()
      if key.contains(" ") { throw CLIError("line \(line): key cannot contain a space") }
      if isInherited {
        if let value = known(key) { values[key] = value }
      } else {
        values[key] = try parseValue(expandingVariables: values)
      }
    }
  }

  /// Skips blank lines and comments. Returns whether any input remains.
  private mutating func skipBlanksReturningHasMoreInput() -> Bool {
    while let first = rest.first {
      if first == "#" {
        rest = rest.drop { $0 != "\n" }
      } else if first.isWhitespace {
        if first == "\n" { line += 1 }
        rest.removeFirst()
      } else {
        return true
      }
    }
    return false
  }

  /// Parses a variable's name, which ends at `=` or `:`. `isInherited` is true if no value follows the name, in which
  /// case the variable takes its value from the environment.
  private mutating func parseName() throws(CLIError) -> (String, isInherited: Bool) {
    if rest.hasPrefix("export "), let word = rest.dropFirst(7).first(where: { $0 != " " }), word != "=" {
      rest = rest.dropFirst(6).drop { $0 == " " || $0 == "\t" }
    }
    let statement = rest.prefix { $0 != "\n" }
    let end = rest.firstIndex { "=:\n".contains($0) } ?? rest.endIndex
    let key = rest[..<end]
    if let odd = key.first(where: { !$0.isLetter && !$0.isNumber && !"_.-[]".contains($0) && !$0.isWhitespace }) {
      throw CLIError(
        "line \(line): unexpected character \(String(odd).goQuoted) in variable name \(String(statement).goQuoted)")
    }
    let isInherited = end == rest.endIndex || rest[end] == "\n"
    rest = end == rest.endIndex ? "" : rest[rest.index(after: end)...]
    if isInherited { line += 1 } else { rest = rest.drop { $0 == " " || $0 == "\t" } }
    return (String(key).trimmed(), isInherited)
  }

  private mutating func parseValue(expandingVariables values: SortedMap<String, String>) throws(CLIError) -> String {
    guard let quote = rest.first, quote == "\"" || quote == "'" else {
      var text = String(rest.prefix { $0 != "\n" })
      rest = rest.dropFirst(text.count + 1)
      line += 1
      if let comment = text.firstRange(of: " #") { text = String(text[..<comment.lowerBound]) }
      while text.last?.isWhitespace == true { text.removeLast() }
      return try expandVariables(in: text, using: values)
    }
    let start = rest
    rest.removeFirst()
    var text = ""
    while let character = rest.popFirst() {
      if character == "\n" { line += 1 }
      if character == quote { return quote == "'" ? text : try expandVariables(in: decodeEscapes(text), using: values) }
      if character == "\\", let next = rest.popFirst() {
        text += next == quote ? String(next) : "\\" + String(next)
      } else {
        text.append(character)
      }
    }
    throw CLIError("line \(line): unterminated quoted value \(start.prefix { $0 != "\n" })")
  }

  private func decodeEscapes(_ text: String) -> String {
    let plain: [Character: String] = ["n": "\n", "r": "\r", "t": "\t", "\\": "\\", "\"": "\"", "$": "$$"]
    var result = ""
    var rest = text[...]
    while let character = rest.popFirst() {
      if character == "\\", let next = rest.first, let meant = plain[next] {
        result += meant
        rest.removeFirst()
      } else {
        result.append(character)
      }
    }
    return result
  }

  private func expandVariables(in text: String, using values: SortedMap<String, String>) throws(CLIError) -> String {
    let known = known
    do throws(InterpolationError) {
      return try VariableSubstitutor(text) { known($0) ?? values[$0] }.value
    } catch {
      throw CLIError(error.message)
    }
  }
}
