import Engine
import SimBase
import SimKernel
import SwarmNode

/// Simulates `systemctl` and `service` for a node's units. Source: systemd 252 with Docker's `docker.service`.
extension World {
  private enum SystemdUnit {
    case docker, containerd, nfs
    case firewall(FirewallTool)

    init?(_ name: String) {
      switch name.replacing(".service", with: "") {
      case "docker", "docker.socket": self = .docker
      case "containerd": self = .containerd
      case "nfs-kernel-server", "nfs-server": self = .nfs
      case let name:
        guard let tool = FirewallTool(rawValue: name) else { return nil }
        self = .firewall(tool)
      }
    }
  }

  mutating func runSystemctl(_ command: inout NodeAdminCommand) throws(NodeAdminCommandError) -> NodeAdminCommandResult
  {
    let options = command.arguments.filter { $0.first == "-" }
    let plain = command.arguments.filter { $0.first != "-" }
    let accepted: [String] = [
      "--now", "-q", "--quiet", "--no-pager", "-l", "--full", "--no-ask-password", "--no-legend", "--no-wall",
      "--plain",
      "--system", "-a", "--all", "-f", "--force",
    ]
    if let other = options.first(where: { !accepted.contains($0) }) {
      throw command.unsupportedError("the option \(other)", use: "leave it out")
    }
    let arguments = command.name == "service" ? Array(plain.reversed()) : plain
    let verb = arguments.first ?? ""
    if command.name == "service", command.arguments.count != 2 {
      throw command.unsupportedError("this form", use: "name a unit and a verb, as in `service docker status`")
    }
    if ["reboot", "poweroff", "halt", "daemon-reload"].contains(verb), arguments.count > 1 {
      throw command.makeError("Too many arguments.")
    }
    if verb == "edit" {
      throw command.unsupportedError(
        "`edit`", use: "write /etc/systemd/system/docker.service.d/override.conf with `cat`")
    }
    if ["reboot", "poweroff", "halt"].contains(verb) {
      shutDownMachine(command.host, thenReboot: verb == "reboot")
      return NodeAdminCommandResult()
    }
    if verb == "daemon-reload" {
      return NodeAdminCommandResult(error: self[command.host].engine.unitFileGap.map { "swarmlab: \($0)\n" } ?? "")
    }
    if arguments.count < 2 {
      throw command.unsupportedError("this form", use: "name a unit, as in `systemctl status docker`")
    }
    var reply = NodeAdminCommandResult()
    for name in arguments.dropFirst() {
      guard let unit = SystemdUnit(name) else {
        throw command.makeError(
          "Unit \(name) not found. A node has docker, firewalld, ufw and nfs-server.", exitCode: 5)
      }
      let one = try runSystemctlVerb(verb, on: unit, alsoStartsOrStops: options.contains("--now"), command: &command)
      if one.code == nil { return one }
      reply.output += one.output
      reply.error += one.error
      reply.code = one.code == 0 ? reply.code : one.code
    }
    if verb != "status", options.contains("-q") || options.contains("--quiet") { reply.output = "" }
    return reply
  }

  private mutating func runSystemctlVerb(
    _ verb: String, on unit: SystemdUnit, alsoStartsOrStops isNow: Bool, command: inout NodeAdminCommand
  )
    throws(NodeAdminCommandError) -> NodeAdminCommandResult
  {
    let host = command.host
    switch (verb, unit) {
    case ("is-active", _), ("status", .containerd), ("status", .nfs), ("status", .firewall):
      let state = unitState(of: unit, on: host)
      return NodeAdminCommandResult(
        output: (verb == "status" ? "Active: " : "") + state + "\n", code: state == "active" ? 0 : 3)
    case ("status", .docker): return systemctlStatusOfDocker(on: host)
    case ("is-enabled", .firewall(.firewalld)) where !isFirewalldEnabled(on: host):
      return NodeAdminCommandResult(output: "disabled\n", code: 1)
    case ("is-enabled", _): return NodeAdminCommandResult(output: "enabled\n")
    case ("enable", .firewall(.firewalld)), ("disable", .firewall(.firewalld)):
      setFirewalldEnabled(verb == "enable", on: host)
      if isNow { setFirewall(.firewalld, isOn: verb == "enable", on: host) }
    case ("start", .firewall(.firewalld)), ("restart", .firewall(.firewalld)):
      if verb == "restart" { setFirewall(.firewalld, isOn: false, on: host) }
      setFirewall(.firewalld, isOn: true, on: host)
    case ("reload", .firewall(let tool)), ("restart", .firewall(let tool)): reloadFirewall(tool, on: host)
    case ("stop", .firewall(let tool)): setFirewall(tool, isOn: false, on: host)
    case ("reload", .docker):
      if !self[host].isUp { throw command.makeError("docker.service is not active, cannot reload.") }
      reloadDaemon(of: host)
    case ("start", .docker), ("stop", .docker), ("restart", .docker):
      return try startStopOrRestartDocker(verb: verb, command: &command)
    case ("enable", .docker) where isNow: return try startStopOrRestartDocker(verb: "start", command: &command)
    case ("start", .firewall(.ufw)), ("enable", .firewall(.ufw)):
      if faults.contains(.firewall(host, .ufw)) { break }
      return NodeAdminCommandResult(error: "swarmlab: the firewall stays inactive until `ufw enable`\n")
    case ("enable", _), ("start", _), ("restart", .nfs), ("reload", .nfs): break
    default:
      throw command.unsupportedError(
        "`\(verb)` of this unit", use: "there are start, stop, restart and status of docker")
    }
    return NodeAdminCommandResult()
  }

  /// Starts, stops or restarts the node's engine. A stop waits until the engine is down.
  mutating func startStopOrRestartDocker(verb: String, command: inout NodeAdminCommand)
    throws(NodeAdminCommandError)
    -> NodeAdminCommandResult
  {
    let host = command.host
    if verb != "start", command.progress == nil, self[host].isUp, !nodeSlots[host].isStopping {
      nodeSlots[host].runsWithoutEngine = true
      beginGracefulStop(of: host)
    }
    command.progress = 0
    if nodeSlots[host].isStopping { return NodeAdminCommandResult(code: nil) }
    if verb == "stop" || self[host].isUp { return NodeAdminCommandResult() }
    withMachinePowerChanges { $0.startMachine(host) }
    if self[host].isUp { return NodeAdminCommandResult() }
    throw command.makeError(
      "Job for docker.service failed because the control process exited with error code.\n"
        + "See \"systemctl status docker.service\" and \"journalctl -xeu docker.service\" for details.")
  }

  mutating func reloadDaemon(of host: HostID) {
    let flags = plan.nodes[host.index].daemon
    mutateNodeAndScheduleEffects(host, cause: 0) { slot, now, _ in
      slot.node.reloadDaemonConfiguration(with: flags, at: now)
    }
  }

  private func unitState(of unit: SystemdUnit, on host: HostID) -> String {
    switch unit {
    case .docker:
      if case .failed? = self[host].journal.lastChange?.event { return "failed" }
      return self[host].isUp ? "active" : "inactive"
    case .containerd: return "active"
    case .nfs: return self[host].engine.exportedFolders.isEmpty ? "inactive" : "active"
    case .firewall(let tool): return faults.contains(.firewall(host, tool)) ? "active" : "inactive"
    }
  }

  private func systemctlStatusOfDocker(on host: HostID) -> NodeAdminCommandResult {
    let state = unitState(of: .docker, on: host)
    let (mark, detail) =
      switch state {
      case "active": ("●", "running")
      case "failed": ("×", "Result: exit-code")
      default: ("○", "dead")
      }
    let since = VirtualTimeEpoch.fixed.date(at: self[host].journal.lastChange?.instant ?? .zero).dateAndTime(
      separator: " ")
    let head = """
      \(mark) docker.service - Docker Application Container Engine
           Loaded: loaded (/lib/systemd/system/docker.service; enabled; preset: enabled)
           Active: \(state) (\(detail)) since \(since) UTC
             Docs: https://docs.docker.com


      """
    let lines = self[host].journal.entries.suffix(10).flatMap { $0.lines }.suffix(10)
    return NodeAdminCommandResult(
      output: head + lines.map { $0.formatted(hostname: self[host].hostname) }.joined(), code: state == "active" ? 0 : 3
    )
  }
}
