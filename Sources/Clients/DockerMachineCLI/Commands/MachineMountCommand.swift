import DockerCLI

/// `docker-machine mount`, which always fails: SSHFS needs an SSH server, and simulated machines have none.
///
/// Source: docker/machine v0.16.2 `commands/mount.go`.
enum MachineMountCommand {
  static let command = MachineCommand(
    name: "mount", usage: "Mount or unmount a directory from a machine with SSHFS.",
    description: "Arguments are [machine:][path] [mountpoint]",
    flags: [MachineFlagDefinition(.bool, "unmount", "u", usage: "Unmount instead of mount")]
  ) { (call) throws(CLIError) in
    if !(1...2).contains(call.arguments.count) { throw call.usageError("Improper number of arguments") }
    throw CLIError(
      "A machine of the lab has no SSH server, which mounting with SSHFS needs."
        + " Copy the files: docker-machine scp -r \(call.arguments[0]) .")
  }
}
