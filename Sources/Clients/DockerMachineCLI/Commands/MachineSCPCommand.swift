import Archives
import DockerCLI
import EngineTypes
import SimBase

/// `docker-machine scp`: copies files to, from or between machines.
///
/// **Differs from Docker:** files are sent as tar archives, so `-d` has no effect; there is no progress meter.
/// Source: docker/machine v0.16.2 `commands/scp.go`; openssh-portable `scp.c`.
enum MachineSCPCommand {
  static let command = MachineCommand(
    name: "scp", usage: "Copy files between machines",
    description: "Arguments are [[user@]machine:][path] [[user@]machine:][path].",
    flags: [
      MachineFlagDefinition(.bool, "recursive", "r", usage: "Copy files recursively (required to copy directories)"),
      MachineFlagDefinition(
        .bool, "delta", "d",
        usage: "Reduce amount of data sent over network by sending only the differences (uses rsync)"),
      MachineFlagDefinition(
        .bool, "quiet", "q",
        usage: "Disables the progress meter as well as warning and diagnostic messages from ssh"),
    ], run: run)

  private static func run(_ call: MachineInvocation) throws(CLIError) {
    if call.arguments.count != 2 { throw call.usageError("Improper number of arguments") }
    let source = try parseLocation(call.arguments[0], in: call)
    let target = try parseLocation(call.arguments[1], in: call)
    do throws(CLIError) {
      var archive = try source.makeArchive()
      guard let first = archive.items.first else { throw CLIError("\(source.path): No such file or directory") }
      if first.isDirectory, !call.flags.boolValue("recursive") { throw CLIError("\(source.path): not a regular file") }
      let (folder, name) = try target.destinationForCopy(ofItemNamed: source.name, isFolder: first.isDirectory)
      archive = archive.renamingRoot(to: name)
      try target.extractArchive(archive, in: folder)
    } catch {
      // The error is printed as scp's own; docker-machine only adds the exit status.
      call.session.printError("scp: \(error.message)")
      throw CLIError("exit status 1")
    }
  }

  private static func parseLocation(_ text: String, in invocation: MachineInvocation) throws(CLIError) -> SCPLocation {
    guard let (owner, path) = text.splitOnce(":") else { return .here(invocation.session.host, path: text) }
    let name = owner.splitOnce("@")?.after ?? owner
    if name == "localhost" { return .here(invocation.session.host, path: path) }
    let machine: DockerMachine
    do throws(CLIError) { machine = try invocation.inventory.requireMachine(name) } catch {
      throw CLIError("Error loading host: Error loading host: \(error.message)")
    }
    if !machine.isRunning { throw CLIError("Host is not running") }
    let home = MachineHomeDirectory(machine: machine, inventory: invocation.inventory)
    try home.createIfMissing()
    return .there(home, path: MachineHomeDirectory.resolvePath(path))
  }
}

extension TarArchive {
  /// Returns the archive with its root item, which contains all the others, renamed.
  fileprivate func renamingRoot(to name: String) -> TarArchive {
    let first = items.first.map { $0.path == "/" ? "" : $0.path } ?? ""
    var result = TarArchive()
    for var item in items {
      item.path = name + item.path.dropFirst(first.count)
      result.add(item)
    }
    return result
  }
}
