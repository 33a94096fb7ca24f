import DockerCLI

/// A command of docker-machine.
struct MachineCommand: Sendable {
  typealias Implementation = @Sendable (MachineInvocation) throws(CLIError) -> Void

  var name: String
  var usage: String
  var description = ""
  var flags: [MachineFlagDefinition] = []
  /// Whether the arguments after the command's name are passed on without parsing flags.
  var skipsFlagParsing = false
  var run: Implementation

  /// All commands, in the order that the help lists them.
  static let all: [MachineCommand] = [
    MachineStatusCommands.active, MachineEnvCommand.config, MachineCreateCommand.command, MachineEnvCommand.command,
    MachineInspectCommand.command,
    MachineStatusCommands.address, MachinePowerCommands.kill, MachineListCommand.command,
    MachineProvisionCommands.provision,
    MachineProvisionCommands.regenerate, MachinePowerCommands.restart, MachineRemoveCommand.command,
    MachineSSHCommand.command,
    MachineSCPCommand.command, MachineMountCommand.command, MachinePowerCommands.start, MachineStatusCommands.status,
    MachinePowerCommands.stop,
    MachineProvisionCommands.upgrade, MachineStatusCommands.url, MachineStatusCommands.version,
  ]

  static let oneName = "Argument is a machine name."
  static let someNames = "Argument(s) are one or more machine names."
}

/// One invocation of a docker-machine command, with its session, flags and arguments.
struct MachineInvocation {
  var session: MachineSession
  var command: MachineCommand
  var flags: ParsedMachineFlags
  var arguments: [String]

  var inventory: DockerMachineManager { session.inventory }

  /// Prints the command's help to standard output and returns an error with the given message.
  func usageError(_ message: String) -> CLIError {
    session.write(MachineHelpFormatter.commandHelpText(of: command))
    return CLIError(message)
  }

  /// Returns the machine named by the first argument, or the machine called `default` if there is no argument.
  func targetMachine() throws(CLIError) -> DockerMachine {
    if let name = arguments.first { return try inventory.requireMachine(name) }
    if let machine = try inventory.findMachine("default") { return machine }
    throw CLIError("Error: No machine name(s) specified and no \"default\" machine exists")
  }

  /// Returns the machine named by the only argument, or the machine called `default` if there is no argument. Throws if
  /// there are several arguments.
  func requireSingleTargetMachine() throws(CLIError) -> DockerMachine {
    if arguments.count > 1 { throw CLIError("Error: Expected one machine name as an argument") }
    return try targetMachine()
  }

  /// Returns the machines for a command that accepts several names. Throws the errors for all unknown names together.
  func targetMachines() throws(CLIError) -> [DockerMachine] {
    if arguments.isEmpty { return [try targetMachine()] }
    return try mapCollectingErrors(arguments) { (name) throws(CLIError) in try inventory.requireMachine(name) }
  }

  /// Calls `body` for every element and returns the results, or throws all errors together, one per line.
  ///
  /// **Differs from Docker:** the elements are handled sequentially, so that their output does not interleave.
  @discardableResult
  func mapCollectingErrors<Element, Result>(
    _ elements: [Element], _ body: (Element) throws(CLIError) -> Result
  ) throws(CLIError) -> [Result] {
    var results: [Result] = []
    var complaints: [String] = []
    for element in elements {
      do throws(CLIError) { results.append(try body(element)) } catch { complaints.append(error.message) }
    }
    if complaints.isEmpty { return results }
    throw CLIError(complaints.joined(separator: "\n"))
  }
}

extension MachineCommand {
  /// Returns the named command, or nil if there is none.
  static func named(_ name: String) -> MachineCommand? {
    if name == "help" || name == "h" { return help }
    return all.first { $0.name == name }
  }

  /// The `help` command's entry in the command list. Its body is empty, because `help` is handled before any command is
  /// dispatched.
  private static let help = MachineCommand(name: "help", usage: MachineHelpFormatter.helpUsage) { _ in }
}
