import DockerCLI
import SimBase

/// `docker-machine provision`, `regenerate-certs` and `upgrade`, which set up an existing machine's engine again.
///
/// **Differs from Docker:** a machine generates its certificates only once, so `regenerate-certs` downloads the same
/// ones again. `upgrade` has no newer engine to install. Source: docker/machine v0.16.2 `libmachine/provision/utils.go`
/// (`ConfigureAuth`), `libmachine/host/host.go`.
enum MachineProvisionCommands {
  static let provision = MachineCommand(name: "provision", usage: "Re-provision existing machines") {
    (call) throws(CLIError) in
    try call.mapCollectingErrors(try call.targetMachines()) { (machine) throws(CLIError) in
      try provisionMachine(machine, in: call)
    }
  }

  static let regenerate = MachineCommand(
    name: "regenerate-certs", usage: "Regenerate TLS Certificates for a machine",
    description: MachineCommand.someNames,
    flags: [
      MachineFlagDefinition(.bool, "force", "f", usage: "Force rebuild and do not prompt"),
      MachineFlagDefinition(.bool, "client-certs", usage: "Also regenerate client certificates and CA."),
    ]
  ) { (call) throws(CLIError) in
    let session = call.session
    if !call.flags.boolValue("force") {
      let question = "Regenerate TLS machine certs?  Warning: this is irreversible."
      if try !session.askForConfirmation(question) { return }
    }
    session.log("Regenerating TLS certificates")
    try call.mapCollectingErrors(try call.targetMachines()) { (machine) throws(CLIError) in
      if call.flags.boolValue("client-certs") {
        session.log("Regenerating local certificates")
        try session.store.saveTLSFiles(
          try call.inventory.downloadClientCertificates(of: machine), in: session.store.certificates)
      }
      try provisionMachine(machine, in: call)
    }
  }

  static let upgrade = MachineCommand(
    name: "upgrade", usage: "Upgrade a machine to the latest version of Docker", description: MachineCommand.someNames
  ) { (call) throws(CLIError) in
    try call.mapCollectingErrors(try call.targetMachines()) { (machine) throws(CLIError) in
      try upgradeMachine(machine, in: call)
    }
  }

  /// Waits for a machine's engine to respond, and saves its certificates. If `driverIfNewMachine` is given, that
  /// driver's provisioning messages are printed too.
  static func provisionMachine(
    _ machine: DockerMachine, in invocation: MachineInvocation, driverIfNewMachine driver: MachineDriver? = nil
  ) throws(CLIError) {
    let session = invocation.session
    if driver == nil, !machine.isRunning { throw CLIError("Host is not running") }
    try waitForEngine(of: machine, in: invocation)
    if let driver {
      session.log("Provisioning with \(driver.system)...")
      if !driver.hasImage { session.log("Installing Docker...") }
    }
    session.log("Copying certs to the local machine directory...")
    try invocation.inventory.saveConnectionFiles(try invocation.inventory.requireMachine(machine.name))
    session.log("Copying certs to the remote machine...")
    session.log("Setting Docker configuration on the remote daemon...")
  }

  /// Prints docker-machine's waiting messages and waits until the machine's engine responds.
  static func waitForEngine(of machine: DockerMachine, in invocation: MachineInvocation) throws(CLIError) {
    invocation.session.log("Waiting for SSH to be available...")
    invocation.session.log("Detecting the provisioner...")
    try invocation.inventory.waitForEngine(of: machine)
  }

  private static func upgradeMachine(_ machine: DockerMachine, in invocation: MachineInvocation) throws(CLIError) {
    let session = invocation.session
    let driver = MachineDriver.forMachine(machine)
    if !machine.isRunning {
      session.log("Starting machine so machine can be upgraded...")
      try MachinePowerCommands.startMachine(machine, in: invocation)
    }
    try waitForEngine(of: machine, in: invocation)
    session.log("Upgrading docker...")
    if driver.hasImage {
      session.log("Stopping machine to do the upgrade...")
      try invocation.inventory.stop(machine)
      session.log("Upgrading machine \(machine.name.goQuoted)...")
      let store = session.store
      session.log(
        "Copying \(store.root)/cache/boot2docker.iso to \(store.machineFolder(of: machine.name))/boot2docker.iso...")
      session.log("Starting machine back up...")
      try invocation.inventory.start(machine)
      MachinePowerCommands.printStartMessages(machine, in: invocation)
    }
    session.log("Restarting docker...")
    try invocation.inventory.waitForEngine(of: machine)
  }
}
