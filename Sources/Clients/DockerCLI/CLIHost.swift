import EngineTypes
import SimBase

/// What a command line runs in: its terminal, its files, its environment, and a way to its engine.
///
/// A process implements it over the real things, a lab over a node's simulated files and virtual time.
public protocol CLIHost: AnyObject {
  /// Writes to the standard output or error.
  func write(_ bytes: [UInt8], to stream: CLIStream)
  /// Waits for more of the standard input; nil at its end.
  func readInput() -> [UInt8]?
  /// Whether a stream is a terminal.
  func isTerminal(_ stream: CLIStream) -> Bool
  /// The terminal's columns and rows; nil where there is none.
  var terminalSize: (columns: Int, rows: Int)? { get }
  /// The bytes of a file; throws why not, in the words of Go's `os` package: `no such file or directory`.
  func readFile(_ path: String) throws(FileTrouble) -> [UInt8]
  /// Writes a file as a shell's `>` does, making its folders as needed.
  func writeFile(_ path: String, _ bytes: [UInt8]) throws(FileTrouble)
  /// Puts a new file in the place of a file or a link, in one step and for its owner alone.
  func replaceFile(_ path: String, _ bytes: [UInt8]) throws(FileTrouble)
  /// Makes a folder and those above it; one that is there already stays as it is.
  func makeFolder(_ path: String) throws(FileTrouble)
  /// The permission bits of a file or folder; nil where there is none.
  func mode(_ path: String) -> UInt16?
  /// Sets a file's or folder's permission bits.
  func setMode(_ path: String, _ mode: UInt16) throws(FileTrouble)
  /// Whether there is a file or folder of this path.
  func fileExists(_ path: String) -> Bool
  /// Whether this path is a folder, or leads to one.
  func isFolder(_ path: String) -> Bool
  /// Removes a file, or a folder with all that is in it. A host that only writes leaves empty files.
  func remove(_ path: String) throws(FileTrouble)
  /// Whether the host has printed a line of its own, which progress bars must not draw over.
  var hasPrintedNotice: Bool { get }
  /// The names in a folder, sorted; empty where there is none.
  func list(_ folder: String) -> [String]
  /// Where a path leads once its links are followed.
  func resolved(_ path: String) -> String
  /// What a symbolic link says; nil for anything else.
  func linkTarget(_ path: String) -> String?
  /// A variable of the environment; nil where it is unset.
  func environment(_ name: String) -> String?
  /// The absolute path of the working directory.
  var workingDirectory: String { get }
  /// The engine at an address (`unix://…`, `tcp://…`); nil asks for the default one.
  func client(for host: String?) throws(EngineUnreachable) -> any EngineClient
  /// The engine at an address over TLS, showing these credentials; unless it is verified, any engine will do. Throws what is
  /// wrong with them, and does not connect yet.
  func client(
    for host: String?, _ credentials: DockerCredentials, verifying: Bool
  ) throws(EngineUnreachable) -> any EngineClient
  /// Joins the terminal with a program that has one of its own, until the program hangs up: keys go one way, what is
  /// shown the other. A host that does one thing at a time sends all of its input first.
  func converse(with stream: any EngineStream)
  /// Sends the standard input to its end. A host that can do that beside the command returns at once.
  func sendInput(to stream: any EngineStream)
  /// Whether the user has pressed ^C since the command began.
  var isInterrupted: Bool { get }
}

extension CLIHost {
  /// The engine at the address: in a lab nobody listens in, and TLS is left out.
  public func client(
    for host: String?, _ credentials: DockerCredentials, verifying: Bool
  ) throws(EngineUnreachable) -> any EngineClient { try client(for: host) }

  /// A plain write, where that cannot fail halfway.
  public func replaceFile(_ path: String, _ bytes: [UInt8]) throws(FileTrouble) { try writeFile(path, bytes) }

  /// The path itself, where a write follows links anyway.
  public func resolved(_ path: String) -> String { path }

  /// None, where links are not told from what they lead to.
  public func linkTarget(_ path: String) -> String? { nil }

  /// The bytes of a file that the user has named; fails in the words of Go's `os.ReadFile`.
  package func contents(of path: String) throws(Failure) -> [UInt8] {
    do throws(FileTrouble) { return try readFile(absolute(path)) } catch {
      throw Failure("\(isFolder(absolute(path)) ? "read" : "open") \(path): \(error.reason)")
    }
  }

  public var hasPrintedNotice: Bool { false }

  /// Empties a file, or those in a folder: an empty record reads as none.
  public func remove(_ path: String) throws(FileTrouble) {
    if isFolder(path) {
      for name in list(path) { try remove(path + "/" + name) }
    } else if fileExists(path) {
      try writeFile(path, [])
    }
  }

  public func sendInput(to stream: any EngineStream) {
    while let more = readInput() { stream.write(more) }
    stream.closeWriting()
  }

  /// Sends all of the input, then shows what comes.
  public func converse(with stream: any EngineStream) {
    sendInput(to: stream)
    while let more = stream.read() { write(more, to: .output) }
  }
}

/// One of a command's three streams.
public enum CLIStream: Sendable {
  /// Standard input.
  case input
  /// Standard output.
  case output
  /// Standard error.
  case error
}

/// Why a file cannot be read or written, in the words of the operating system: `no such file or directory`.
public struct FileTrouble: Error, Sendable, Equatable {
  /// The operating system's words.
  public var reason: String
  /// A trouble with its reason.
  public init(reason: String) { self.reason = reason }
}
