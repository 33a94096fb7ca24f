import DockerCLI

/// The commands that print a single value: `active`, `ip`, `status`, `url` and `version`.
enum MachineStatusCommands {
  static let active = MachineCommand(
    name: "active", usage: "Print which machine is active",
    flags: [MachineFlagDefinition(.int, "timeout", "t", standard: "10", usage: "Timeout in seconds, default to 10s")]
  ) { (call) throws(CLIError) in
    if !call.arguments.isEmpty { throw CLIError("Error: Too many arguments given") }
    let host = call.session.host.environmentVariable("DOCKER_HOST") ?? ""
    guard let machine = try call.inventory.listMachines().first(where: { $0.isActive(dockerHost: host) }) else {
      throw CLIError("No active host found")
    }
    call.session.print(machine.name)
  }

  static let address = MachineCommand(
    name: "ip", usage: "Get the IP address of a machine", description: MachineCommand.someNames
  ) { (call) throws(CLIError) in
    try call.mapCollectingErrors(try call.targetMachines()) { (machine) throws(CLIError) in
      if !machine.isRunning { throw CLIError("Error getting IP address: Host is not running") }
      call.session.print(machine.address)
    }
  }

  static let status = MachineCommand(
    name: "status", usage: "Get the status of a machine", description: MachineCommand.oneName
  ) { (call) throws(CLIError) in call.session.print(try call.requireSingleTargetMachine().state.rawValue) }

  static let url = MachineCommand(
    name: "url", usage: "Get the URL of a machine", description: MachineCommand.oneName
  ) { (call) throws(CLIError) in
    let machine = try call.requireSingleTargetMachine()
    if !machine.isRunning { throw CLIError("Host is not running") }
    call.session.print(machine.url)
  }

  static let version = MachineCommand(
    name: "version", usage: "Show the Docker Machine version or a machine docker version"
  ) { (call) throws(CLIError) in
    if call.arguments.isEmpty {
      let name = call.session.program.split(separator: "/").last ?? ""
      return call.session.print("\(name) version \(MachineHelpFormatter.version)")
    }
    let machine = try call.requireSingleTargetMachine()
    if !machine.isRunning { throw CLIError("Host is not running") }
    call.session.print(try call.inventory.engineVersion(of: machine))
  }
}

extension DockerMachine {
  /// Returns whether this is the active machine, given the value of `DOCKER_HOST`.
  func isActive(dockerHost host: String) -> Bool { isRunning && url == host }
}
