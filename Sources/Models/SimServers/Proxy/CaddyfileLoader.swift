import SimBase
import SimSockets

/// Splits a Caddyfile into lines of tokens, expands its imports, and refuses what `caddy adapt` 2.6 refuses.
struct CaddyfileLoader {
  struct SyntaxError: Error { let text: String }

  struct Line {
    var tokens: [String]
    /// The line's location, as `file:line`.
    let origin: String
  }

  private let context: ProgramEnvironment
  private var snippets: SortedMap<String, [Line]> = [:]
  /// How many more imports may be expanded. The limit stops imports that form a cycle.
  private var remainingImports: Int = 1_000

  init(context: ProgramEnvironment) { self.context = context }

  /// Splits a Caddyfile into lines of tokens and substitutes environment variables. Lines without tokens are dropped.
  func lines(of bytes: [UInt8], path: String) throws(SyntaxError) -> [Line] {
    if bytes.isEmpty { throw SyntaxError(text: "EOF") }
    if bytes.prefix(4).contains(0) {
      // In UTF-16 the first brace is no token of its own, so the second line is read as a directive.
      throw SyntaxError(text: "\(path):2: unrecognized directive: \0")
    }
    // Caddy drops CR, so a lone CR does not end a line.
    var text = String(configFile: bytes).replacing("\r", with: "")
    text = text.replacing(/\{\$(\w+)(?::([^}]*))?\}/) {
      context.environmentVariable(String($0.1)) ?? String($0.2 ?? "")
    }
    // The body of a here-document may hold any braces.
    if !text.includes("<<") { try Self.checkBraces(in: text, path: path) }
    return text.split(separator: "\n", omittingEmptySubsequences: false).enumerated()
      .map { Line(tokens: splitConfigLine($1), origin: "\(path):\($0 + 1)") }.filter { !$0.tokens.isEmpty }
  }

  private static func checkBraces(in text: String, path: String) throws(SyntaxError) {
    var depth = 0
    var line = 1
    var last = (token: "", line: 0)
    var firstLine: Int?
    var sitesHaveBraces = false
    for match in text.matches(of: /#.*|\n|"(?:[^"\\]|\\.)*"|`[^`]*`|\S+/) {
      let token = String(match.0)
      defer { line += token.count { $0 == "\n" } }
      if token == "\n" || token.hasPrefix("#") { continue }
      firstLine = firstLine ?? line
      let problem = "\(path):\(line) - Error during parsing: "
      if token == "{" {
        depth += 1
        if line == firstLine { sitesHaveBraces = true }
      } else if token == "}" {
        depth -= 1
        if depth < 0, sitesHaveBraces { throw SyntaxError(text: "subject does not qualify for certificate: '}'") }
      } else if token.hasSuffix("{"), depth == 0, line == firstLine || sitesHaveBraces {
        throw SyntaxError(
          text: problem
            + "Site addresses cannot end with a curly brace: '\(token)' - put a space between the token and the brace")
      }
      last = (token.filter { $0 != "\"" }, line)
    }
    if depth > 0 {
      throw SyntaxError(text: "\(path):\(last.line) - Syntax error: Unexpected token '\(last.token)', expecting '}'")
    }
  }

  /// Replaces each `import` line with the snippet or files that it names. Snippet definitions are removed from the
  /// result.
  mutating func expandingImports(in lines: [Line], path: String, depth: Int = 0) throws(SyntaxError) -> [Line] {
    var rest = lines[...]
    var result: [Line] = []
    while let line = rest.popFirst() {
      let name = line.tokens[0]
      if name.hasPrefix("("), name.hasSuffix(")"), line.tokens.last == "{" {
        snippets[String(name.dropFirst().dropLast())] = Self.takeBlock(from: &rest)
      } else if name == "import", line.tokens.count > 1 {
        remainingImports -= 1
        if depth > 20 || remainingImports < 0 { throw SyntaxError(text: "a cycle of imports exists in \(path)") }
        if line.tokens.last == "{" { _ = Self.takeBlock(from: &rest) }
        for source in try importedSources(of: line, path: path) {
          let filled = source.lines.map {
            Self.substitutingImportArguments(in: $0, arguments: Array(line.tokens.dropFirst(2)))
          }
          result += try expandingImports(in: filled, path: source.path, depth: depth + 1)
        }
      } else {
        result.append(line)
      }
    }
    return result
  }

  /// Consumes lines up to and including the brace that closes the current block. Returns the lines before that brace.
  private static func takeBlock(from rest: inout ArraySlice<Line>) -> [Line] {
    var block: [Line] = []
    var depth = 1
    while let line = rest.popFirst() {
      if line.tokens.last == "{" { depth += 1 }
      if line.tokens == ["}"] { depth -= 1 }
      if depth == 0 { break }
      block.append(line)
    }
    return block
  }

  private static func substitutingImportArguments(in line: Line, arguments: [String]) -> Line {
    var line = line
    for (index, value) in arguments.enumerated() {
      line.tokens = line.tokens.map {
        $0.replacing("{args[\(index)]}", with: value).replacing("{args.\(index)}", with: value)
      }
    }
    return line
  }

  private func importedSources(of line: Line, path: String) throws(SyntaxError) -> [(path: String, lines: [Line])] {
    func parentDirectory(of path: String) -> String { String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)]) }
    let name = line.tokens[1]
    if let snippet = snippets[name] { return [(path, snippet)] }
    let pattern = name.hasPrefix("/") ? name : parentDirectory(of: path) + "/" + name.trimmingPrefix("./")
    var files = [pattern]
    if pattern.contains("*") {
      let entries = (context.list(parentDirectory(of: pattern)) ?? []).sorted().map {
        parentDirectory(of: pattern) + "/" + $0
      }
      files = entries.filter { PathPattern(pattern).matches($0) && context.read($0) != nil }
    }
    var sources: [(path: String, lines: [Line])] = []
    for file in files {
      guard let bytes = context.read(file) else {
        throw SyntaxError(text: "\(line.origin) - Error during parsing: File to import not found: \(name)")
      }
      if !bytes.isEmpty { sources.append((file, try lines(of: bytes, path: file))) }
    }
    return sources
  }
}
