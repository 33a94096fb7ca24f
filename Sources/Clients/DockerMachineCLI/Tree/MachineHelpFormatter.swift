import DockerCLI
import SimBase

/// Formats the `--help` text of docker-machine and of its commands.
///
/// Source: docker/machine v0.16.2 `cmd/docker-machine/machine.go` (`AppHelpTemplate`, `CommandHelpTemplate`).
enum MachineHelpFormatter {
  static let version = "0.16.2, build bd45ab13"
  static let helpUsage = "Shows a list of commands or help for one command"

  /// Returns the text of `docker-machine COMMAND --help`.
  static func commandHelpText(of command: MachineCommand) -> String {
    var text = "Usage: docker-machine \(command.name)\(command.flags.isEmpty ? "" : " [OPTIONS]") [arg...]\n\n"
    text += command.usage
    if !command.description.isEmpty { text += "\n\nDescription:\n   \(command.description)" }
    if !command.flags.isEmpty {
      text += "\n\nOptions:\n   " + command.flags.map { "\n   " + $0.helpLine }.joined()
    }
    return alignColumnsWithTabs(text + "\n")
  }

  /// Returns the text of `docker-machine --help`. `program` is the base name under which it was invoked.
  static func rootHelpText(program: String, in host: any CLIHost) -> String {
    let options = MachineSession.globalFlags(in: host).map { $0.helpLine + "\n  " }.joined()
    let commands = (MachineCommand.all.map { "\($0.name)\t\($0.usage)" } + ["help\t" + helpUsage])
      .map { $0 + "\n  " }.joined()
    return alignColumnsWithTabs(
      """
      Usage: \(program) [OPTIONS] COMMAND [arg...]

      Create and manage machines running Docker.

      Version: \(version)

      Author:
        Docker Machine Contributors - <https://github.com/docker/machine>

      Options:
        \(options)
      Commands:
        \(commands)
      Run '\(program) COMMAND --help' for more information on a command.

      """)
  }

  /// Aligns the text after each line's tab in one column, by padding with more tabs. A tab stop is eight columns wide.
  ///
  /// Source: Go `text/tabwriter` with a tab for padding.
  private static func alignColumnsWithTabs(_ text: String) -> String {
    let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
    var result: [String] = []
    var start = 0
    while start < lines.count {
      let block = lines[start...].prefix { $0.contains("\t") }
      if block.isEmpty {
        result.append(String(lines[start]))
        start += 1
        continue
      }
      let heads = block.map { $0.prefix { $0 != "\t" } }
      let width = ((heads.map(\.count).max() ?? 0) + 1 + 7) / 8 * 8
      for (line, head) in zip(block, heads) {
        let tabs = (width - head.count + 7) / 8
        result.append(String(head) + String(repeating: "\t", count: tabs) + String(line.dropFirst(head.count + 1)))
      }
      start += block.count
    }
    return result.joined(separator: "\n")
  }
}
