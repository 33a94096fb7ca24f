import ArgumentParser
import OSSupport

/// Generates the man page and `docs/reference/commands.md` from the parser.
struct ManPageCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "manual", abstract: "Print the man page.", shouldDisplay: false)

  @Flag(help: "Print Markdown instead.") var markdown: Bool = false

  private static let exitStatus: String = """
    0 on success, 1 on failure, 2 if nothing could be decided or done (such as a fault that is already active, or a lab
    file without commands), 64 for a usage error, and 130 if interrupted. `exec` and `docker` exit with their command's status.
    """

  func run() throws { CommandLineIO.printLine((markdown ? markdownLines : roffLines).joined(separator: "\n")) }

  private var markdownLines: [String] {
    CommandReference(sections: collectCommandHelpSections(), exitStatus: Self.exitStatus).lines
  }

  private var roffLines: [String] {
    let head = [
      ".TH SWARMLAB 1 \"\" \"swarmlab \(BuildVersion.version)\"", ".SH NAME",
      #"swarmlab \- a Docker Swarm cluster simulator"#,
      ".SH SYNOPSIS", ".B swarmlab", ".I command", "[options]", ".SH COMMANDS",
    ]
    let body = collectCommandHelpSections().flatMap { [".SS \($0.title)", ".nf", escapeForRoff($0.help), ".fi"] }
    return head + body + [".SH EXIT STATUS", escapeForRoff(Self.exitStatus)]
  }

  private func collectCommandHelpSections(
    of command: any ParsableCommand.Type = SwarmlabCommand.self, title: String = "swarmlab"
  ) -> [(title: String, help: String)] {
    let help = SwarmlabCommand.helpMessage(for: command, columns: markdown ? 110 : 72)
    return [(title, help.hasSuffix("\n") ? help : help + "\n")]
      + command.configuration.subcommands.filter { $0.configuration.shouldDisplay }
      .flatMap { collectCommandHelpSections(of: $0, title: "\(title) \($0._commandName)") }
  }

  private func escapeForRoff(_ text: String) -> String {
    let escapes: [Unicode.Scalar: String] = ["\\": #"\e"#, "-": #"\-"#, "'": #"\(aq"#, "`": #"\(ga"#, "\n": "\n\\&"]
    return text.unicodeScalars.map { escapes[$0] ?? String($0) }.joined()
  }
}
