import DockerCLI
import SimBase

/// `docker-machine start`, `stop`, `restart` and `kill`.
///
/// Source: docker/machine v0.16.2 `libmachine/host/host.go`.
enum MachinePowerCommands {
  static let start = MachineCommand(
    name: "start", usage: "Start a machine", description: MachineCommand.someNames
  ) { (call) throws(CLIError) in
    try call.mapCollectingErrors(try call.targetMachines()) { (machine) throws(CLIError) in
      try startMachine(machine, in: call)
    }
    call.session.log("Started \(mayHaveMoved)")
  }

  static let stop = MachineCommand(
    name: "stop", usage: "Stop a machine", description: MachineCommand.someNames
  ) { (call) throws(CLIError) in
    try call.mapCollectingErrors(try call.targetMachines()) { (machine) throws(CLIError) in
      try powerOffMachine(machine, operation: "stop", statusTexts: ("Stopping", "stopped"), in: call) {
        (machine) throws(CLIError) in
        try call.inventory.stop(machine)
      }
    }
  }

  static let kill = MachineCommand(
    name: "kill", usage: "Kill a machine", description: MachineCommand.someNames
  ) { (call) throws(CLIError) in
    try call.mapCollectingErrors(try call.targetMachines()) { (machine) throws(CLIError) in
      try powerOffMachine(machine, operation: "kill", statusTexts: ("Killing", "killed"), in: call) {
        (machine) throws(CLIError) in
        try call.inventory.kill(machine)
      }
    }
  }

  static let restart = MachineCommand(
    name: "restart", usage: "Restart a machine", description: MachineCommand.someNames
  ) { (call) throws(CLIError) in
    try call.mapCollectingErrors(try call.targetMachines()) { (machine) throws(CLIError) in
      call.session.log("Restarting \(machine.name.goQuoted)...")
      if machine.isRunning {
        // The generic driver can restart a machine over SSH, so only the driver `none` refuses.
        if machine.driver == "none" { try checkDriverSupports(machine, operation: "restart") }
        call.session.log(stopMessages(machine), ofMachine: machine.name)
        try call.inventory.restart(machine)
        printStartMessages(machine, in: call)
      } else {
        try startMachine(machine, in: call)
      }
      try MachineProvisionCommands.waitForEngine(of: machine, in: call)
    }
    call.session.log("Restarted \(mayHaveMoved)")
  }

  private static let mayHaveMoved =
    "machines may have new IP addresses. You may need to re-run the `docker-machine env` command."

  /// Starts a machine and waits for its engine.
  static func startMachine(_ machine: DockerMachine, in invocation: MachineInvocation) throws(CLIError) {
    invocation.session.log("Starting \(machine.name.goQuoted)...")
    if machine.isRunning { throw CLIError("Machine \(machine.name.goQuoted) is already running.") }
    try checkDriverSupports(machine, operation: "start")
    try invocation.inventory.start(machine)
    printStartMessages(machine, in: invocation)
    invocation.session.log("Machine \(machine.name.goQuoted) was started.")
    try MachineProvisionCommands.waitForEngine(of: machine, in: invocation)
  }

  /// Prints the driver's messages for starting a machine.
  static func printStartMessages(_ machine: DockerMachine, in invocation: MachineInvocation) {
    let driver = MachineDriver.forMachine(machine)
    let lines = driver.fillPlaceholders(
      in: driver.startMessages, machineName: machine.name, flags: machine.flags, store: invocation.session.store)
    invocation.session.log(lines, ofMachine: machine.name)
  }

  private static func stopMessages(_ machine: DockerMachine) -> [String] {
    MachineDriver.forMachine(machine).stopMessages
  }

  private static func powerOffMachine(
    _ machine: DockerMachine, operation verb: String, statusTexts: (now: String, done: String),
    in invocation: MachineInvocation,
    using action: (DockerMachine) throws(CLIError) -> Void
  ) throws(CLIError) {
    invocation.session.log("\(statusTexts.now) \(machine.name.goQuoted)...")
    if machine.state == .stopped { throw CLIError("Machine \(machine.name.goQuoted) is already stopped.") }
    try checkDriverSupports(machine, operation: verb)
    invocation.session.log(stopMessages(machine), ofMachine: machine.name)
    try action(machine)
    invocation.session.log("Machine \(machine.name.goQuoted) was \(statusTexts.done).")
  }

  /// Throws if the machine's driver does not support the power operation, such as `start`.
  private static func checkDriverSupports(_ machine: DockerMachine, operation verb: String) throws(CLIError) {
    if let refusal = MachineDriver.forMachine(machine).unsupportedMessage { throw CLIError(refusal(verb)) }
  }
}
