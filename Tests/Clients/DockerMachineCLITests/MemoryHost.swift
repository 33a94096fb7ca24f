import DockerCLI
import EngineTypes

/// An in-memory environment for the CLI: files, environment variables, input and captured output.
final class MemoryHost: CLIHost {
  let engine: MiniEngine
  var output = ""
  var errors = ""
  var input: [UInt8] = []
  var files: [String: [UInt8]] = [:]
  var folders: Set<String> = ["/", "/home", "/home/me"]
  var modes: [String: UInt16] = [:]
  var variables = ["HOME": "/home/me", "SHELL": "/bin/bash"]
  var terminals: [CLIStandardStream] = []
  var terminalSize: (columns: Int, rows: Int)?
  var workingDirectory = "/home/me"
  var isInterrupted = false

  init(_ engine: MiniEngine) { self.engine = engine }

  func write(_ bytes: [UInt8], to stream: CLIStandardStream) {
    let text = String(decoding: bytes, as: UTF8.self)
    if stream == .error { errors += text } else { output += text }
  }

  func readInput() -> [UInt8]? {
    defer { input = [] }
    return input.isEmpty ? nil : input
  }

  func isTerminal(_ stream: CLIStandardStream) -> Bool { terminals.contains(stream) }

  func readFile(_ path: String) throws(HostFileError) -> [UInt8] {
    guard let bytes = files[path] else { throw HostFileError(reason: "no such file or directory") }
    return bytes
  }

  func writeFile(_ path: String, contents bytes: [UInt8]) throws(HostFileError) {
    if let slash = path.lastIndex(of: "/") { try makeFolder(String(path[..<slash])) }
    files[path] = bytes
  }

  func makeFolder(_ path: String) throws(HostFileError) {
    var whole = ""
    for part in path.split(separator: "/") {
      whole += "/" + part
      folders.insert(whole)
    }
  }

  func fileMode(_ path: String) -> UInt16? { fileExists(path) ? modes[path] ?? (isFolder(path) ? 0o755 : 0o644) : nil }
  func setMode(of path: String, to mode: UInt16) throws(HostFileError) { modes[path] = mode }
  func isFolder(_ path: String) -> Bool { folders.contains(path) }
  func fileExists(_ path: String) -> Bool { files[path] != nil || isFolder(path) }

  func remove(_ path: String) {
    files = files.filter { $0.key != path && !$0.key.hasPrefix(path + "/") }
    folders = folders.filter { $0 != path && !$0.hasPrefix(path + "/") }
  }

  func listDirectory(_ folder: String) -> [String] {
    let names = (Array(files.keys) + folders).filter { $0.hasPrefix(folder + "/") }.compactMap {
      $0.dropFirst(folder.count + 1).split(separator: "/").first.map(String.init)
    }
    return Set(names).sorted()
  }

  func environmentVariable(_ name: String) -> String? { variables[name] }

  func makeEngineClient(for host: String?) throws(EngineUnreachableError) -> any EngineClient {
    if host == "unix:///lab.sock" { return engine }
    throw EngineUnreachableError(reason: "dial \(host ?? "the default engine"): connect: connection refused")
  }
}
