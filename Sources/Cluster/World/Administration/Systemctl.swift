import Engine
import SimBase
import SwarmNode

/// A command line of `systemctl` or `service`. Source: systemd 252 with Docker's `docker.service`.
struct Systemctl {
  enum Unit {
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

  let verb: String
  let unitNames: [String]
  let startsOrStopsNow: Bool
  let isQuiet: Bool

  init(_ command: NodeAdminCommand) throws(NodeAdminCommandError) {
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
    verb = arguments.first ?? ""
    if command.name == "service", command.arguments.count != 2 {
      throw command.unsupportedError("this form", use: "name a unit and a verb, as in `service docker status`")
    }
    let takesUnits = !["reboot", "poweroff", "halt", "daemon-reload"].contains(verb)
    if !takesUnits, arguments.count > 1 {
      throw command.makeError("Too many arguments.")
    }
    if verb == "edit" {
      throw command.unsupportedError(
        "`edit`", use: "write /etc/systemd/system/docker.service.d/override.conf with `cat`")
    }
    if takesUnits, arguments.count < 2 {
      throw command.unsupportedError("this form", use: "name a unit, as in `systemctl status docker`")
    }
    unitNames = Array(arguments.dropFirst())
    startsOrStopsNow = options.contains("--now")
    isQuiet = options.contains("-q") || options.contains("--quiet")
  }

  static func listsFailedUnits(_ command: NodeAdminCommand) -> Bool {
    let selectors: [String] = ["--failed", "--state=failed"]
    let others: [String] = ["list-units", "--no-pager", "--no-legend", "--type=service", "--all"]
    return command.arguments.contains(where: selectors.contains)
      && command.arguments.allSatisfy((selectors + others).contains)
  }

  static func failedUnits(hasDockerFailed: Bool, for command: NodeAdminCommand) -> NodeAdminCommandResult {
    let row = "● docker.service loaded failed failed Docker Application Container Engine\n"
    if command.arguments.contains("--no-legend") { return NodeAdminCommandResult(output: hasDockerFailed ? row : "") }
    return NodeAdminCommandResult(
      output: hasDockerFailed
        ? "  UNIT           LOAD   ACTIVE SUB    DESCRIPTION\n\(row)\n1 loaded units listed.\n"
        : "  UNIT LOAD ACTIVE SUB DESCRIPTION\n0 loaded units listed.\n")
  }

  static func statusOfDocker(state: String, isEnabled: Bool, journal: DockerdJournal, hostname: String)
    -> NodeAdminCommandResult
  {
    let (mark, detail) =
      switch state {
      case "active": ("●", "running")
      case "failed": ("×", "Result: exit-code")
      default: ("○", "dead")
      }
    let since = VirtualTimeEpoch.fixed.date(at: journal.lastChange?.instant ?? .zero).dateAndTime(
      separator: " ")
    let head = """
      \(mark) docker.service - Docker Application Container Engine
           Loaded: loaded (/lib/systemd/system/docker.service; \(isEnabled ? "enabled" : "disabled"); preset: enabled)
           Active: \(state) (\(detail)) since \(since) UTC
             Docs: https://docs.docker.com


      """
    let lines = journal.entries.suffix(10).flatMap { $0.lines }.suffix(10)
    return NodeAdminCommandResult(
      output: head + lines.map { $0.formatted(hostname: hostname) }.joined(), code: state == "active" ? 0 : 3
    )
  }
}
