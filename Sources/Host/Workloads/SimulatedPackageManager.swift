import Shell
import SimBase

/// Simulates `apk` and `apt-get` in a running container. Installing a package makes its tools available.
///
/// **Differs from Docker:** every package exists and installs instantly without dependencies, and none can be removed.
public enum SimulatedPackageManager {
  /// The file that lists a container's installed packages, one per line.
  public static let listPath = "/var/lib/packages"

  /// Returns the packages that have been installed in a container.
  public static func installedPackages(in files: FileTree) -> [String] {
    (files.readText(listPath) ?? "").split(separator: "\n").map(String.init)
  }

  public static func hasInstalled(_ tool: String, in files: FileTree) -> Bool {
    installedPackages(in: files).contains { toolsProvided(byPackage: $0).contains(LocallyBuiltImage.baseName(tool)) }
  }

  /// Returns the packages that an install command names.
  static func parsePackageNames(in commandLine: [String]) -> [String] {
    commandLine.drop { !["install", "add", "i"].contains($0) }.dropFirst().filter { !$0.hasPrefix("-") }
      .map { String($0.prefix { $0 != "=" }) }
  }

  /// Runs a package manager command and returns its output.
  public static func run(_ commandLine: [String], on files: inout FileTree, at now: Instant) throws(FileError) -> String
  {
    let before = installedPackages(in: files)
    let isAlpines = commandLine.first.map(LocallyBuiltImage.baseName) == "apk"
    let new = parsePackageNames(in: commandLine).filter { !before.contains($0) }
    var text = isAlpines ? "" : "Reading package lists...\n"
    for (index, name) in new.enumerated() {
      for folder in ["/usr/bin", "/var/lib"] { try files.makeDirectory(folder, createsParents: true, at: now) }
      try files.append(listPath, contents: Array((name + "\n").utf8), at: now)
      // Create an empty file for each tool, so that shells that are already running find it.
      let knownTools = Persona.StandardToolSet.hosted + Persona.StandardToolSet.optionalApplets
      for tool in toolsProvided(byPackage: name) where knownTools.contains(tool) {
        try files.write("/usr/bin/" + tool, contents: [], mode: 0o755, at: now)
      }
      text += isAlpines ? "(\(index + 1)/\(new.count)) Installing \(name)\n" : "Setting up \(name) ...\n"
    }
    if isAlpines { text += "OK: \(before.count + new.count) packages added\n" }
    return commandLine.contains { ["-q", "-qq", "--quiet"].contains($0) } ? "" : text
  }

  /// Returns the tools that a package provides.
  static func toolsProvided(byPackage package: String) -> [String] { [package] + (toolsOfPackages[package] ?? []) }

  private static let toolsOfPackages = SortedMap<String, [String]>([
    ("bind-tools", ["dig", "nslookup"]), ("dnsutils", ["dig", "nslookup"]), ("iproute2", ["ip", "ss"]),
    ("apache2-utils", ["ab", "htpasswd"]), ("redis-tools", ["redis-cli"]),
    ("iputils-ping", ["ping"]), ("net-tools", ["ifconfig", "netstat", "route"]), ("netcat", ["nc"]),
    ("netcat-openbsd", ["nc"]), ("procps", ["ps", "top", "pgrep", "pkill", "uptime", "free"]),
    ("redis", ["redis-server", "redis-cli"]), ("redis-server", ["redis-cli"]),
    ("apache2", ["apache2ctl", "apachectl"]),
    ("bind9-dnsutils", ["dig", "nslookup"]), ("inetutils-ping", ["ping"]), ("nodejs", ["node"]),
    ("postgresql-client", ["pg_dump", "pg_isready", "psql"]), ("python3-pip", ["pip", "pip3"]),
    ("py3-pip", ["pip", "pip3"]),
    // The file of `pip install -r` is not read, so it provides the usual servers.
    ("requirements.txt", ["flask", "gunicorn", "uvicorn"]),
  ])
}

extension Persona {
  /// Returns this persona with the tools of these packages added.
  public func withPackagesInstalled(_ packages: [String]) -> Persona {
    var persona = self
    persona.extraTools += packages.flatMap(SimulatedPackageManager.toolsProvided)
    return persona
  }
}
