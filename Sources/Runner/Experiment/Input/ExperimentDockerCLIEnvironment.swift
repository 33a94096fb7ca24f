import DockerCLI
import EngineTypes
import SimBase
import SimServers

/// The environment of the built-in docker CLI during an experiment: its files, its variables, and one engine.
///
/// It never sees the user's Docker configuration. A secret, config or `env_file` that is missing gets a placeholder.
final class ExperimentDockerCLIEnvironment: CLIHost {
  private let input: ExperimentInputReader
  private let variables: SortedMap<String, String>
  private let engine: (any EngineClient)?
  /// File contents that docker reads in place of the user's files, by absolute path.
  var substitutes: SortedMap<String, [UInt8]>
  /// For each stack, the paths of the stack files that the experiment has generated. Their contents are in
  /// `substitutes`.
  var generatedFiles: SortedMap<String, [String]> = [:]
  private(set) var missingFiles: [String] = []
  private(set) var unsetVariables: [String] = []
  private(set) var errors: [UInt8] = []
  /// What docker reads from its standard input.
  var standardInput: [UInt8]?

  /// Creates the environment in which the built-in docker CLI runs. If `engine` is nil, the CLI can only read stack
  /// files, and any missing files and variables are recorded.
  init(
    _ input: ExperimentInputReader, variables: SortedMap<String, String>, substitutes: SortedMap<String, [UInt8]> = [:],
    engine: (any EngineClient)? = nil
  ) {
    self.input = input
    self.variables = variables
    self.substitutes = substitutes
    self.engine = engine
  }

  /// Adds a file that docker reads after the stack's own files.
  func addGeneratedFile(_ text: String, toStack stack: String) {
    let path = "/swarmlab-\(stack)-\(generatedFiles[stack]?.count ?? 0).yml"
    substitutes[path] = Array(text.utf8)
    generatedFiles[stack, default: []].append(path)
  }

  func composeFilePaths(of stack: ExperimentSpec.Stack) -> [String] { stack.files + (generatedFiles[stack.name] ?? []) }

  func deploy(_ stack: ExperimentSpec.Stack) throws(ExperimentError) {
    try runDocker(["stack", "deploy", "--detach"] + composeFilePaths(of: stack).flatMap { ["-c", $0] } + [stack.name])
  }

  /// Runs a docker command. If it fails, throws the last line of its standard error.
  func runDocker(_ arguments: [String]) throws(ExperimentError) {
    errors = []
    if DockerCommandLine.run(arguments, in: self) == 0 { return }
    let message = String(decoding: errors, as: UTF8.self).split(separator: "\n").last ?? ""
    throw .cannotTell("`docker \(arguments.prefix(2).joined(separator: " "))` failed: \(message)")
  }

  func readFile(_ path: String) throws(HostFileError) -> [UInt8] { try readFile(path, as: .archive) }

  func readFile(_ path: String, as kind: InputKind) throws(HostFileError) -> [UInt8] {
    if let bytes = substitutes[input.absolutePath(path)] { return bytes }
    do { return try input.readFile(path, as: kind) } catch {
      if error.isRefusal || engine != nil || input.listFolder(path) != nil { throw error }
      missingFiles.append(path)
      substitutes[input.absolutePath(path)] = PlaceholderFile.contents
      return PlaceholderFile.contents
    }
  }

  func environmentVariable(_ name: String) -> String? {
    let value = variables[name] ?? input.environmentVariable(name)
    if value == nil, !unsetVariables.contains(name) { unsetVariables.append(name) }
    return value
  }

  func makeEngineClient(for host: String?) throws(EngineUnreachableError) -> any EngineClient {
    guard let engine else { throw EngineUnreachableError(reason: "there is no engine yet") }
    return engine
  }

  func write(_ bytes: [UInt8], to stream: CLIStandardStream) { if stream == .error { errors += bytes } }
  func readInput() -> [UInt8]? { standardInput.take() }
  func isTerminal(_ stream: CLIStandardStream) -> Bool { false }
  var terminalSize: (columns: Int, rows: Int)? { nil }
  var workingDirectory: String { input.recorded.workingDirectory }
  var isInterrupted: Bool { false }

  func fileExists(_ path: String) -> Bool { substitutes.contains(path) || input.recorded.files.contains(path) }
  func isFolder(_ path: String) -> Bool { input.recorded.folders.contains(path) }
  func listDirectory(_ folder: String) -> [String] { input.recorded.folders[folder] ?? [] }
  func fileMode(_ path: String) -> UInt16? { nil }

  private static let readOnly: HostFileError = HostFileError(reason: "read-only file system")
  func writeFile(_ path: String, contents bytes: [UInt8]) throws(HostFileError) { throw Self.readOnly }
  func makeFolder(_ path: String) throws(HostFileError) { throw Self.readOnly }
  func setMode(of path: String, to mode: UInt16) throws(HostFileError) { throw Self.readOnly }
}
