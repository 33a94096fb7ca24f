import DockerCLI

/// The files at one end of an `scp` command. Every operation follows symbolic links.
package protocol SCPFiles {
  /// Returns nil if there is nothing at the path.
  func status(of path: String) throws(HostFileError) -> (isFolder: Bool, mode: UInt16)?
  func names(in folder: String) throws(HostFileError) -> [String]
  func read(_ path: String) throws(HostFileError) -> [UInt8]
  /// Creates a file, or writes into the one that exists, which keeps its owner.
  func write(_ bytes: [UInt8], to path: String, mode: UInt16) throws(HostFileError)
  func makeFolder(_ path: String, mode: UInt16) throws(HostFileError)
  /// Completes the writes that were held back.
  func flush() throws(HostFileError)
}

/// A source or the target of `scp`.
package struct SCPLocation {
  let path: String
  let files: any SCPFiles

  package init(_ path: String, in files: any SCPFiles) {
    self.path = path
    self.files = files
  }

  /// The name that a copy gets in a folder. With `.`, only the contents are copied.
  var name: String {
    let last = path.split(separator: "/").last ?? "."
    return last == ".." ? "." : String(last)
  }

  func appending(_ name: String) -> SCPLocation {
    name == "." ? self : SCPLocation(path + (path.hasSuffix("/") ? "" : "/") + name, in: files)
  }
}
