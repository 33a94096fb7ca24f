import DockerCLI
import SimBase

/// `docker-machine rm`: removes machines and their stored files.
///
/// Source: docker/machine v0.16.2 `commands/rm.go`.
enum MachineRemoveCommand {
  static let command = MachineCommand(
    name: "rm", usage: "Remove a machine", description: MachineCommand.someNames,
    flags: [
      MachineFlagDefinition(
        .bool, "force", "f",
        usage: "Remove local configuration even if machine cannot be removed, also implies an automatic yes (`-y`)"),
      MachineFlagDefinition(
        .bool, "y", usage: "Assumes automatic yes to proceed with remove, without prompting further user confirmation"),
    ], run: run)

  private static func run(_ call: MachineInvocation) throws(CLIError) {
    if call.arguments.isEmpty {
      throw call.usageError("Error: Expected to get one or more machine names as arguments")
    }
    let session = call.session
    session.log("About to remove \(call.arguments.joined(separator: ", "))")
    session.log("WARNING: This action will delete both local reference and remote instance.")
    let isForced = call.flags.boolValue("force")
    if !isForced, !call.flags.boolValue("y"), (try? session.askForConfirmation("Are you sure?")) != true { return }
    var complaints: [String] = []
    for name in call.arguments {
      do throws(CLIError) {
        try call.inventory.remove(try call.inventory.requireMachine(name))
        session.log("Successfully removed \(name)")
      } catch {
        complaints.append("Error removing host \(name.goQuoted): \(error.message)")
        if isForced { complaints.append("Can't remove \"\(name)\"") }
      }
    }
    if complaints.isEmpty { return }
    throw CLIError(complaints.joined(separator: "\n"), status: isForced ? 0 : 1)
  }
}
