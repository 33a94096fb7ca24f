import DockerCLI
import EngineTypes
import SimBase

/// An in-memory environment for the CLI: files, environment variables, input and captured output.
final class FakeHost: CLIHost {
  var output: [UInt8] = []
  var errors: [UInt8] = []
  var input: [UInt8] = []
  var files: [String: [UInt8]] = [:]
  var modes: [String: UInt16] = [:]
  var variables: [String: String] = ["HOME": "/root"]
  var terminals: Set<Int> = []
  var terminalSize: (columns: Int, rows: Int)?
  var workingDirectory = "/work"
  var isInterrupted = false
  /// The engine that every address reaches; nil makes connections fail.
  var engine: FakeEngine?
  var engines: [String: FakeEngine] = [:]
  /// The TLS credentials that the client last presented.
  var shown: DockerTLSCredentials?
  var shownTo: String?

  var outputText: String { String(decoding: output, as: UTF8.self) }
  var errorText: String { String(decoding: errors, as: UTF8.self) }

  func write(_ bytes: [UInt8], to stream: CLIStandardStream) {
    if stream == .error { errors += bytes } else { output += bytes }
  }

  func readInput() -> [UInt8]? {
    defer { input = [] }
    return input.isEmpty ? nil : input
  }

  func isTerminal(_ stream: CLIStandardStream) -> Bool {
    terminals.contains(stream == .input ? 0 : stream == .output ? 1 : 2)
  }

  func readFile(_ path: String) throws(HostFileError) -> [UInt8] {
    guard let bytes = files[path] else { throw HostFileError(reason: "no such file or directory") }
    return bytes
  }

  func writeFile(_ path: String, contents bytes: [UInt8]) throws(HostFileError) { files[path] = bytes }
  func makeFolder(_ path: String) throws(HostFileError) {}
  func fileMode(_ path: String) -> UInt16? { fileExists(path) ? modes[path] ?? (isFolder(path) ? 0o755 : 0o644) : nil }
  func setMode(of path: String, to mode: UInt16) throws(HostFileError) { modes[path] = mode }
  func isFolder(_ path: String) -> Bool { files.keys.contains { $0.hasPrefix(path + "/") } }
  func fileExists(_ path: String) -> Bool { files[path] != nil || files.keys.contains { $0.hasPrefix(path + "/") } }
  func listDirectory(_ folder: String) -> [String] {
    let names = files.keys.filter { $0.hasPrefix(folder + "/") }.compactMap {
      $0.dropFirst(folder.count + 1).split(separator: "/").first.map(String.init)
    }
    return Set(names).sorted()
  }

  func environmentVariable(_ name: String) -> String? { variables[name] }

  func makeEngineClient(for host: String?) throws(EngineUnreachableError) -> any EngineClient {
    if let host, let chosen = engines[host] { return chosen }
    guard host == nil || engines.isEmpty, let engine else {
      throw EngineUnreachableError(reason: "dial unix /var/run/docker.sock: connect: no such file or directory")
    }
    return engine
  }

  func makeEngineClient(
    for host: String?, credentials: DockerTLSCredentials, verifyingServerCertificate verifying: Bool
  ) throws(EngineUnreachableError) -> any EngineClient {
    (shown, shownTo) = (credentials, host)
    return try makeEngineClient(for: host)
  }
}
