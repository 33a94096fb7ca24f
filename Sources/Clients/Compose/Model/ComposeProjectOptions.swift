import DockerCLI
import SimBase

/// The global flags that select a project and control how its files are loaded.
struct ComposeProjectOptions {
  /// The project name given with `--project-name`.
  var name: String?
  var files: [String] = []
  var profiles: [String] = []
  /// The directory given with `--project-directory`.
  var folder: String?
  var environmentFiles: [String] = []
  /// Whether `--compatibility` was given.
  var isCompatible = false
  /// Whether resources that no service uses are kept (`--all-resources`).
  var keepsUnused = false
  /// Whether to behave as docker-compose 1.29, which joins names with `_` and accepts `version` without a warning.
  var isLegacy = false

  // Loading steps that flags of `config` can turn off.
  var interpolates = true
  var resolvesPaths = true
  var normalizes = true
  var checksConsistency = true
  var resolvesEnvironment = true
}

/// Finds a project's Compose files, directory and environment variables.
///
/// Source: compose-spec/compose-go `cli/options.go`; docker/compose `cmd/compose/compose.go` (`toProjectOptions`).
package struct ComposeFileLocator {
  package static let names = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"]
  static let overrides = [
    "compose.override.yml", "compose.override.yaml", "docker-compose.override.yml", "docker-compose.override.yaml",
  ]

  private(set) var environment: ComposeProjectVariables
  /// The absolute paths of the Compose files; `-` means standard input.
  private(set) var files: [String]
  private(set) var folder = ""
  private let host: any CLIHost

  init(_ options: ComposeProjectOptions, _ session: CLISession, _ notices: WarningPrinter) throws(CLIError) {
    host = session.host
    environment = ComposeProjectVariables(host: host)
    files = options.files
    folder = projectDirectory(options)
    try loadDotEnvFiles(options)
    if files.isEmpty, let list = environment["COMPOSE_FILE"], !list.isEmpty {
      let separator = environment["COMPOSE_PATH_SEPARATOR"].flatMap { $0.isEmpty ? nil : $0 } ?? ":"
      files = list.splitKeepingEmpty(separatedBy: separator)
    }
    if files.isEmpty { findComposeFiles(from: folder, warningPrinter: notices) }
    if files.isEmpty { throw CLIError("no configuration file provided: not found") }
    files = files.map { [host] in $0 == "-" ? $0 : cleanPath(host.absolutePath($0)) }
    folder = projectDirectory(options)
    try loadDotEnvFiles(options)
  }

  /// Returns `--project-directory`, else the directory of the first file, else the working directory.
  private func projectDirectory(_ options: ComposeProjectOptions) -> String {
    if let folder = options.folder, !folder.isEmpty { return cleanPath(host.absolutePath(folder)) }
    guard let first = files.first(where: { $0 != "-" }) else { return cleanPath(host.workingDirectory) }
    let parts = cleanPath(host.absolutePath(first)).split(separator: "/").dropLast()
    return "/" + parts.joined(separator: "/")
  }

  private mutating func loadDotEnvFiles(_ options: ComposeProjectOptions) throws(CLIError) {
    if !options.environmentFiles.isEmpty { return try environment.loadEnvFiles(options.environmentFiles) }
    if environment.isVariableTrue("COMPOSE_DISABLE_ENV_FILE") { return }
    let path = folder + "/.env"
    if host.fileExists(path), !host.isFolder(path) { try environment.loadEnvFiles([path]) }
  }

  /// Searches `start` and its parents for a Compose file, and for an override file beside it.
  private mutating func findComposeFiles(from start: String, warningPrinter: WarningPrinter) {
    var parts = start.split(separator: "/")
    func findFirstExistingFile(named names: [String], fileKindInWarning title: String) -> [String] {
      let folder = parts.isEmpty ? "/" : "/" + parts.joined(separator: "/") + "/"
      let all = names.map { folder + $0 }.filter { host.fileExists($0) }
      if all.count > 1 {
        warningPrinter.warn("Found multiple \(title) files with supported names: \(all.joined(separator: ", "))")
        warningPrinter.warn("Using \(all[0])")
      }
      return Array(all.prefix(1))
    }
    while true {
      files = findFirstExistingFile(named: Self.names, fileKindInWarning: "config")
      if !files.isEmpty {
        files += findFirstExistingFile(named: Self.overrides, fileKindInWarning: "override")
        return
      }
      if parts.popLast() == nil { return }
    }
  }
}

/// Returns `text` as a valid project name: lower-cased, with invalid characters removed.
func normalizeProjectName(_ text: String) -> String {
  let kept = text.lowercased().filter { $0.isASCII && ($0.isLetter || $0.isNumber || "_-".contains($0)) }
  return String(kept.drop { "_-".contains($0) })
}
