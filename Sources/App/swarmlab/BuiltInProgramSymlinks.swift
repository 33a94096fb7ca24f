import LabStore
import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Creates the links to built-in programs in the folder that `swarmlab shell` adds to the PATH.
enum BuiltInProgramSymlinks {
  /// The folder that contains the swarmlab executable. It is appended to the PATH, so that the shell still finds
  /// `swarmlab` after the lab's symbolic links are deleted.
  static let ownFolder: String = Files.parentFolder(of: CommandLineIO.executable)

  /// Creates symbolic links to the built-in docker and docker-compose in the lab's folder, unless the real programs are
  /// installed. A link to the built-in docker-machine is always created, because the real one would create machines
  /// outside the lab.
  static func createLinks(in folder: LabFolder) throws {
    let bin = folder.shellPath + "/bin"
    try createOpenSSHLinks(in: bin)
    try link("docker-machine", in: bin)
    try link("docker-compose", in: bin, if: !CommandLineIO.hasProgram("docker-compose"))
    try link(
      "swarmlab", in: bin, if: CommandLineIO.hasProgram("swarmlab") || !CommandLineIO.executable.hasSuffix("/swarmlab"))
    // A shell inside another one has the wrapper on its PATH.
    let docker = CommandLineIO.executablePath(of: "docker", outside: folder.folders.state)
    guard let docker, !CommandLineIO.hasDockerPlugin("compose") else {
      return try link("docker", in: bin, if: docker == nil)
    }
    // The user's docker has no Compose plugin, so a wrapper sends only `docker compose` to the built-in one.
    let script = """
      #!/bin/sh
      if [ "$1" = compose ]; then shift; exec \(CommandLineIO.executable.shellQuoted) docker compose "$@"; fi
      exec \(docker.shellQuoted) "$@"

      """
    try replace(bin + "/docker") { try Files.write(Array(script.utf8), to: $0, flushesToDisk: false, mode: 0o755) }
  }

  static func createOpenSSHLinks(in bin: String) throws {
    try Files.makeFolder(bin)
    for program in OpenSSHProgram.allCases { try link(program.rawValue, in: bin) }
  }

  private static func link(_ program: String, in bin: String, if isWanted: Bool = true) throws {
    let path = bin + "/" + program
    guard isWanted else { return try Files.removeFile(path) }
    try replace(path) {
      if symlink(CommandLineIO.executable, $0) != 0 { throw LabError.system(doing: "create", path, errno) }
    }
  }

  /// Replaces a program in one step. While it was missing, another shell would find none, or the user's own.
  private static func replace(_ path: String, makeDraft: (String) throws -> Void) throws {
    let draft = "\(path).\(CurrentProcess.pid)"
    try Files.removeFile(draft)
    try makeDraft(draft)
    if rename(draft, path) != 0 { throw LabError.system(doing: "create", path, errno) }
  }
}
