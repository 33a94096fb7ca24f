import Engine
import EngineTypes
import SimBase

/// The changes that one `apt-get install` or `upgrade` makes, with apt's words for them.
///
/// **Differs from apt:** the package lists are always current, and there are no dependencies. Nothing is asked: the
/// answer is taken as yes, but as no for a held package.
///
/// Source: apt `apt-private/private-install.cc`.
struct AptTransaction {
  struct Change {
    let package: DockerPackage
    let version: String
  }

  private(set) var changes: [Change] = []
  /// The packages to install that are not Docker's.
  private(set) var newPackages: [String] = []
  /// The lines in which the lab says where it departs from the request.
  private(set) var notices: String = ""
  private var keptBack: [String] = []
  private var remarks: String = ""
  private let database: NodePackageDatabase
  private let options: ParsedToolArguments

  /// Plans a command whose first operand is `install`, `reinstall` or a kind of upgrade.
  init(_ options: ParsedToolArguments, in database: NodePackageDatabase) throws(NodeAdminCommandError) {
    self.options = options
    self.database = database
    var named: [DockerPackage] = []
    for request in options.operands.dropFirst() {
      let name = String(request.prefix { !"=/:".contains($0) })
      let suffix: Substring = request.dropFirst(name.count)
      guard name.first?.isLetter == true || name.first?.isNumber == true, name.last != "-",
        suffix.isEmpty || suffix.first == "="
      else {
        throw Self.error("'\(request)' is not modelled; name a package as NAME or NAME=VERSION")
      }
      let version: String? = suffix.isEmpty ? nil : String(suffix.dropFirst())
      let packages: [DockerPackage] = DockerPackage.matching(name)
      if packages.isEmpty { try addOtherPackage(name, version: version) }
      for package in packages { try add(package, version: version) }
      named += packages
    }
    guard options.operands[0].hasSuffix("upgrade") else { return }
    for package in database.upgradablePackages where !named.contains(package) {
      if database.holds.contains(package.rawValue) {
        keptBack.append(package.rawValue)
      } else {
        try add(package, version: nil)
      }
    }
  }

  private var downgraded: [String] {
    changes.filter { database.isDowngrade(of: $0.package, to: $0.version) }.map(\.package.rawValue)
  }

  var changedHolds: [String] { changes.map(\.package.rawValue).filter(database.holds.contains) }

  /// What apt prints before it changes anything.
  var summary: String {
    let replaced: [String] = changes.filter { $0.version != database.installedVersion(of: $0.package) }.map(
      \.package.rawValue)
    let upgraded: [String] = replaced.filter { !downgraded.contains($0) }
    let lists: [(title: String, names: [String])] = [
      ("NEW packages will be installed", newPackages), ("packages have been kept back", keptBack),
      ("held packages will be changed", changedHolds), ("packages will be upgraded", upgraded),
      ("packages will be DOWNGRADED", downgraded),
    ]
    var text: String = remarks
    for (title, names) in lists where !names.isEmpty {
      text += "The following \(title):\n  \(names.sorted().joined(separator: " "))\n"
    }
    text += "\(upgraded.count) upgraded, \(newPackages.count) newly installed, "
    if changes.count > replaced.count { text += "\(changes.count - replaced.count) reinstalled, " }
    if !downgraded.isEmpty { text += "\(downgraded.count) downgraded, " }
    return text
      + "0 to remove and \(database.upgradablePackages.count { !replaced.contains($0.rawValue) }) not upgraded.\n"
  }

  /// Why apt does not go on; nil if it does.
  var refusal: String? {
    let assumesYes: Bool = options.hasOption("y") || options.allValues(of: "q").count > 1
    if options.hasOption("force-yes") { return nil }
    if assumesYes, !downgraded.isEmpty, !options.hasOption("allow-downgrades") {
      return "E: Packages were downgraded and -y was used without --allow-downgrades.\n"
    }
    if changedHolds.isEmpty || options.hasOption("allow-change-held-packages") { return nil }
    if assumesYes { return "E: Held packages were changed and -y was used without --allow-change-held-packages.\n" }
    return options.hasOption("s")
      ? nil : "Abort.\nswarmlab: apt cannot ask here; `apt-mark unhold` releases a held package\n"
  }

  /// What apt prints while it makes the changes, or in their place with `--simulate`.
  var progress: String {
    if options.hasOption("s") {
      let lines: [String] = changes.map {
        "Inst \($0.package.rawValue) [\(database.installedVersion(of: $0.package))] (\($0.version))\n"
      }
      return lines.joined() + newPackages.map { "Inst \($0)\n" }.joined()
    }
    return (newPackages + changes.map { "\($0.package.rawValue) (\($0.version))" }).map { "Setting up \($0) ...\n" }
      .joined()
  }

  private mutating func add(_ package: DockerPackage, version wanted: String?) throws(NodeAdminCommandError) {
    var version: String = database.candidate(of: package)
    if let wanted { version = try findVersion(wanted, of: package) }
    changes.removeAll { $0.package == package }
    let reinstalls: Bool = options.hasOption("reinstall") || options.operands[0] == "reinstall"
    if options.hasOption("no-upgrade") {
      remarks += "Skipping \(package.rawValue), it is already installed and upgrade is not set.\n"
    } else if version == database.installedVersion(of: package), !reinstalls {
      remarks += "\(package.rawValue) is already the newest version (\(version)).\n"
    } else {
      changes.append(Change(package: package, version: version))
    }
  }

  /// Returns the version that matches, or else the nearest one to a version that the real repository could have.
  private mutating func findVersion(_ wanted: String, of package: DockerPackage) throws(NodeAdminCommandError) -> String
  {
    let available: [String] = package.availableVersions
    if let match = available.first(where: PathPattern(wanted).matches) { return match }
    let isWellFormed: Bool =
      wanted.hasPrefix("5:") == available[0].hasPrefix("5:") && wanted.contains(where: "-*".contains)
    guard isWellFormed, let major = SoftwareVersion(String(wanted.prefix { !".*".contains($0) }))?.numbers.first else {
      throw Self.error(
        "Version '\(wanted)' for '\(package.rawValue)' was not found\n"
          + "swarmlab: `apt-cache madison \(package.rawValue)` lists the versions")
    }
    let nearest: String =
      available.first { SoftwareVersion($0)?.numbers.first ?? 0 <= major } ?? available[available.count - 1]
    notices +=
      "swarmlab: \(package.rawValue) \(wanted) is not simulated; the nearest version, \(nearest), is used instead\n"
    return nearest
  }

  private mutating func addOtherPackage(_ name: String, version: String?) throws(NodeAdminCommandError) {
    if ["docker", "docker-cli", "docker.io", "docker-engine", "moby-engine"].contains(name) {
      let advice: String = "a node's Docker is the package docker-ce, and \(name) does not replace it"
      if version != nil || options.hasOption("only-upgrade") { throw Self.error(advice) }
      notices += "swarmlab: \(advice)\n"
      return
    }
    if let meant = closestMatch(to: name, among: DockerPackage.allCases.map(\.rawValue), within: 2) {
      throw Self.error("Unable to locate package \(name)\nswarmlab: did you mean \(meant)?")
    }
    if version != nil { notices += "swarmlab: the versions of \(name) are not modelled\n" }
    if database.isInstalled(name) {
      remarks += "\(name) is already the newest version.\n"
    } else if options.hasOption("only-upgrade") {
      remarks += "Skipping \(name), it is not installed and only upgrades are requested.\n"
    } else if !newPackages.contains(name) {
      newPackages.append(name)
    }
  }

  static func error(_ text: String) -> NodeAdminCommandError { NodeAdminCommandError(message: "E: " + text, code: 100) }
}
