import ClusterControl
import DockerCLI
import Shell
import SimBase

extension BuiltInProgramProcess {
  private var files: MachineFiles { shell.files }

  var workingDirectory: String { command.directory }
  func environmentVariable(_ name: String) -> String? { command.environment[name] }

  func readFile(_ path: String) throws(HostFileError) -> [UInt8] {
    if absolute(path) == "/dev/null" { return [] }
    do { return try files.tree.read(absolute(path)) } catch {
      throw HostFileError(reason: error.message.lowercased())
    }
  }

  func writeFile(_ path: String, _ bytes: [UInt8]) throws(HostFileError) {
    let path = absolute(path)
    do {
      try files.tree.makeDirectory(FileTree.absolutePath("..", from: path), parents: true, at: backend.now)
      try files.tree.write(path, bytes, at: backend.now)
    } catch { throw HostFileError(reason: error.message.lowercased()) }
  }

  func makeFolder(_ path: String) throws(HostFileError) {
    do { try files.tree.makeDirectory(absolute(path), parents: true, at: backend.now) } catch {
      throw HostFileError(reason: error.message.lowercased())
    }
  }

  func fileMode(_ path: String) -> UInt16? { files.tree.entry(absolute(path))?.mode }

  func setMode(_ path: String, _ mode: UInt16) throws(HostFileError) {
    do { try files.tree.setMode(absolute(path), mode) } catch {
      throw HostFileError(reason: error.message.lowercased())
    }
  }

  func remove(_ path: String) throws(HostFileError) {
    if files.tree.entryWithoutFollowingLink(absolute(path)) == nil { return }
    do { try files.tree.remove(absolute(path), recursive: true) } catch {
      throw HostFileError(reason: error.message.lowercased())
    }
  }

  func fileExists(_ path: String) -> Bool { files.tree.exists(absolute(path)) }
  func isFolder(_ path: String) -> Bool { files.tree.isDirectory(absolute(path)) }
  func listDirectory(_ folder: String) -> [String] { (try? files.tree.listDirectory(absolute(folder))) ?? [] }

  private func absolute(_ path: String) -> String { FileTree.absolutePath(path, from: command.directory) }
}
