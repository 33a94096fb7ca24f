import EngineTypes
import Shell
import SimBase

/// A package of Docker's apt repository. Every node has all of them installed.
package enum DockerPackage: String, CaseIterable, Sendable {
  case containerd = "containerd.io"
  case buildx = "docker-buildx-plugin"
  case engine = "docker-ce"
  case cli = "docker-ce-cli"
  case rootlessExtras = "docker-ce-rootless-extras"
  case compose = "docker-compose-plugin"

  /// Returns the package's version that goes with a Docker release, as apt spells it.
  package func version(for docker: EngineVersion) -> String {
    let upstream: String =
      switch self {
      case .containerd: docker.release.containerdVersion
      case .buildx: "0.29.1"
      case .compose: "2.40.3"
      case .engine, .cli, .rootlessExtras: "5:" + docker.release.number
      }
    return upstream + "-1~debian.13~trixie"
  }

  /// The versions in the repository, newest first.
  package var availableVersions: [String] {
    var versions: [String] = []
    for version in EngineVersion.allCases.reversed().map(version(for:)) where !versions.contains(version) {
      versions.append(version)
    }
    return versions
  }

  /// The file on a node that holds the installed version. It exists once apt has changed the package.
  package var versionPath: String { "/var/lib/dpkg/info/\(rawValue).version" }

  /// Returns the installed version on a machine that was set up with the Docker release `first`.
  package func installedVersion(in files: FileTree, first: EngineVersion) -> String {
    let recorded: String? = files.readText(versionPath)?.trimmed()
    return availableVersions.first { $0 == recorded } ?? version(for: first)
  }
}

extension DaemonFlags {
  /// Returns the version that a machine with these flags and files runs when its engine next starts.
  package func installedEngineVersion(in files: FileTree) -> EngineVersion {
    files.readText(DockerPackage.engine.versionPath).flatMap { EngineVersion(nearestTo: $0.trimmed()) } ?? engineVersion
  }

  /// Returns a machine's first flags with the version that apt has installed since.
  package func withInstalledVersion(in files: FileTree) throws(ConfigurationError) -> DaemonFlags {
    let installed: EngineVersion = installedEngineVersion(in: files)
    if installed == engineVersion { return self }
    return try DaemonFlags(arguments: arguments + [engineVersion.daemonFlag, installed.daemonFlag], isLenient: true)
  }
}
