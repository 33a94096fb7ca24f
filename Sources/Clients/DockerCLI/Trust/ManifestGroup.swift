import EngineTypes
import SimBase

extension DockerCommandTree {
  static let manifest = CLICommand(
    use: "manifest COMMAND", short: "Manage Docker image manifests and manifest lists",
    long: """
      The **docker manifest** command has subcommands for managing image manifests and
      manifest lists. A manifest list allows you to use one name to refer to the same image
      built for multiple architectures.

      To see help for a subcommand, use:

          docker manifest CMD --help

      For full details on using docker manifest lists, see the registry v2 specification.
      """,
    isExperimental: true,
    children: [
      ManifestCommands.annotate, ManifestCommands.create, ManifestCommands.inspect, ManifestCommands.push,
      ManifestCommands.remove,
    ])
}

/// `docker manifest`: manages image manifests, which the real CLI fetches from registries directly.
///
/// **Differs from Docker:** a lab's registries are reachable only by its simulated engines, so the CLI never finds a
/// manifest.
/// Source: docker/cli `cli/command/manifest`.
enum ManifestCommands {
  private static let insecure = Option(
    "insecure", nil, .bool, "Allow communication with an insecure registry")

  static let inspect = makeCommand(
    "inspect [OPTIONS] [MANIFEST_LIST] MANIFEST", "Display an image manifest, or manifest list", .between(1, 2),
    [insecure, Option("verbose", "v", .bool, "Output additional info including layers and platform")])
  static let create = makeCommand(
    "create MANIFEST_LIST MANIFEST [MANIFEST...]",
    "Create a local manifest list for annotating and pushing to a registry", .atLeast(2),
    [Option("amend", "a", .bool, "Amend an existing manifest list"), insecure])
  static let annotate = makeCommand(
    "annotate [OPTIONS] MANIFEST_LIST MANIFEST", "Add additional information to a local image manifest", .exactly(2),
    [
      Option("arch", nil, "Set architecture"), Option("os", nil, "Set operating system"),
      Option("os-features", nil, .strings, "Set operating system feature"),
      Option("os-version", nil, "Set operating system version"),
      Option("variant", nil, "Set architecture variant"),
    ])
  static let push = makeCommand(
    "push [OPTIONS] MANIFEST_LIST", "Push a manifest list to a repository", .exactly(1),
    [
      Option("insecure", nil, .bool, "Allow push to an insecure registry"),
      Option("purge", "p", .bool, "Remove the local manifest list after push"),
    ])
  static let remove = makeCommand(
    "rm MANIFEST_LIST [MANIFEST_LIST...]", "Delete one or more manifest lists from local storage", .atLeast(1), [])

  private static func makeCommand(_ use: String, _ short: String, _ arity: CLICommand.Arity, _ options: [Option])
    -> CLICommand
  {
    CLICommand(
      use: use, short: short, arity: arity, options: options, isExperimental: true,
      run: { (call: CommandInvocation) throws(CLIError) in
        var reference = try ImageReference(argument: call.arguments.last ?? "")
        reference = reference.withDefaultTag
        throw CLIError("no such manifest: \(reference.canonical)")
      })
  }
}
