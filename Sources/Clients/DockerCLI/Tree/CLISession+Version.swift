import EngineTypes
import SimBase

/// Makes the built-in CLI behave as the one that is installed with its engine.
extension CLISession {
  /// The release that the CLI imitates. The first use pings the engine.
  var release: EngineRelease { daemonClient().release }

  /// Returns whether this release has a top-level command.
  func hasCommand(named name: String) -> Bool { name != "trust" || release.cliHasContentTrust }

  /// Returns whether the help of this release lists a flag.
  func showsInHelp(_ option: CLIOption) -> Bool {
    if let first = option.firstAPIVersion { return first <= APIVersion(daemonClient().version) }
    return !release.cliDeprecatedFlags.contains(option.name)
  }

  /// Rejects the flags and values that only another release parses, and prints this release's deprecation notices.
  func checkReleaseAccepts(_ flags: ParsedFlags, of command: CLICommand) throws(FlagError) {
    for option in command.options where flags.isGiven(option) {
      if let first = option.firstAPIVersion, daemonClient().isReachable, first > release.newestAPI {
        throw FlagError("unknown flag: --\(option.name)")
      }
      if Self.deprecatedInAnyRelease.contains(option.name), let advice = release.cliDeprecatedFlags[option.name] {
        print("Flag --\(option.name) has been deprecated, \(advice)")
      }
      guard case .custom("mount", _, _) = option.kind, daemonClient().isReachable else { continue }
      for text in flags.allValues(option.name) {
        if let reason = MountFlagParser.reasonToRefuse(text, in: release) {
          throw FlagError("invalid argument \(text.goQuoted) for \"--\(option.name)\" flag: \(reason)")
        }
      }
    }
  }

  /// Rejects the flags that the API version in use cannot carry.
  ///
  /// Source: docker/cli `cmd/docker/docker.go` (`areFlagsSupported`).
  func checkAPIVersionAccepts(_ flags: ParsedFlags, of command: CLICommand) throws(CLIError) {
    for option in command.options {
      guard let first = option.firstAPIVersion, flags.isGiven(option), daemonClient().isReachable else { continue }
      let version: String = daemonClient().version
      if first > APIVersion(version) {
        throw CLIError(
          "\"--\(option.name)\" requires API version \(first), but the Docker daemon API version is \(version)")
      }
    }
  }

  /// Only these flags are worth a ping; commands such as `docker stack config` need no engine.
  private static let deprecatedInAnyRelease: [String] = EngineVersion.allCases.flatMap(
    \.release.cliDeprecatedFlags.keys)
}
