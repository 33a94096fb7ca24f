import DockerCLI

extension ComposeCommandLine {
  /// The Compose subcommands and their flags, for shell completion.
  package static let outline = Command(
    use: "compose", short: "", options: ComposeTree.globalOptions,
    children: ComposeTree.commands.map { Command(use: $0.name, short: $0.short, options: $0.options) })
}
