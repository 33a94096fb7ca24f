import SimBase

/// Formats the `--help` text of a command.
///
/// Source: docker/cli `cli/cobra.go` (the template); spf13/pflag `flag.go` (`FlagUsagesWrapped`, `wrap`).
package struct HelpTextFormatter {
  /// The command's full name: `docker service create`.
  package let path: String
  package let command: CLICommand
  /// The engine's swarm status, or nil if it is unknown.
  package var swarmStatus: EngineSwarmStatus?
  /// The column at which flag descriptions wrap.
  package var width = 79

  package var text: String {
    var sections = ["Usage:  " + command.usageLine(path: path), command.long ?? command.short]
    if command.isExperimental { sections.append(Self.experimentalNotice(forCommandPath: path)) }
    if !command.aliases.isEmpty { sections.append("Aliases:\n  " + command.aliases.joined(separator: ", ")) }
    let options = command.options.filter { $0.isShownInHelp(for: swarmStatus) }
    if !options.isEmpty { sections.append("Options:\n" + Self.formatOptionList(options, width: width)) }
    let children = command.children.filter { $0.isShownInHelp(for: swarmStatus) }
    if !children.isEmpty {
      let column = max(11, children.map { $0.name.count }.max() ?? 0)
      func appendCommandSection(title: String, commands: [CLICommand]) {
        if commands.isEmpty { return }
        let lines = commands.sorted { $0.name < $1.name }.map { "  \($0.name.padded(to: column)) \($0.short)" }
        sections.append("\(title):\n" + lines.joined(separator: "\n"))
      }
      appendCommandSection(title: "Management Commands", commands: children.filter { !$0.children.isEmpty })
      appendCommandSection(title: "Commands", commands: children.filter { $0.children.isEmpty })
      sections.append("Run '\(path) COMMAND --help' for more information on a command.")
    }
    return sections.filter { !$0.isEmpty }.joined(separator: "\n\n") + "\n"
  }

  private static func experimentalNotice(forCommandPath path: String) -> String {
    """
    EXPERIMENTAL:
      \(path) is an experimental feature.
      Experimental features provide early access to product functionality. These
      features may change between releases without warning, or can be removed from a
      future release. Learn more about experimental features in our documentation:
      https://docs.docker.com/go/experimental/
    """
  }

  /// Formats the list of flags and their descriptions, without a trailing newline.
  package static func formatOptionList(_ options: [CLIOption], width: Int) -> String {
    let sorted = options.sorted { $0.name < $1.name }
    let heads = sorted.map { option in
      let word = option.typeName.isEmpty ? "" : " " + option.typeName
      return (option.short.map { "  -\($0), --" } ?? "      --") + option.name + word
    }
    let column = (heads.map(\.count).max() ?? 0) + 3
    let lines = zip(heads, sorted).map { head, option in
      head.padded(to: column) + wrapText(option.usage + option.defaultNote, column: column, width: width)
    }
    return lines.joined(separator: "\n")
  }

  /// Wraps text to `width`, indenting continuation lines to `column`.
  private static func wrapText(_ text: String, column: Int, width: Int) -> String {
    var column = column
    var room = width - column
    var result = ""
    if room < 24 {
      // If the column is too narrow, the text starts on the next line, indented by 16.
      column = 16
      room = width - column
      result = "\n" + String(repeating: " ", count: column)
    }
    if room < 24 { return text.replacing("\n", with: result) }
    let indent = "\n" + String(repeating: " ", count: column)
    var (line, rest) = splitOffFirstLine(text, maxWidth: room - 5, allowedOverflow: 5)
    result += line.replacing("\n", with: indent)
    while !rest.isEmpty {
      (line, rest) = splitOffFirstLine(rest, maxWidth: room - 5, allowedOverflow: 5)
      result += indent + line.replacing("\n", with: indent)
    }
    return result
  }

  /// Splits text into a first line of at most `maxWidth` columns, and the remainder. Text that exceeds `maxWidth` by
  /// less than `allowedOverflow` columns is not split.
  private static func splitOffFirstLine(_ text: String, maxWidth room: Int, allowedOverflow slop: Int) -> (
    String, String
  ) {
    if room + slop > text.count { return (text, "") }
    let window = text.prefix(room)
    guard let blank = window.lastIndex(where: { " \t\n".contains($0) }), blank > text.startIndex else {
      return (text, "")
    }
    if let newline = window.firstIndex(of: "\n"), newline > text.startIndex, newline < blank {
      return (String(text[..<newline]), String(text[text.index(after: newline)...]))
    }
    return (String(text[..<blank]), String(text[text.index(after: blank)...]))
  }
}
