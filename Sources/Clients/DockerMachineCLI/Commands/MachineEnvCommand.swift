import DockerCLI
import SimBase

/// `docker-machine env` and `config`: print the settings that point the user's `docker` at a machine.
///
/// Both fetch the machine's certificates again, so that they are valid even if the store or the lab has changed.
/// Source: docker/machine v0.16.2 `commands/env.go`, `commands/config.go`, `libmachine/check/check.go`.
enum MachineEnvCommand {
  private static let swarm = MachineFlagDefinition(
    .bool, "swarm", usage: "Display the Swarm config instead of the Docker daemon")

  static let config = MachineCommand(
    name: "config", usage: "Print the connection config for machine", description: MachineCommand.oneName,
    flags: [swarm]
  ) { (call) throws(CLIError) in
    call.session.messages = .error
    let machine = try call.targetMachine()
    let url: String
    do throws(CLIError) { url = try saveCertificatesAndGetEngineURL(of: machine, in: call) } catch {
      throw CLIError("Error running connection boilerplate: \(error.message)")
    }
    let folder = call.session.store.machineFolder(of: machine.name)
    func quotedPath(_ file: String) -> String { (folder + "/" + file).goQuoted }
    call.session.write(
      "--tlsverify\n--tlscacert=\(quotedPath("ca.pem"))\n--tlscert=\(quotedPath("cert.pem"))\n--tlskey=\(quotedPath("key.pem"))\n-H=\(url)\n"
    )
  }

  static let command = MachineCommand(
    name: "env", usage: "Display the commands to set up the environment for the Docker client",
    description: MachineCommand.oneName,
    flags: [
      swarm,
      MachineFlagDefinition(
        .text, "shell",
        usage:
          "Force environment to be configured for a specified shell: [fish, cmd, powershell, tcsh, emacs], default is"
          + " auto-detect"),
      MachineFlagDefinition(.bool, "unset", "u", usage: "Unset variables instead of setting them"),
      MachineFlagDefinition(.bool, "no-proxy", usage: "Add machine IP to NO_PROXY environment variable"),
    ]
  ) { (call) throws(CLIError) in
    call.session.messages = .error
    var lines: [String] = []
    let syntax: ShellSyntax
    if call.flags.boolValue("unset") {
      if !call.arguments.isEmpty { throw CLIError("Error: Expected no machine name when the -u flag is present") }
      syntax = try detectShellSyntax(of: call)
      lines = makeUnsetStatements(for: call, syntax: syntax)
    } else {
      let machine = try call.requireSingleTargetMachine()
      let url: String
      do throws(CLIError) { url = try saveCertificatesAndGetEngineURL(of: machine, in: call) } catch {
        throw CLIError("Error checking TLS connection: \(error.message)")
      }
      syntax = try detectShellSyntax(of: call)
      let values = ["1", url, call.session.store.machineFolder(of: machine.name), machine.name]
      lines = zip(names, values).map { syntax.exportStatement($0, to: $1) }
      if call.flags.boolValue("no-proxy") {
        var (name, value) = noProxyVariable(in: call)
        if !value.includes(machine.address) { value += (value.isEmpty ? "" : ",") + machine.address }
        lines.append(syntax.exportStatement(name, to: value))
      }
    }
    call.session.write(lines.joined() + syntax.evalHintComment(for: call.session.line))
  }

  private static let names = ["DOCKER_TLS_VERIFY", "DOCKER_HOST", "DOCKER_CERT_PATH", "DOCKER_MACHINE_NAME"]

  /// Returns the shell statements that `docker-machine env --unset` prints.
  ///
  /// Inside `swarmlab shell`, unsetting `DOCKER_HOST` would select the user's real Docker. There, the statements point
  /// it at the lab's simulated client machine instead.
  private static func makeUnsetStatements(for invocation: MachineInvocation, syntax: ShellSyntax) -> [String] {
    let names = names + (invocation.flags.boolValue("no-proxy") ? [noProxyVariable(in: invocation).name] : [])
    guard invocation.session.host.environmentVariable("SWARMLAB_LAB") != nil, let laptop = invocation.session.address
    else {
      return names.map(syntax.unsetStatement)
    }
    return [syntax.terminatedWithSemicolon(syntax.exportStatement("DOCKER_HOST", to: laptop))]
      + names.filter { $0 != "DOCKER_HOST" }.map(syntax.unsetStatement)
  }

  /// Saves a machine's certificates and returns the URL of its engine.
  private static func saveCertificatesAndGetEngineURL(of machine: DockerMachine, in invocation: MachineInvocation)
    throws(CLIError) -> String
  {
    if !machine.isRunning { throw CLIError("Host is not running") }
    if invocation.flags.boolValue("swarm") {
      if !machine.flags.boolValue("swarm-master") {
        throw CLIError(
          "\(machine.name.goQuoted) is not a swarm master. The --swarm flag is intended for use with swarm masters")
      }
      throw CLIError("Connection to Swarm cannot be checked but the certs are valid. Maybe swarm is not started")
    }
    if machine.container == nil { return machine.url }
    do throws(CLIError) {
      try invocation.inventory.saveConnectionFiles(machine)
    } catch {
      let address = machine.url.firstRange(of: "://").map { String(machine.url[$0.upperBound...]) } ?? machine.url
      throw CLIError(
        """
        Error checking and/or regenerating the certs: There was an error validating certificates for host \
        \(address.goQuoted): \(error.message)
        You can attempt to regenerate them using 'docker-machine regenerate-certs [name]'.
        Be advised that this will trigger a Docker daemon restart which might stop running containers.

        """)
    }
    return machine.url
  }

  /// Returns the syntax of the shell from `--shell`, or else from `$SHELL`.
  private static func detectShellSyntax(of invocation: MachineInvocation) throws(CLIError) -> ShellSyntax {
    let wanted = invocation.flags.stringValue("shell")
    if !wanted.isEmpty { return ShellSyntax(wanted) }
    if let own = invocation.session.host.environmentVariable("SHELL")?.split(separator: "/").last {
      return ShellSyntax(String(own))
    }
    invocation.session.write(
      "The default lines below are for a sh/bash shell, you can specify the shell you're using, with the --shell flag."
        + "\n\n")
    throw CLIError("Error: Unknown shell")
  }

  /// Returns the name (`no_proxy` or `NO_PROXY`) and current value of the proxy exclusion variable.
  private static func noProxyVariable(in invocation: MachineInvocation) -> (name: String, value: String) {
    if let value = invocation.session.host.environmentVariable("no_proxy"), !value.isEmpty {
      return ("no_proxy", value)
    }
    return ("NO_PROXY", invocation.session.host.environmentVariable("NO_PROXY") ?? "")
  }
}
