import SimBase

/// What stands in a Dockerfile's first lines for its reader: `# escape=`, `# syntax=`, `# check=`.
///
/// Source: moby/buildkit `frontend/dockerfile/parser/directives.go`, `parser.go` (`setEscapeToken`).
struct DockerfileDirectives {
  /// What takes the sense from the character after it, and ends a line that goes on in the next.
  private(set) var escape: Character = "\\"
  /// The image that is to read the file.
  private(set) var syntax: String?
  private var seen: Set<String> = []
  private var isOver = false

  /// Reads a line without blanks before it. The first one that is no directive ends them.
  mutating func read(_ line: String) throws(DockerfileFault) {
    if isOver { return }
    guard let (name, value) = DockerfileDirectives.parse(line), ["syntax", "check", "escape"].contains(name) else {
      isOver = true
      return
    }
    if !seen.insert(name).inserted {
      throw DockerfileFault("only one \(name) parser directive can be used")
    }
    if name == "syntax" { syntax = value }
    if name != "escape" { return }
    guard value == "`" || value == "\\" else {
      throw DockerfileFault("invalid escape token '\(value)' does not match ` or \\")
    }
    escape = Character(value)
  }

  private static func parse(_ line: String) -> (name: String, value: String)? {
    guard line.hasPrefix("#"), let equals = line.firstIndex(of: "=") else { return nil }
    let name = line[..<equals].dropFirst().trimmed().lowercased()
    let value = line[line.index(after: equals)...].trimmed()
    let isName = name.first?.isLetter ?? false && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) }
    return isName && !value.isEmpty ? (name, value) : nil
  }

  /// A line, and whether the next one belongs to it. Two escapes at its end are an escape that is meant.
  func continued(_ line: String) -> (text: String, goesOn: Bool) {
    var end = line[...]
    while end.last == " " || end.last == "\t" { end.removeLast() }
    guard end.last == escape, end.dropLast().last != escape else { return (line, false) }
    return (String(end.dropLast()), true)
  }
}
