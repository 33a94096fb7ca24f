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
    let errors = SCPCopier(isRecursive: call.flags.boolValue("recursive")).copy([source, target])
    // The errors are printed as scp's own; docker-machine only adds the exit status.
    for error in errors { call.session.printError("scp: \(error)") }
    if !errors.isEmpty { throw CLIError("exit status 1") }
  }

  private static func parseLocation(_ text: String, in invocation: MachineInvocation) throws(CLIError) -> SCPLocation {
    let local = HostSCPFiles(invocation.session.host)
    guard let (owner, path) = text.splitOnce(":") else { return SCPLocation(text, in: local) }
    let name = owner.splitOnce("@")?.after ?? owner
    if name == "localhost" { return SCPLocation(path, in: local) }
    let machine: DockerMachine
    do throws(CLIError) { machine = try invocation.inventory.requireMachine(name) } catch {
      throw CLIError("Error loading host: Error loading host: \(error.message)")
    }
    if !machine.isRunning { throw CLIError("Host is not running") }
    let home = MachineHomeDirectory(machine: machine, inventory: invocation.inventory)
    try home.createIfMissing()
    let files = ContainerSCPFiles(
      engine: invocation.inventory.engine, containerPath: try invocation.inventory.containerAPIPath(of: machine))
    return SCPLocation(MachineHomeDirectory.resolvePath(path), in: files)
  }
}
