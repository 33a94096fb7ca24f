import DockerCLI
import SimBase

/// `docker-machine start`, `stop`, `restart` and `kill`.
///
/// Source: docker/machine v0.16.2 `libmachine/host/host.go`.
enum MachineControl {
  static let start = MachineCommand(
    name: "start", usage: "Start a machine", description: MachineCommand.someNames
  ) { (call) throws(Failure) in
    try call.each(try call.targets()) { (machine) throws(Failure) in try start(machine, in: call) }
    call.session.say("Started \(mayHaveMoved)")
  }

  static let stop = MachineCommand(
    name: "stop", usage: "Stop a machine", description: MachineCommand.someNames
  ) { (call) throws(Failure) in
    try call.each(try call.targets()) { (machine) throws(Failure) in
      try halt(machine, "stop", ("Stopping", "stopped"), in: call) { (machine) throws(Failure) in
        try call.inventory.stop(machine)
      }
    }
  }

  static let kill = MachineCommand(
    name: "kill", usage: "Kill a machine", description: MachineCommand.someNames
  ) { (call) throws(Failure) in
    try call.each(try call.targets()) { (machine) throws(Failure) in
      try halt(machine, "kill", ("Killing", "killed"), in: call) { (machine) throws(Failure) in
        try call.inventory.kill(machine)
      }
    }
  }

  static let restart = MachineCommand(
    name: "restart", usage: "Restart a machine", description: MachineCommand.someNames
  ) { (call) throws(Failure) in
    try call.each(try call.targets()) { (machine) throws(Failure) in
      call.session.say("Restarting \(machine.name.goQuoted)...")
      if machine.isRunning {
        // The generic driver can restart a machine over SSH, so only the driver `none` refuses.
        if machine.driver == "none" { try refuse(machine, "restart") }
        call.session.say(stopping(machine), of: machine.name)
        try call.inventory.restart(machine)
        sayStarting(machine, in: call)
      } else {
        try start(machine, in: call)
      }
      try ProvisionCommands.waitForEngine(of: machine, in: call)
    }
    call.session.say("Restarted \(mayHaveMoved)")
  }

  private static let mayHaveMoved =
    "machines may have new IP addresses. You may need to re-run the `docker-machine env` command."

  /// Starts a machine and waits for its engine.
  static func start(_ machine: Machine, in call: MachineCall) throws(Failure) {
    call.session.say("Starting \(machine.name.goQuoted)...")
    if machine.isRunning { throw Failure("Machine \(machine.name.goQuoted) is already running.") }
    try refuse(machine, "start")
    try call.inventory.start(machine)
    sayStarting(machine, in: call)
    call.session.say("Machine \(machine.name.goQuoted) was started.")
    try ProvisionCommands.waitForEngine(of: machine, in: call)
  }

  /// Prints the driver's messages for starting a machine.
  static func sayStarting(_ machine: Machine, in call: MachineCall) {
    let driver = Driver.of(machine)
    let lines = driver.lines(driver.starting, about: machine.name, flags: machine.flags, store: call.session.store)
    call.session.say(lines, of: machine.name)
  }

  private static func stopping(_ machine: Machine) -> [String] { Driver.of(machine).stopping }

  private static func halt(
    _ machine: Machine, _ verb: String, _ words: (now: String, done: String), in call: MachineCall,
    by action: (Machine) throws(Failure) -> Void
  ) throws(Failure) {
    call.session.say("\(words.now) \(machine.name.goQuoted)...")
    if machine.state == .stopped { throw Failure("Machine \(machine.name.goQuoted) is already stopped.") }
    try refuse(machine, verb)
    call.session.say(stopping(machine), of: machine.name)
    try action(machine)
    call.session.say("Machine \(machine.name.goQuoted) was \(words.done).")
  }

  /// Throws if the machine's driver does not support the power operation `verb`.
  private static func refuse(_ machine: Machine, _ verb: String) throws(Failure) {
    if let refusal = Driver.of(machine).refusal { throw Failure(refusal(verb)) }
  }
}
