/// A command that the built-in docker does not have itself and is given by its caller: `docker compose`.
///
/// Source: docker/cli `cli-plugins/manager/cobra.go`, `cli-plugins/manager/plugin.go`.
public struct DockerPlugin: Sendable {
  /// The word after `docker`.
  public let name: String
  /// What `docker --help` says of it.
  public let summary: String
  /// The version that `docker info` shows.
  public let version: String
  /// Runs the words after the name and returns the exit status; the session knows docker's own flags.
  package let run: @Sendable ([String], Session) -> Int32

  package init(
    name: String, summary: String, version: String, run: @escaping @Sendable ([String], Session) -> Int32
  ) {
    (self.name, self.summary, self.version, self.run) = (name, summary, version, run)
  }
}
