import ClusterControl
import DockerCLI
import Shell
import SimBase

extension BuiltInProgramProcess {
  private var files: MachineFileSystem { shell.files }

  var workingDirectory: String { command.directory }
  func environmentVariable(_ name: String) -> String? { command.environment[name] }

  func readFile(_ path: String) throws(HostFileError) -> [UInt8] {
    if absolutePath(of: path) == "/dev/null" { return [] }
    do { return try files.tree.read(absolutePath(of: path)) } catch {
      throw HostFileError(reason: error.message.lowercased())
    }
  }

  func writeFile(_ path: String, contents bytes: [UInt8]) throws(HostFileError) {
    let path = absolutePath(of: path)
    do {
      try files.tree.makeDirectory(FileTree.absolutePath("..", from: path), createsParents: true, at: backend.now)
      try files.tree.write(path, contents: bytes, at: backend.now)
    } catch { throw HostFileError(reason: error.message.lowercased()) }
  }

  func makeFolder(_ path: String) throws(HostFileError) {
    do { try files.tree.makeDirectory(absolutePath(of: path), createsParents: true, at: backend.now) } catch {
      throw HostFileError(reason: error.message.lowercased())
    }
  }

  func fileMode(_ path: String) -> UInt16? { files.tree.entry(absolutePath(of: path))?.mode }

  func setMode(of path: String, to mode: UInt16) throws(HostFileError) {
    do { try files.tree.setMode(of: absolutePath(of: path), to: mode) } catch {
      throw HostFileError(reason: error.message.lowercased())
    }
  }

  func remove(_ path: String) throws(HostFileError) {
    if files.tree.entryWithoutFollowingLink(absolutePath(of: path)) == nil { return }
    do { try files.tree.remove(absolutePath(of: path), recursive: true) } catch {
      throw HostFileError(reason: error.message.lowercased())
    }
  }

  func fileExists(_ path: String) -> Bool { files.tree.exists(absolutePath(of: path)) }
  func isFolder(_ path: String) -> Bool { files.tree.isDirectory(absolutePath(of: path)) }
  func listDirectory(_ folder: String) -> [String] { (try? files.tree.listDirectory(absolutePath(of: folder))) ?? [] }

  private func absolutePath(of path: String) -> String { FileTree.absolutePath(path, from: command.directory) }
}
