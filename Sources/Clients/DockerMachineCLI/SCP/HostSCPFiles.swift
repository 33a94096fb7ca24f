import DockerCLI
import SimBase

/// The files of the machine on which `scp` runs.
package struct HostSCPFiles: SCPFiles {
  private let host: any CLIHost

  package init(_ host: any CLIHost) { self.host = host }

  package func status(of path: String) -> (isFolder: Bool, mode: UInt16)? {
    let path = absolute(path)
    guard host.fileExists(path) else { return nil }
    return (host.isFolder(path), host.fileMode(path) ?? (host.isFolder(path) ? 0o755 : 0o644))
  }

  package func names(in folder: String) -> [String] {
    host.listDirectory(absolute(folder)).filter { !host.isSpecialFile(absolute(folder + "/" + $0)) }
  }

  package func read(_ path: String) throws(HostFileError) -> [UInt8] { try host.readFile(absolute(path)) }

  package func write(_ bytes: [UInt8], to path: String, mode: UInt16) throws(HostFileError) {
    let path = absolute(path)
    if host.fileExists(path) {
      try host.writeFile(path, contents: bytes)
    } else {
      // Nobody else can read this file before it has its mode.
      try host.replaceFile(path, contents: bytes)
    }
    if host.fileMode(path) != mode { try host.setMode(of: path, to: mode) }
  }

  package func makeFolder(_ path: String, mode: UInt16) throws(HostFileError) {
    try host.makeFolder(absolute(path))
    try host.setMode(of: absolute(path), to: mode)
  }

  package func flush() {}

  private func absolute(_ path: String) -> String { cleanPath(host.absolutePath(path)) }
}
