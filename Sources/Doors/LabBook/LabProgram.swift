import Compose
import DockerCLI
import EngineTypes
import Machines
import NetTools
import Shell
import SimBase

/// A host whose programs are the built-in ones: it has the engines and the network that they speak to.
protocol LabCluster: LabHost {
  /// Whether the present program's time is up.
  var isOverdue: Bool { get }
  /// The Docker of a place.
  func engine(of place: LabPlace) throws(EngineUnreachable) -> any EngineClient
  /// The Docker of the machine that has an address; nil where none has it.
  func engine(at address: IPv4Address) throws(EngineUnreachable) -> (any EngineClient)?
  /// Runs a network command on the machine of a prompt: a node, or the laptop beside them.
  func runOverTheNetwork(_ words: [String], at place: LabPlace, limit: Instant) -> LabAnswer
}

extension LabCluster {
  /// What every place has before a command has run there.
  func firstFiles(of place: LabPlace) -> FileTree {
    var files = FileTree()
    for path in ["/tmp", "/root", "/etc", "/home/you/lab"] { try? files.makeDirectory(path, parents: true, at: now) }
    if case .node(let name) = place { try? files.write("/etc/hostname", Array("\(name)\n".utf8), at: now) }
    return files
  }
}

/// A command line in a lab: files and environment are its place's, its engine is the node's.
final class LabProgram: CLIHost {
  /// The programs that there are.
  static let names = ["docker", "docker-compose", "docker-machine", "hostname"] + NetTool.names
  /// The address of the laptop's own Docker.
  static let laptop = "unix:///run/laptop.sock"

  private var output: [LabOutput] = []
  /// What a person has before him in the end.
  private var shown: [LabOutput] {
    asksForTerminal ? [LabOutput(.output, Screen.text(of: output.flatMap(\.bytes)))] : output
  }
  private let call: LabCall
  private let cluster: any LabCluster

  init(_ call: LabCall, on cluster: any LabCluster) { (self.call, self.cluster) = (call, cluster) }

  /// Runs it to its end, or until its time is up.
  func run() -> LabAnswer {
    let words = Array(call.command.arguments.dropFirst())
    let status: Int32
    switch call.command.arguments.first {
    case "docker": status = DockerCommandLine.run(words, in: self, plugins: [ComposeCommandLine.plugin])
    case "docker-compose": status = ComposeCommandLine.run(words, as: .standalone, in: self)
    case "docker-machine" where call.place == .laptop:
      status = MachineCommandLine.run(words, engine: LabProgram.laptop, in: self)
    case "curl" where CurlCommandLine.isForEngine(words): status = CurlCommandLine.run(words, in: self)
    case let name? where NetTool.names.contains(name):
      return cluster.runOverTheNetwork(call.command.arguments, at: call.place, limit: call.limit)
    case "hostname" where words.isEmpty:
      if case .node(let name) = call.place { return .printed(name + "\n") }
      return .printed("laptop\n")
    default: return .notFound
    }
    if cluster.isOverdue { return .unanswered(output) }
    return .ended(shown, status: Int(status))
  }

  func write(_ bytes: [UInt8], to stream: CLIStream) {
    output.append(LabOutput(stream == .error ? .error : .output, bytes))
  }

  func readInput() -> [UInt8]? { call.input() }
  /// Who types `docker exec -it` has a terminal, and only then is one missed. What is printed is a transcript.
  func isTerminal(_ stream: CLIStream) -> Bool { stream == .input && asksForTerminal }

  private var asksForTerminal: Bool {
    let words = call.command.arguments
    guard words.contains("exec") || words.contains("run") else { return false }
    return words.contains {
      $0 == "--tty" || $0.hasPrefix("-") && !$0.hasPrefix("--") && $0.dropFirst().allSatisfy("it".contains)
    }
  }
  var terminalSize: (columns: Int, rows: Int)? { nil }
  var isInterrupted: Bool { cluster.isOverdue }
  var workingDirectory: String { call.command.directory }
  func environment(_ name: String) -> String? { call.command.environment[name] }

  func readFile(_ path: String) throws(FileTrouble) -> [UInt8] {
    if absolute(path) == "/dev/null" { return [] }
    do { return try call.files.tree.read(absolute(path)) } catch {
      throw FileTrouble(reason: error.sentence.lowercased())
    }
  }

  func writeFile(_ path: String, _ bytes: [UInt8]) throws(FileTrouble) {
    let path = absolute(path)
    do {
      try call.files.tree.makeDirectory(FileTree.absolute("..", from: path), parents: true, at: cluster.now)
      try call.files.tree.write(path, bytes, at: cluster.now)
    } catch { throw FileTrouble(reason: error.sentence.lowercased()) }
  }

  func makeFolder(_ path: String) throws(FileTrouble) {
    do { try call.files.tree.makeDirectory(absolute(path), parents: true, at: cluster.now) } catch {
      throw FileTrouble(reason: error.sentence.lowercased())
    }
  }

  func mode(_ path: String) -> UInt16? { call.files.tree.entry(absolute(path))?.mode }

  func setMode(_ path: String, _ mode: UInt16) throws(FileTrouble) {
    do { try call.files.tree.setMode(absolute(path), mode) } catch {
      throw FileTrouble(reason: error.sentence.lowercased())
    }
  }

  func remove(_ path: String) { try? call.files.tree.remove(absolute(path), recursive: true) }
  func fileExists(_ path: String) -> Bool { call.files.tree.exists(absolute(path)) }
  func isFolder(_ path: String) -> Bool { call.files.tree.isDirectory(absolute(path)) }
  func list(_ folder: String) -> [String] { (try? call.files.tree.list(absolute(folder))) ?? [] }

  /// A node asks itself, whatever address is given. `$` asks the first node, or the laptop's own Docker where the lab began
  /// without nodes; and any machine whose address it is given.
  func client(for address: String?) throws(EngineUnreachable) -> any EngineClient {
    if address == Self.laptop { return try cluster.engine(of: .laptop) }
    if call.place != .laptop { return try cluster.engine(of: call.place) }
    let asked = address.flatMap {
      $0.hasPrefix("tcp://") ? IPv4Address(String($0.dropFirst(6).prefix { $0 != ":" })) : nil
    }
    guard let asked else {
      let first = cluster.firstNodeNames.first.flatMap { try? cluster.engine(of: .node($0)) }
      if let first { return first }
      return try cluster.engine(of: .laptop)
    }
    guard let engine = try cluster.engine(at: asked) else {
      throw EngineUnreachable(reason: "dial tcp \(asked): connect: no route to host")
    }
    return engine
  }

  private func absolute(_ path: String) -> String { FileTree.absolute(path, from: call.command.directory) }
}
