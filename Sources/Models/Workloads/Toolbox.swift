import ImageCatalog
import SimBase

// The standard commands that images have. The simulated shell implements most, and the engine runs the rest.

extension Persona.StandardToolSet {
  static let everywhere: Set<String> = [
    "[", "arch", "awk", "base64", "basename", "cat", "chmod", "chown", "cp", "cut", "date", "dd", "df", "dirname", "du",
    "echo",
    "egrep", "env", "expr", "false", "fgrep", "find", "grep", "gzip", "head", "hostname", "id", "kill", "ln", "ls",
    "md5sum", "mkdir", "mktemp", "mount", "mv", "nl", "nohup", "nproc", "paste", "printenv", "printf", "pwd",
    "readlink",
    "realpath", "rev", "rm", "rmdir", "sed", "seq", "sh", "sha256sum", "sleep", "sort", "stat", "sync", "tac", "tail",
    "tar", "tee", "test", "timeout", "touch", "tr", "true", "tty", "uname", "uniq", "wc", "which", "whoami", "xargs",
    "yes", "addgroup", "adduser", "sysctl", "diff", "more", "gunzip", "pidof", "zcat",
  ]
  static let busyboxOnly: Set<String> = [
    "arp", "ash", "busybox", "clear", "crond", "free", "httpd", "ifconfig", "ip", "less", "nc", "netstat",
    "nslookup", "pgrep", "ping", "pkill", "ps", "route", "strings", "telnet", "time", "top", "traceroute", "uptime",
    "usleep", "vi", "watch", "wget",
  ]
  static let debianOnly: Set<String> = ["apt", "apt-get", "bash", "dash", "getent", "groupadd", "useradd"]

  static func isStandard(_ name: String) -> Bool {
    everywhere.contains(name) || busyboxOnly.contains(name) || debianOnly.contains(name)
  }

  /// The shell's applets that a container has only if its image or a package provides them.
  static let optionalApplets: [String] = ["jq", "less"]

  /// The names of the tools that are neither shell builtins nor applets. The shell asks the container engine to run
  /// them.
  static let hosted: [String] =
    [
      "ab", "apachectl", "apk", "apt", "apt-get", "arp", "clear", "curl", "df", "dig", "docker", "du", "free", "getent",
      "healthcheck.sh", "hostname",
      "httpd", "ifconfig", "ip", "mariadb", "mariadb-admin", "mongo", "mongosh", "mount", "mysql", "mysqladmin", "nc",
      "netstat", "node", "nslookup", "pg_isready", "pgrep", "php", "ping", "pkill", "ps", "psql", "python", "python3",
      "rabbitmq-diagnostics", "rabbitmqctl", "redis-cli", "route", "ruby", "ss", "telnet", "top", "traceroute",
      "uptime",
      "wget", "pidof", "keydb-cli", "valkey-cli", "scp", "ssh",
    ] + NodeAdminCommands.names

  /// Tools that catch signals to restore the terminal and then exit, even as PID 1.
  /// Source: busybox `procps/top.c` (`sig_catcher`).
  static let exitingOnSignal: [String] = ["top"]
}

extension Persona {
  /// Returns whether the image has a tool with this name.
  public func hasTool(named name: String) -> Bool {
    if extraTools.contains(name) || ownTools.contains(name) { return true }
    if name == "apk" { return isOnAlpine }
    switch toolbox {
    case .none: return false
    case .busybox: return StandardToolSet.everywhere.contains(name) || StandardToolSet.busyboxOnly.contains(name)
    case .debian: return StandardToolSet.everywhere.contains(name) || StandardToolSet.debianOnly.contains(name)
    }
  }

  /// Returns whether a command's first word names a tool that the lab implements, such as `curl` or `bash`.
  public static func isWellKnownTool(_ word: String) -> Bool {
    let name: String = LocallyBuiltImage.baseName(word)
    if interpreters.contains(name) { return false }
    return StandardToolSet.isStandard(name) || ["curl", "dig", "ss"].contains(name)
  }

  /// The optional applets that the image lacks.
  var uninstalledApplets: [String] { StandardToolSet.optionalApplets.filter { !hasTool(named: $0) } }

  /// The names of the image's tools and programs that the simulated shell does not implement, and so runs as external
  /// commands.
  var hostedTools: [String] {
    var listed: [String] = runsAnything ? catalogModel?.ownTools ?? [] : ownTools
    if isForBuilding { listed += extraTools.filter { !StandardToolSet.isStandard($0) } }
    listed.removeAll(where: ImageTools.applets.contains)
    let programs: [String] = binaries.flatMap { $0.arguments == nil ? $0.names : [] }
    return StandardToolSet.hosted.filter { hasTool(named: $0) } + listed + programs
  }
}
