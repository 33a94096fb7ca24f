import Compose
import DockerCLI
import DockerMachineCLI
import EngineTypes
import NetTools
import Shell
import SimBase

/// A command line in a lab: files and environment are its place's, its engine is the node's.
package protocol PlaceProgram: CLIHost {
  var place: LabPlace { get }
  var command: ExternalCommand { get }
  var files: LabFiles { get }
  var now: Instant { get }
  /// The machines that the lab began with.
  var firstNodeNames: [String] { get }
  /// The Docker of a place.
  func engine(of place: LabPlace) throws(EngineUnreachable) -> any EngineClient
  /// The Docker of the machine that has an address; nil where none has it.
  func engine(at address: IPv4Address) throws(EngineUnreachable) -> (any EngineClient)?
}

/// The address of the laptop's own Docker.
private let laptopAddress = "unix:///run/laptop.sock"

extension PlaceProgram {
  private var words: [String] { Array(command.arguments.dropFirst()) }

  /// Whether it has to run inside the world, as `ping` does.
  package var isNetworkTool: Bool {
    let name = command.arguments.first ?? ""
    return NetTool.names.contains(name) && !(name == "curl" && CurlCommandLine.isForEngine(words))
  }

  /// Runs any other program to its end; nil where there is none of that name.
  package func runCommandLine() -> Int32? {
    switch command.arguments.first {
    case "docker": return DockerCommandLine.run(words, in: self, plugins: [ComposeCommandLine.plugin])
    case "docker-compose": return ComposeCommandLine.run(words, as: .standalone, in: self)
    case "docker-machine" where place == .laptop: return MachineCommandLine.run(words, engine: laptopAddress, in: self)
    case "curl": return CurlCommandLine.run(words, in: self)
    case "hostname" where words.isEmpty:
      write(Array("\(place.name)\n".utf8), to: .output)
      return 0
    default: return nil
    }
  }

  package var workingDirectory: String { command.directory }
  package func environment(_ name: String) -> String? { command.environment[name] }

  package func readFile(_ path: String) throws(FileTrouble) -> [UInt8] {
    if absolute(path) == "/dev/null" { return [] }
    do { return try files.tree.read(absolute(path)) } catch {
      throw FileTrouble(reason: error.sentence.lowercased())
    }
  }

  package func writeFile(_ path: String, _ bytes: [UInt8]) throws(FileTrouble) {
    let path = absolute(path)
    do {
      try files.tree.makeDirectory(FileTree.absolute("..", from: path), parents: true, at: now)
      try files.tree.write(path, bytes, at: now)
    } catch { throw FileTrouble(reason: error.sentence.lowercased()) }
  }

  package func makeFolder(_ path: String) throws(FileTrouble) {
    do { try files.tree.makeDirectory(absolute(path), parents: true, at: now) } catch {
      throw FileTrouble(reason: error.sentence.lowercased())
    }
  }

  package func mode(_ path: String) -> UInt16? { files.tree.entry(absolute(path))?.mode }

  package func setMode(_ path: String, _ mode: UInt16) throws(FileTrouble) {
    do { try files.tree.setMode(absolute(path), mode) } catch {
      throw FileTrouble(reason: error.sentence.lowercased())
    }
  }

  package func remove(_ path: String) { try? files.tree.remove(absolute(path), recursive: true) }
  package func fileExists(_ path: String) -> Bool { files.tree.exists(absolute(path)) }
  package func isFolder(_ path: String) -> Bool { files.tree.isDirectory(absolute(path)) }
  package func list(_ folder: String) -> [String] { (try? files.tree.list(absolute(folder))) ?? [] }

  /// A node asks itself, whatever address is given. `$` asks the first node, or the laptop's own Docker where the lab began
  /// without nodes; and any machine whose address it is given.
  package func client(for address: String?) throws(EngineUnreachable) -> any EngineClient {
    if address == laptopAddress { return try engine(of: .laptop) }
    if place != .laptop { return try engine(of: place) }
    let asked = address.flatMap {
      $0.hasPrefix("tcp://") ? IPv4Address(String($0.dropFirst(6).prefix { $0 != ":" })) : nil
    }
    guard let asked else {
      let first = firstNodeNames.first.flatMap { try? engine(of: .node($0)) }
      if let first { return first }
      return try engine(of: .laptop)
    }
    guard let engine = try engine(at: asked) else {
      throw EngineUnreachable(reason: "dial tcp \(asked): connect: no route to host")
    }
    return engine
  }

  private func absolute(_ path: String) -> String { FileTree.absolute(path, from: command.directory) }
}

extension ExternalCommand {
  /// Whether it is `docker exec -it` or the like.
  package var asksForTerminal: Bool {
    guard arguments.contains("exec") || arguments.contains("run") else { return false }
    return arguments.contains {
      $0 == "--tty" || $0.hasPrefix("-") && !$0.hasPrefix("--") && $0.dropFirst().allSatisfy("it".contains)
    }
  }
}
