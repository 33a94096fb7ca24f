import SimBase

/// The parser directives in a Dockerfile's first lines: `# escape=`, `# syntax=`, `# check=`.
///
/// Source: moby/buildkit `frontend/dockerfile/parser/directives.go`, `parser.go` (`setEscapeToken`).
struct DockerfileDirectives {
  /// The escape character, which also marks a line continuation.
  private(set) var escape: Character = "\\"
  /// The frontend image named by `# syntax=`.
  private(set) var syntax: String?
  private var seen: Set<String> = []
  private var isOver = false

  /// Parses one Dockerfile line, given without leading whitespace. The first non-directive line ends the directives.
  mutating func consumeLineIfDirective(_ line: String) throws(DockerfileError) {
    if isOver { return }
    guard let (name, value) = DockerfileDirectives.parseDirective(line), ["syntax", "check", "escape"].contains(name)
    else {
      isOver = true
      return
    }
    if !seen.insert(name).inserted {
      throw DockerfileError("only one \(name) parser directive can be used")
    }
    if name == "syntax" { syntax = value }
    if name != "escape" { return }
    guard value == "`" || value == "\\" else {
      throw DockerfileError("invalid escape token '\(value)' does not match ` or \\")
    }
    escape = Character(value)
  }

  private static func parseDirective(_ line: String) -> (name: String, value: String)? {
    guard line.hasPrefix("#"), let equals = line.firstIndex(of: "=") else { return nil }
    let name = line[..<equals].dropFirst().trimmed().lowercased()
    let value = line[line.index(after: equals)...].trimmed()
    let isName = name.first?.isLetter ?? false && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) }
    return isName && !value.isEmpty ? (name, value) : nil
  }

  /// Removes a trailing line continuation character, and reports whether there was one. A line that ends with two
  /// escape characters is not continued.
  func splitContinuation(_ line: String) -> (text: String, isContinued: Bool) {
    var end = line[...]
    while end.last == " " || end.last == "\t" { end.removeLast() }
    guard end.last == escape, end.dropLast().last != escape else { return (line, false) }
    return (String(end.dropLast()), true)
  }
}
