import DockerCLI
import EngineTypes
import SimBase

/// The files and variables of the user's machine that an experiment has read. With these alone it can run again, on another
/// thread or another machine.
package struct InputFiles: Sendable, Archivable {
  package var workingDirectory: String = "/"
  var files: Table<String, [UInt8]> = [:]
  var folders: Table<String, [String]> = [:]
  var variables: Table<String, String> = [:]

  package init() {}

  package mutating func archive(_ a: inout Archive) {
    a.field(&workingDirectory)
    a.table(&files, "", [], key: { $0.field(&$1) }, value: { $0.field(&$1) })
    a.table(&folders, "", [], key: { $0.field(&$1) }, value: { $0.field(&$1) })
    a.field(&variables)
  }
}

/// Reads from the user's machine and records what it has read, or reads from such a record alone.
package final class InputReader {
  package private(set) var recorded: InputFiles
  private let machine: (any CLIHost)?
  private var size: (String) -> Int? = { _ in 0 }

  /// `size` gives the size of a plain file without reading it, and nil for anything else.
  package init(_ machine: any CLIHost, size: @escaping (String) -> Int? = { _ in 0 }) {
    (self.machine, self.size, recorded) = (machine, size, InputFiles())
    recorded.workingDirectory = machine.workingDirectory
  }

  package init(_ recorded: InputFiles) { (machine, self.recorded) = (nil, recorded) }

  func absolute(_ path: String) -> String {
    cleanPath(path.hasPrefix("/") ? path : recorded.workingDirectory + "/" + path)
  }

  func read(_ path: String) throws(FileTrouble) -> [UInt8] {
    let path = absolute(path)
    if let bytes = recorded.files[path] { return bytes }
    guard let bytes = try machine?.readFile(path) else { throw FileTrouble(reason: "no such file or directory") }
    recorded.files[path] = bytes
    return bytes
  }

  /// Nil for what is larger, or is no plain file: a socket, say.
  func read(_ path: String, atMost limit: Int) -> [UInt8]? {
    size(absolute(path)) ?? .max <= limit ? try? read(path) : nil
  }

  /// A YAML file's text, however it was saved.
  func text(_ path: String) throws(ExperimentError) -> String {
    let saved: SavedText
    do { saved = SavedText(try read(path)) } catch { throw .badInput("cannot read \(path): \(error.reason).") }
    if let line = saved.firstGuessedLine {
      throw .badInput("\(path):\(line): this line is not Unicode; save the file as UTF-8.")
    }
    return saved.text
  }

  /// The names in a folder; nil where there is no such folder.
  func list(_ folder: String) -> [String]? {
    let folder = absolute(folder)
    if let machine, machine.isFolder(folder) { recorded.folders[folder] = machine.list(folder) }
    return recorded.folders[folder]
  }

  func variable(_ name: String) -> String? {
    if let value = machine?.environment(name) { recorded.variables[name] = value }
    return recorded.variables[name]
  }
}

/// Why an experiment, or one run of it, gives no result.
package enum ExperimentError: Error, Sendable, Equatable {
  /// A file or flag is wrong, whatever the swarm does.
  case badInput(String)
  case cannotTell(String)

  package var reason: String {
    switch self {
    case .badInput(let reason), .cannotTell(let reason): reason
    }
  }
}
