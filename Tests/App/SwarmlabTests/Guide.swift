import Foundation
import Testing

/// The `console` blocks of a page of the manual, which run in one shell.
///
/// - A command begins with `$ `, and continues after a line that ends in a backslash.
/// - The lines below it must be printed in that order. Other lines may be printed between them.
/// - `...` matches any text within a line, and the amount of white space does not matter.
/// - A command must succeed, unless its last line is `[exit N]`.
/// - `make` is left out, as it needs a checkout.
/// - A block whose opening fence has `title="NAME"` is written to the file `NAME`. Other blocks are ignored.
struct Guide: Equatable {
  /// A command that has not printed what the page shows.
  struct Failure: CustomStringConvertible {
    let command: String
    let mismatch: String
    let output: String

    var description: String { "The page and the output differ at `\(mismatch)`:\n$ \(command)\(output)" }
  }

  private struct Step: Equatable {
    var command: String
    var shown: [String] = []
  }

  private static let separator: String = "--- end of step ---"

  private let steps: [Step]

  init(_ markdown: String) {
    let hasConsole: Bool = markdown.contains("```console")
    steps = hasConsole ? Guide.steps(in: markdown).filter { !$0.command.hasPrefix("make ") } : []
  }

  var hasCommands: Bool { !steps.isEmpty }

  func run() throws -> [Failure] {
    // Tests run in parallel, and lessons publish 8080 too.
    let port: String = String(try freePort())
    var script: String = ""
    for step in steps {
      let command: String = step.command.replacing("8080", with: port)
      script += "{ \(command)\n} 2>&1 || echo \"[exit $?]\"\necho '\(Guide.separator)'\n"
    }
    let outputs: [String] = try Command().script(script).out.components(separatedBy: Guide.separator)
    try #require(outputs.count == steps.count + 1)

    return zip(steps, outputs).compactMap { step, output in
      let shown: [String] = step.shown.map { $0.replacing("8080", with: port) }
      guard let mismatch = Guide.mismatch(shown: shown, output: output) else { return nil }
      return Failure(command: step.command, mismatch: mismatch, output: output)
    }
  }

  private static func steps(in markdown: String) -> [Step] {
    var steps: [Step] = []
    var lines = markdown.components(separatedBy: "\n")[...]
    while let opening = lines.popFirst() {
      guard opening.hasPrefix("```") else { continue }
      let fence = String(opening.prefix(while: { $0 == "`" }))
      let body = Array(lines.prefix(while: { $0 != fence }))
      lines = lines.dropFirst(body.count + 1)
      if opening.contains(" title=\"") {
        let file = opening.components(separatedBy: "\"")[1]
        let content = body.joined(separator: "\n")
        steps.append(Step(command: "cat > \(file) <<'END_OF_FILE'\n\(content)\nEND_OF_FILE"))
      } else if opening == "```console" {
        steps += commands(in: body)
      }
    }
    return steps
  }

  private static func commands(in block: [String]) -> [Step] {
    var steps: [Step] = []
    for line in block {
      let last = steps.count - 1
      if line.hasPrefix("$ ") {
        steps.append(Step(command: String(line.dropFirst(2))))
      } else if steps.isEmpty {
        Issue.record("a console block must begin with a command: \(line)")
      } else if steps[last].command.hasSuffix("\\") {
        steps[last].command += "\n" + line
      } else {
        steps[last].shown.append(line)
      }
    }
    return steps
  }

  /// Returns the first shown line that was not printed, or an exit status that was printed but is not shown.
  static func mismatch(shown: [String], output: String) -> String? {
    let expected = normalized(shown)
    let printed = normalized(output.components(separatedBy: "\n"))
    var remaining = printed[...]
    for line in expected {
      let literals = line.components(separatedBy: "...").map { NSRegularExpression.escapedPattern(for: $0) }
      let pattern = "^" + literals.joined(separator: ".*") + "$"
      let match = remaining.firstIndex(where: { $0.range(of: pattern, options: .regularExpression) != nil })
      guard let match else { return line }
      remaining = remaining.suffix(from: match + 1)
    }
    if let status = printed.last, status.hasPrefix("[exit "), status != expected.last { return status }
    return nil
  }

  /// Drops empty lines, and reduces the white space between words to one space.
  private static func normalized(_ lines: [String]) -> [String] {
    let collapsed: [String] = lines.map { $0.split(whereSeparator: { $0.isWhitespace }).joined(separator: " ") }
    return collapsed.filter { !$0.isEmpty }
  }
}
