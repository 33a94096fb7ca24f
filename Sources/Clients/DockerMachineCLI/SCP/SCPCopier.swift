import DockerCLI
import SimBase

/// Copies files as OpenSSH's `scp` does, for `swarmlab shell`, a lab's prompts and `docker-machine scp`.
///
/// It follows links at both ends, and writes into a file that exists, so that its mode and owner stay. A new file gets
/// its source's mode under the usual umask. With `-p`, every file gets its source's mode.
///
/// **Differs from Docker:** `-p` keeps no times.
package struct SCPCopier {
  var isRecursive: Bool
  var preservesModes: Bool = false

  private static let umask: UInt16 = 0o022
  /// A link can make a folder contain itself. The system would stop following it after 40 turns.
  private static let depthLimit: Int = 38

  /// Copies all locations to the last one. Returns the errors; one file's error does not stop the others.
  package func copy(_ locations: [SCPLocation]) -> [String] {
    guard let target = locations.last, locations.count > 1 else { return ["name a source and a target."] }
    var errors: [String] = []
    do throws(CLIError) {
      let isFolder = try status(of: target)?.isFolder == true
      if !isFolder, locations.count > 2 { return ["\(target.path): Not a directory"] }
      if !isFolder, try status(of: SCPLocation(cleanPath(target.path + "/.."), in: target.files))?.isFolder != true {
        return ["\(target.path): No such file or directory"]
      }
      for source in locations.dropLast() {
        try copyTree(source, to: isFolder ? target.appending(source.name) : target, depth: 0, errors: &errors)
      }
    } catch { errors.append(error.message) }
    do { try access(target, target.files.flush) } catch { errors.append(error.message) }
    return errors
  }

  private func copyTree(_ source: SCPLocation, to target: SCPLocation, depth: Int, errors: inout [String])
    throws(CLIError)
  {
    if depth > Self.depthLimit { throw CLIError("\(source.path): Maximum directory depth exceeded") }
    var names: [String] = []
    do { names = try copyEntry(source, to: target) } catch { errors.append(error.message) }
    for name in names {
      try copyTree(source.appending(name), to: target.appending(name), depth: depth + 1, errors: &errors)
    }
  }

  /// Copies a file, or creates a folder and returns the names that are to go into it.
  private func copyEntry(_ source: SCPLocation, to target: SCPLocation) throws(CLIError) -> [String] {
    guard let original = try status(of: source) else { throw CLIError("\(source.path): No such file or directory") }
    let existing = try status(of: target)
    let mode = preservesModes ? original.mode : existing?.mode ?? original.mode & 0o777 & ~Self.umask
    guard original.isFolder else {
      if existing?.isFolder == true { throw CLIError("\(target.path): Is a directory") }
      if target.path.hasSuffix("/") { throw CLIError("\(target.path): No such directory") }
      let bytes = try access(source) { try source.files.read(source.path) }
      try access(target) { try target.files.write(bytes, to: target.path, mode: mode) }
      return []
    }
    if !isRecursive { throw CLIError("\(source.path): not a regular file") }
    if existing?.isFolder == false { throw CLIError("\(target.path): Not a directory") }
    let names = try access(source) { try source.files.names(in: source.path) }
    if existing == nil { try access(target) { try target.files.makeFolder(target.path, mode: mode | 0o700) } }
    return names
  }

  private func status(of location: SCPLocation) throws(CLIError) -> (isFolder: Bool, mode: UInt16)? {
    try access(location) { try location.files.status(of: location.path) }
  }

  /// Runs an operation, and names the location in its error.
  private func access<Result>(_ location: SCPLocation, _ operation: () throws -> Result) throws(CLIError) -> Result {
    do { return try operation() } catch {
      throw CLIError("\(location.path): \((error as? HostFileError)?.reason ?? "\(error)")")
    }
  }
}

extension SCPCopier {
  package init(_ line: OpenSSHCommandLine) {
    self.init(isRecursive: line.options.contains("r"), preservesModes: line.options.contains("p"))
  }
}
