import Engine
import EngineTypes
import SimBase

/// The commands that only read the package database. Source: apt 3.0; dpkg 1.22.
extension NodePackageDatabase {
  private var source: String { "\(Self.repository) trixie/stable \(architecture) Packages" }

  /// Runs `apt-cache madison`, `apt-cache policy` or `apt policy`.
  func describeVersions(_ command: NodeAdminCommand) throws(NodeAdminCommandError) -> String {
    let operands: [String] = try command.parse(ToolSyntax("q|quiet")).operands
    guard operands.count > 1, ["madison", "policy"].contains(operands[0]) else {
      throw command.unsupportedError(
        "this form", use: "use `apt-cache madison docker-ce` or `apt-cache policy docker-ce`")
    }
    var text: String = ""
    for package in try packages(matching: operands.dropFirst(), command: command) {
      if operands[0] == "policy" {
        text += policy(of: package)
      } else {
        text += package.availableVersions.map { "\(package.rawValue.leftPadded(to: 10)) | \($0) | \(source)\n" }
          .joined()
      }
    }
    return text
  }

  /// Runs `apt list`.
  func list(_ command: NodeAdminCommand) throws(NodeAdminCommandError) -> String {
    let options = try command.parse(ToolSyntax("a|all-versions i|installed u|upgradable|upgradeable q|quiet"))
    var text: String = options.allValues(of: "q").count > 1 ? "" : "Listing...\n"
    for package in try packages(matching: options.operands.dropFirst(), command: command) {
      let installed: String = installedVersion(of: package)
      let candidate: String = candidate(of: package)
      if options.hasOption("u"), candidate == installed { continue }
      let shown: [String] =
        options.hasOption("a") ? package.availableVersions : [options.hasOption("i") ? installed : candidate]
      for version in shown {
        text += "\(package.rawValue)/trixie\(version == installed ? ",now" : "") \(version) \(architecture)"
        if version == installed {
          text += candidate == installed ? " [installed]" : " [installed,upgradable to: \(candidate)]"
        } else if version == candidate {
          text += " [upgradable from: \(installed)]"
        }
        text += "\n"
      }
    }
    return text
  }

  /// Runs `dpkg -l`, `dpkg --get-selections` or `dpkg --print-architecture`.
  func runDpkg(_ command: NodeAdminCommand) throws(NodeAdminCommandError) -> String {
    if command.arguments == ["--print-architecture"] { return "\(architecture)\n" }
    let patterns: ArraySlice<String> = command.arguments.dropFirst()
    guard ["-l", "--list", "--get-selections"].contains(command.arguments.first),
      !patterns.contains(where: { $0.hasPrefix("-") })
    else {
      throw command.unsupportedError(
        "this form",
        use: "there are -l, --get-selections and --print-architecture; change packages with apt-get and apt-mark")
    }
    if command.arguments[0] == "--get-selections" {
      let names: [String] = (DockerPackage.allCases.map(\.rawValue) + otherPackages).sorted()
      return names.filter { name in patterns.isEmpty || patterns.contains { PathPattern($0).matches(name) } }
        .map { "\($0)\t\t\t\t\(holds.contains($0) ? "hold" : "install")\n" }.joined()
    }
    let rows: [[String]] = try packages(matching: patterns, command: command).map {
      [holds.contains($0.rawValue) ? "hi" : "ii", $0.rawValue, installedVersion(of: $0), architecture.rawValue]
    }
    return ([["||/", "Name", "Version", "Architecture"]] + rows).map { row -> String in
      "\(row[0].padded(to: 4))\(row[1].padded(to: 26))\(row[2].padded(to: 28))\(row[3])\n"
    }.joined()
  }

  /// Returns Docker's packages that match the patterns, or all of them if there is no pattern.
  private func packages(matching patterns: ArraySlice<String>, command: NodeAdminCommand) throws(NodeAdminCommandError)
    -> [DockerPackage]
  {
    var found: [DockerPackage] = patterns.isEmpty ? DockerPackage.allCases : []
    for pattern in patterns {
      let matches: [DockerPackage] = DockerPackage.matching(pattern)
      if matches.isEmpty {
        throw command.unsupportedError("the version of \(pattern)", use: "`apt list` shows the packages that have one")
      }
      found += matches.filter { !found.contains($0) }
    }
    return found
  }

  private func policy(of package: DockerPackage) -> String {
    let installed: String = installedVersion(of: package)
    var text: String =
      "\(package.rawValue):\n  Installed: \(installed)\n  Candidate: \(candidate(of: package))\n  Version table:\n"
    for version in package.availableVersions {
      text += " \(version == installed ? "***" : "   ") \(version) \(priority(of: package, version: version))\n"
      text += "        500 \(source)\n"
      if version == installed { text += "        100 /var/lib/dpkg/status\n" }
    }
    return text
  }
}

extension DockerPackage {
  /// Returns the packages that a name or a glob pattern selects.
  static func matching(_ pattern: String) -> [DockerPackage] {
    allCases.filter { PathPattern(pattern).matches($0.rawValue) }
  }
}
