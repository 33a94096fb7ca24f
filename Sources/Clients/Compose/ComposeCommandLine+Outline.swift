import DockerCLI

extension ComposeCommandLine {
  /// The Compose subcommands and their flags, for shell completion.
  package static let outline = CLICommand(
    use: "compose", short: "", options: ComposeCommandTree.globalOptions,
    children: ComposeCommandTree.commands.map { CLICommand(use: $0.name, short: $0.short, options: $0.options) })
}
