extension DockerCommandLine {
  /// The `docker` command with its global options and subcommands, for callers that examine a command line.
  package static var rootCommand: CLICommand { DockerCommandTree.root }
}
