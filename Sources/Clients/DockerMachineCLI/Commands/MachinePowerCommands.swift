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
      try powerOffMachine(machine, "stop", ("Stopping", "stopped"), in: call) { (machine) throws(CLIError) in
        try call.inventory.stop(machine)
      }
    }
  }

  static let kill = MachineCommand(
    name: "kill", usage: "Kill a machine", description: MachineCommand.someNames
  ) { (call) throws(CLIError) in
    try call.mapCollectingErrors(try call.targetMachines()) { (machine) throws(CLIError) in
      try powerOffMachine(machine, "kill", ("Killing", "killed"), in: call) { (machine) throws(CLIError) in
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
        if machine.driver == "none" { try checkDriverSupports(machine, "restart") }
        call.session.log(stopMessages(machine), of: machine.name)
        try call.inventory.restart(machine)
        printStartMessages(machine, in: call)
      } else {
        try startMachine(machine, in: call)
      }
      try ProvisionCommands.waitForEngine(of: machine, in: call)
    }
    call.session.log("Restarted \(mayHaveMoved)")
  }

  private static let mayHaveMoved =
    "machines may have new IP addresses. You may need to re-run the `docker-machine env` command."

  /// Starts a machine and waits for its engine.
  static func startMachine(_ machine: Machine, in call: MachineInvocation) throws(CLIError) {
    call.session.log("Starting \(machine.name.goQuoted)...")
    if machine.isRunning { throw CLIError("Machine \(machine.name.goQuoted) is already running.") }
    try checkDriverSupports(machine, "start")
    try call.inventory.start(machine)
    printStartMessages(machine, in: call)
    call.session.log("Machine \(machine.name.goQuoted) was started.")
    try ProvisionCommands.waitForEngine(of: machine, in: call)
  }

  /// Prints the driver's messages for starting a machine.
  static func printStartMessages(_ machine: Machine, in call: MachineInvocation) {
    let driver = MachineDriver.forMachine(machine)
    let lines = driver.fillPlaceholders(
      driver.startMessages, about: machine.name, flags: machine.flags, store: call.session.store)
    call.session.log(lines, of: machine.name)
  }

  private static func stopMessages(_ machine: Machine) -> [String] { MachineDriver.forMachine(machine).stopMessages }

  private static func powerOffMachine(
    _ machine: Machine, _ verb: String, _ words: (now: String, done: String), in call: MachineInvocation,
    by action: (Machine) throws(CLIError) -> Void
  ) throws(CLIError) {
    call.session.log("\(words.now) \(machine.name.goQuoted)...")
    if machine.state == .stopped { throw CLIError("Machine \(machine.name.goQuoted) is already stopped.") }
    try checkDriverSupports(machine, verb)
    call.session.log(stopMessages(machine), of: machine.name)
    try action(machine)
    call.session.log("Machine \(machine.name.goQuoted) was \(words.done).")
  }

  /// Throws if the machine's driver does not support the power operation, such as `start`.
  private static func checkDriverSupports(_ machine: Machine, _ verb: String) throws(CLIError) {
    if let refusal = MachineDriver.forMachine(machine).unsupportedMessage { throw CLIError(refusal(verb)) }
  }
}
