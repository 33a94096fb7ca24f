import SimBase

/// An invocation of a known program that prints something and exits instead of serving, such as `--version` or a
/// configuration test.
///
/// **Differs from Docker:** a configuration test always passes, and the version comes from the image's tag, with
/// missing components set to zero.
struct InformationalCommand {
  /// The flags or subcommands that trigger this output.
  var words: [String]
  /// The output text, in which `{version}` is replaced by the program's version.
  var answer: String
  /// Whether the output goes to standard error.
  var isComplaint = false

  /// Returns the program that prints the output for this command line; nil if it is not an informational command.
  static func makeProgram(_ words: [String], in persona: Persona) -> SimulatedProgram? {
    guard words.count > 1, let name = words.first.map(LocalImage.baseName), let page = knownPrograms[name] else {
      return nil
    }
    guard let asked = page.inquiries.first(where: { $0.words.contains(words[1]) }) else { return nil }
    let isOwn = LocalImage.baseName(persona.name) == page.image
    let version = isOwn ? persona.release ?? page.version : page.version
    let text = asked.answer.replacing("{version}", with: version)
    let check =
      name == "nginx" && ["-t", "-s"].contains(words[1])
      ? [ProgramStep.checkProxy(reloads: words.last == "reload")] : []
    return SimulatedProgram(
      prologue: check + [asked.isComplaint ? .writeError(text) : .print(text)], ending: .exit(0), onStop: .none)
  }

  /// The version and informational commands of one program.
  private struct ProgramInfo {
    /// The program's official image.
    var image: String
    /// The newest version.
    var version: String
    var inquiries: [InformationalCommand]

    init(_ image: String, _ version: String, _ inquiries: InformationalCommand...) {
      self.image = image
      self.version = version
      self.inquiries = inquiries
    }
  }

  private static func makeVersionCommand(_ text: String, _ words: String...) -> InformationalCommand {
    InformationalCommand(words: ["--version"] + words, answer: text)
  }

  private static let knownPrograms: SortedMap<String, ProgramInfo> = {
    let nginx = ProgramInfo(
      "nginx", "1.29.3",
      InformationalCommand(words: ["-v", "-V"], answer: "nginx version: nginx/{version}", isComplaint: true),
      InformationalCommand(
        words: ["-t"],
        answer: "nginx: the configuration file /etc/nginx/nginx.conf syntax is ok\n"
          + "nginx: configuration file /etc/nginx/nginx.conf test is successful", isComplaint: true),
      InformationalCommand(words: ["-s"], answer: "[notice] 30#30: signal process started", isComplaint: true))
    let httpd = ProgramInfo(
      "httpd", "2.4.65",
      InformationalCommand(
        words: ["-v"], answer: "Server version: Apache/{version} (Unix)\nServer built:   Jul 23 2025 23:21:04"),
      InformationalCommand(words: ["-t", "configtest"], answer: "Syntax OK", isComplaint: true))
    let python = ProgramInfo("python", "3.13.7", makeVersionCommand("Python {version}", "-V"))
    let postgres = "(PostgreSQL) {version}"
    var manual: SortedMap<String, ProgramInfo> = [
      "nginx": nginx, "python": python, "python3": python,
      "node": ProgramInfo("node", "22.20.0", makeVersionCommand("v{version}", "-v")),
      "npm": ProgramInfo("", "10.9.3", makeVersionCommand("{version}", "-v")),
      "redis-server": ProgramInfo(
        "redis", "8.2.1",
        makeVersionCommand("Redis server v={version} sha=00000000:1 malloc=jemalloc-5.3.0 bits=64", "-v")),
      "mysqld": ProgramInfo(
        "mysql", "9.4.0",
        makeVersionCommand("/usr/sbin/mysqld  Ver {version} for Linux on x86_64 (MySQL Community Server - GPL)", "-V")),
      "mariadbd": ProgramInfo(
        "mariadb", "12.0.2",
        makeVersionCommand(
          "mariadbd  Ver {version}-MariaDB-ubu2404 for debian-linux-gnu on x86_64 (mariadb.org binary)", "-V")),
      "mongod": ProgramInfo("mongo", "8.2.1", makeVersionCommand("db version v{version}")),
      "memcached": ProgramInfo("memcached", "1.6.39", makeVersionCommand("memcached {version}", "-V")),
      "traefik": ProgramInfo(
        "traefik", "3.5.3", makeVersionCommand("Version:      {version}\nCodename:     chabichou", "version")),
      "registry": ProgramInfo(
        "registry", "3.0.0",
        makeVersionCommand("/bin/registry github.com/distribution/distribution/v3 v{version}", "-v")),
    ]
    for name in ["httpd", "apachectl"] { manual[name] = httpd }
    for name in ["postgres", "psql", "pg_isready", "pg_dump"] {
      manual[name] = ProgramInfo("postgres", "18.0", makeVersionCommand("\(name) \(postgres)", "-V"))
    }
    return manual
  }()
}
