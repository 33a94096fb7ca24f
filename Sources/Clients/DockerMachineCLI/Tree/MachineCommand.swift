import DockerCLI

/// A command of docker-machine.
struct MachineCommand: Sendable {
  typealias Run = @Sendable (MachineCall) throws(Failure) -> Void

  var name: String
  var usage: String
  var description = ""
  var flags: [MachineFlag] = []
  /// The words after the name are somebody else's, flags and all.
  var takesWordsAsTheyAre = false
  var run: Run

  /// The commands in the order of the help.
  static let all: [MachineCommand] = [
    MachineFacts.active, EnvCommand.config, CreateCommand.command, EnvCommand.command, InspectCommand.command,
    MachineFacts.address, MachineControl.kill, ListCommand.command, ProvisionCommands.provision,
    ProvisionCommands.regenerate, MachineControl.restart, RemoveCommand.command, ShellCommand.command,
    CopyCommand.command, MountCommand.command, MachineControl.start, MachineFacts.status, MachineControl.stop,
    ProvisionCommands.upgrade, MachineFacts.url, MachineFacts.version,
  ]

  static let oneName = "Argument is a machine name."
  static let someNames = "Argument(s) are one or more machine names."
}

/// One call of a command.
struct MachineCall {
  var session: MachineSession
  var command: MachineCommand
  var flags: MachineFlags
  var arguments: [String]

  /// The machines that there are.
  var inventory: Inventory { session.inventory }

  /// Ends the command with its help, on standard output, and a complaint.
  func misused(_ complaint: String) -> Failure {
    session.write(MachineHelp.text(of: command))
    return Failure(complaint)
  }

  /// The machine that the first argument names; without one the machine called `default`.
  func target() throws(Failure) -> Machine {
    if let name = arguments.first { return try inventory.machine(name) }
    if let machine = try inventory.find("default") { return machine }
    throw Failure("Error: No machine name(s) specified and no \"default\" machine exists")
  }

  /// The only machine of a command that takes one.
  func onlyTarget() throws(Failure) -> Machine {
    if arguments.count > 1 { throw Failure("Error: Expected one machine name as an argument") }
    return try target()
  }

  /// The machines of a command that takes several: all of them, or the complaints about those that are unknown.
  func targets() throws(Failure) -> [Machine] {
    if arguments.isEmpty { return [try target()] }
    return try each(arguments) { (name) throws(Failure) in try inventory.machine(name) }
  }

  /// Does something with all of several things, then throws the complaints together, a line each.
  ///
  /// **Differs from Docker:** one after the other, so that lines do not mix.
  @discardableResult
  func each<Element, Result>(
    _ elements: [Element], _ body: (Element) throws(Failure) -> Result
  ) throws(Failure) -> [Result] {
    var results: [Result] = []
    var complaints: [String] = []
    for element in elements {
      do throws(Failure) { results.append(try body(element)) } catch { complaints.append(error.message) }
    }
    if complaints.isEmpty { return results }
    throw Failure(complaints.joined(separator: "\n"))
  }
}

extension MachineCommand {
  /// The command of this name.
  static func named(_ name: String) -> MachineCommand? {
    if name == "help" || name == "h" { return help }
    return all.first { $0.name == name }
  }

  /// Only the help tells of it: `help` itself is read before there are commands.
  private static let help = MachineCommand(name: "help", usage: MachineHelp.helpUsage) { _ in }
}
