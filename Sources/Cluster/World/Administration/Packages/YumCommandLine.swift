import Engine
import EngineTypes
import SimBase

/// The arguments of `yum` or `dnf`, with the packages as apt names them.
///
/// Source: rpm-software-management/dnf `doc/command_ref.rst`.
struct YumCommandLine {
  private(set) var verb: String = ""
  private(set) var names: [String] = []
  private var options: [String] = []
  private var exclusions: [String] = []

  private static let optionsWithValue: [String] = [
    "-x", "--exclude", "-c", "--config", "-d", "-e", "--enablerepo", "--disablerepo", "--repo", "--setopt",
  ]

  init(_ arguments: [String]) {
    var rest: ArraySlice<String> = arguments[...]
    while let word = rest.popFirst() {
      guard word.hasPrefix("-") else {
        if verb.isEmpty { verb = word } else { names.append(word) }
        continue
      }
      let parts: [String] = word.split(separator: "=", maxSplits: 1).map(String.init)
      let option: String = parts[0]
      options.append(option)
      guard Self.optionsWithValue.contains(option), let value = parts.dropFirst().first ?? rest.popFirst() else {
        continue
      }
      if option == "-x" || option == "--exclude" { exclusions += value.split(separator: ",").map(String.init) }
    }
  }

  /// Whether an option keeps Docker's packages as they are. The lab has no security advisories for them.
  var leavesDockerAlone: Bool { options.contains(where: ["--assumeno", "--downloadonly", "--security"].contains) }

  /// The named packages that are no part of a container engine.
  var otherPackages: [String] {
    names.filter { name in
      !["docker", "containerd", "moby", "podman", "runc"].contains(where: name.hasPrefix) && !name.contains("/")
    }
  }

  /// Returns apt's `NAME` or `NAME=VERSION` for each package of Docker that the command changes. Held ones are left out.
  func dockerRequests(in database: NodePackageDatabase) -> [String] {
    let kept: [DockerPackage] = (exclusions + database.holds).flatMap(DockerPackage.matching)
    let upgradesAll: Bool = names.isEmpty && (verb == "update" || verb == "upgrade")
    return (upgradesAll ? database.upgradablePackages.map(\.rawValue) : names).flatMap { spec -> [String] in
      // A package is written as NAME[-[EPOCH:]VERSION[-RELEASE]][.ARCHITECTURE].
      let match = spec.prefixMatch(of: /(.+?)-(?:\d+:)?(\d+(?:\.\d+)*)/)
      let name: String = match.map { String($0.1) } ?? spec.replacing(/\.(x86_64|aarch64)$/, with: "")
      return DockerPackage.matching(name).filter { !kept.contains($0) }.map { package in
        request(for: package, version: match?.2)
      }
    }
  }

  private func request(for package: DockerPackage, version: Substring?) -> String {
    let oldest: String = package.availableVersions[package.availableVersions.count - 1]
    guard let version else { return verb == "downgrade" ? "\(package.rawValue)=\(oldest)" : package.rawValue }
    let epoch: String = oldest.firstIndex(of: ":").map { String(oldest[...$0]) } ?? ""
    return "\(package.rawValue)=\(epoch)\(version)*"
  }
}
