import DockerCLI
import EngineTypes
import SimBase

/// An in-memory environment for the CLI.
final class TestHost: CLIHost {
  var output: [UInt8] = []
  var errors: [UInt8] = []
  /// Standard output and standard error, interleaved as on a terminal.
  var screen: [UInt8] = []
  var input: [UInt8] = []
  var files: [String: String] = [:]
  var variables: [String: String] = ["HOME": "/home/me"]
  var terminalSize: (columns: Int, rows: Int)?
  var workingDirectory = "/home/me/shop"
  /// Whether ^C has been pressed, asked anew each time.
  var interrupted: () -> Bool = { false }
  var engine: MemoryEngine?

  var isInterrupted: Bool { interrupted() }

  func write(_ bytes: [UInt8], to stream: CLIStandardStream) {
    if stream == .error { errors += bytes } else { output += bytes }
    screen += bytes
  }

  func readInput() -> [UInt8]? {
    defer { input = [] }
    return input.isEmpty ? nil : input
  }

  func isTerminal(_ stream: CLIStandardStream) -> Bool { terminalSize != nil }

  func readFile(_ path: String) throws(HostFileError) -> [UInt8] {
    guard let text = files[path] else { throw HostFileError(reason: "no such file or directory") }
    return Array(text.utf8)
  }

  func writeFile(_ path: String, contents bytes: [UInt8]) throws(HostFileError) {
    files[path] = String(decoding: bytes, as: UTF8.self)
  }

  func makeFolder(_ path: String) throws(HostFileError) {}
  func fileMode(_ path: String) -> UInt16? { fileExists(path) ? 0o644 : nil }
  func setMode(of path: String, to mode: UInt16) throws(HostFileError) {}
  func isFolder(_ path: String) -> Bool { files.keys.contains { $0.hasPrefix(path + "/") } }
  func fileExists(_ path: String) -> Bool { files[path] != nil || isFolder(path) }

  func listDirectory(_ folder: String) -> [String] {
    let names = files.keys.filter { $0.hasPrefix(folder + "/") }.compactMap {
      $0.dropFirst(folder.count + 1).split(separator: "/").first.map(String.init)
    }
    return Set(names).sorted()
  }

  func environmentVariable(_ name: String) -> String? { variables[name] }

  func makeEngineClient(for host: String?) throws(EngineUnreachableError) -> any EngineClient {
    guard let engine else { throw EngineUnreachableError(reason: "nobody there") }
    return engine
  }
}
