import DockerCLI
import DockerMachineCLI
import Shell
import SimBase

/// The files that `scp` reaches from a lab's prompt: its own, or a node's.
struct PromptSCPFiles: SCPFiles {
  let files: MachineFileSystem
  let directory: String
  let now: Instant

  func status(of path: String) -> (isFolder: Bool, mode: UInt16)? {
    files.tree.entry(absolute(path)).map { (files.tree.isDirectory(absolute(path)), $0.mode) }
  }

  func names(in folder: String) throws(HostFileError) -> [String] {
    do { return try files.tree.listDirectory(absolute(folder)) } catch { throw HostFileError(reason: error.message) }
  }

  func read(_ path: String) throws(HostFileError) -> [UInt8] {
    do { return try files.tree.read(absolute(path)) } catch { throw HostFileError(reason: error.message) }
  }

  func write(_ bytes: [UInt8], to path: String, mode: UInt16) throws(HostFileError) {
    do {
      try files.tree.write(absolute(path), contents: bytes, at: now)
      try files.tree.setMode(of: absolute(path), to: mode)
    } catch { throw HostFileError(reason: error.message) }
  }

  func makeFolder(_ path: String, mode: UInt16) throws(HostFileError) {
    do {
      try files.tree.makeDirectory(absolute(path), at: now)
      try files.tree.setMode(of: absolute(path), to: mode)
    } catch { throw HostFileError(reason: error.message) }
  }

  func flush() { files.pushLocalWrites() }

  private func absolute(_ path: String) -> String { FileTree.absolutePath(path, from: directory) }
}
