/// A command that the caller adds to the built-in `docker`, such as `docker compose`.
///
/// Source: docker/cli `cli-plugins/manager/cobra.go`, `cli-plugins/manager/plugin.go`.
public struct DockerCLIPlugin: Sendable {
  /// The subcommand's name.
  public let name: String
  /// The plugin's description in `docker --help`.
  public let summary: String
  /// The version that `docker info` shows.
  public let version: String
  /// Runs the plugin and returns its exit status. The closure receives the arguments after the plugin's name, and the
  /// CLI session, which holds the global `docker` flags.
  package let run: @Sendable ([String], CLISession) -> Int32

  package init(
    name: String, summary: String, version: String, run: @escaping @Sendable ([String], CLISession) -> Int32
  ) {
    self.name = name
    self.summary = summary
    self.version = version
    self.run = run
  }
}
