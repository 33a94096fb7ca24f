import EngineTypes
import ImageCatalog
import SimBase
import SwarmModel

/// What a container's program is told, and which program that is.
extension ContainerSpec {
  /// The entrypoint followed by the command, without the markers of a capture's hidden values.
  package var arguments: [String] { (command + args).map { HiddenValue($0)?.kept ?? $0 } }

  /// The variables, without the markers of a capture's hidden values.
  package var variables: [(key: String, value: String)] {
    env.map { variable in
      let name = variable.prefix { $0 != "=" }
      let kept = (HiddenValue(variable)?.kept ?? variable).dropFirst(name.count + 1)
      // A variable whose whole value is hidden is still set.
      return (String(name), String(kept.isEmpty ? variable.dropFirst(name.count + 1) : kept))
    }
  }

  /// The arguments, and the variables as `NAME=value`.
  package var settings: [String] { arguments + variables.map { "\($0.key)=\($0.value)" } }

  /// The long options that have a value, written as `--name=value` or `--name value`, also in a line for a shell.
  var options: [(key: String, value: String)] {
    let words = arguments.flatMap { $0.split { " \t\n;\"'".contains($0) } }.map(String.init)
    return words.indices.compactMap { index -> (key: String, value: String)? in
      guard words[index].hasPrefix("--") else { return nil }
      if let joined = words[index].wholeMatch(of: /([^=]+)=(.*)/) { return (String(joined.1), String(joined.2)) }
      guard let next = words.dropFirst(index + 1).first, !next.hasPrefix("-") else { return nil }
      return (words[index], next)
    }
  }

  /// The name of the secret behind each path.
  package var secretsByPath: SortedMap<String, String> {
    SortedMap(
      secrets.compactMap { secret in
        secret.file.map { ($0.name.hasPrefix("/") ? $0.name : "/run/secrets/" + $0.name, secret.secretName) }
      })
  }

  /// The paths of its configs and secrets.
  var injectedPaths: [String] { configs.compactMap(\.file?.name).map { cleanPath("/" + $0) } + secretsByPath.keys }

  /// What the catalogue knows of the image.
  package var profile: ImageProfile? {
    (try? ImageReference(image)).flatMap { ImageCatalog.profile(for: $0, settings: args + env) }
  }

  /// What the catalogue knows of the image, if the container runs its server and not a client or a script.
  var profileOfServer: ImageProfile? {
    guard let profile, profile.match != .similar, !profile.model.servers.isEmpty || !profile.config.tcpPorts.isEmpty
    else { return nil }
    guard let first = (command + args).first else { return profile }
    return first.hasPrefix("-") || profile.model.programs.contains(first) ? profile : nil
  }

  /// Returns whether both run the same program, in any version. That is how a renamed service is recognised.
  package func runsSameProgram(as other: ContainerSpec) -> Bool {
    let repositories = [image, other.image].map { (try? ImageReference($0))?.name ?? $0 }
    if repositories[0] != repositories[1] { return false }
    if profileOfServer != nil, other.profileOfServer != nil { return true }
    return arguments == other.arguments
  }
}
