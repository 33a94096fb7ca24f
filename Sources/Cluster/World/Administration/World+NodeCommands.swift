import Engine
import EngineTypes
import Shell
import SimBase
import SimKernel
import SimSockets
import SwarmNode

/// A running node administration command, such as `systemctl` or `ufw`.
struct NodeAdminCommand: Sendable {
  let name: String
  let arguments: [String]
  let host: HostID
  /// The number of the step at which the command continues after waiting. Nil if the command has not had to wait yet.
  var progress: Int?

  init(_ tokens: [String], on host: HostID) {
    name = tokens.first ?? ""
    arguments = Array(tokens.dropFirst())
    self.host = host
  }

  func makeError(_ text: String, exitCode code: Int32 = 1) -> NodeAdminCommandError {
    NodeAdminCommandError(message: text, code: code)
  }

  /// Parses the arguments, and refuses those that the syntax does not list.
  func parse(_ syntax: ToolSyntax) throws(NodeAdminCommandError) -> ParsedToolArguments {
    do { return try syntax.parse(arguments) } catch { throw makeError("\(name): \(syntax.explain(error))") }
  }

  func unsupportedError(_ what: String, use remedy: String) -> NodeAdminCommandError {
    makeError("\(name): \(what) is not modelled; \(remedy)")
  }
}

/// The failure of a node administration command: its message for standard error, and its exit code.
struct NodeAdminCommandError: Error {
  let message: String
  let code: Int32
}

/// Runs node administration commands such as `systemctl`, `reboot` and `ufw`. A user runs such a command in the
/// container that represents a node, and that container's Docker engine forwards it to these methods.
extension World {
  /// How long a reboot takes, including the shutdown.
  private static let rebootTime: Duration = .seconds(20)

  mutating func resumeNodeCommand(id: Int) {
    guard var command = nodeCommands.removeValue(id), self[laptop].engine.isNodeAdminCommandPending(id: id) else {
      return
    }
    let reply: NodeAdminCommandResult
    do { reply = try runNodeCommand(&command) } catch {
      reply = NodeAdminCommandResult(error: error.message + "\n", code: error.code)
    }
    changeEngine(of: laptop) { $0.answerNodeAdminCommand(id: id, with: reply, at: $1, into: &$2) }
    if reply.code != nil { return }
    nodeCommands[id] = command
    queue.schedule(.nodeCommand(id), at: now + .milliseconds(250), causedBy: 0)
  }

  private mutating func runNodeCommand(_ command: inout NodeAdminCommand) throws(NodeAdminCommandError)
    -> NodeAdminCommandResult
  {
    switch command.name {
    case "systemctl", "service": return try runSystemctl(&command)
    case "journalctl": return try runJournalctl(&command)
    case "apt", "apt-cache", "apt-get", "apt-mark", "dpkg": return try runPackageCommand(&command)
    case "apk":
      throw command.unsupportedError("an upgrade", use: "a node's Docker is the package docker-ce of `apt-get`")
    case "dockerd": return try runDockerd(command)
    case "ufw": return try runUFW(command)
    case "firewall-cmd": return try runFirewallCmd(command)
    case "netstat", "ss":
      return NetstatRow.list(listeningSockets(of: command.host), toolName: command.name, arguments: command.arguments)
    case "exportfs": return try runExportfs(command)
    case "ip", "ifconfig": applyFault(command.arguments.contains("up") ? .heal(command.host) : .cut(command.host))
    default: try runShutdownCommand(command)
    }
    return NodeAdminCommandResult()
  }

  private mutating func runShutdownCommand(_ command: NodeAdminCommand) throws(NodeAdminCommandError) {
    let isShutdown: Bool = command.name == "shutdown"
    let options = try command.parse(
      ToolSyntax(
        isShutdown ? "reboot|r poweroff|P|h halt|H" : "reboot poweroff|p halt", ignored: "f|force no-wall",
        maxOperands: 1))
    let time: String = options.operands.first ?? (isShutdown ? "+1" : "now")
    if !["now", "0", "+0"].contains(time) {
      throw command.unsupportedError("this form", use: "use `reboot` or `shutdown -h now`")
    }
    shutDownMachine(
      command.host, thenReboot: (options.parsedOptions.last?.name ?? command.name) == "reboot")
  }

  mutating func shutDownMachine(_ host: HostID, thenReboot rebooting: Bool) {
    applyFault(FaultParser.TimedFault(fault: .stop(host), duration: rebooting ? Self.rebootTime : nil))
  }

  /// Runs the forms of `dockerd` that start no daemon.
  private func runDockerd(_ command: NodeAdminCommand) throws(NodeAdminCommandError) -> NodeAdminCommandResult {
    guard let options = try? ToolSyntax("v|version validate config-file=", maxOperands: 0).parse(command.arguments),
      options.hasOption("v") || options.hasOption("validate")
    else {
      throw command.unsupportedError(
        "this form", use: "there are --version and --validate; `systemctl start docker` starts the engine")
    }
    let version: EngineVersion = dockerVersion(of: command.host)
    if options.hasOption("v") {
      return NodeAdminCommandResult(
        output: "Docker version \(version.release.number), build \(version.release.commit)\n")
    }
    let files: FileTree = self[command.host].engine.machineFiles
    var arguments: [String] = [version.daemonFlag]
    if let path = options["config-file"] {
      guard path.hasPrefix("/"), files.readText(path) != nil else {
        throw command.makeError("dockerd: cannot read \(path); give the absolute path of a file")
      }
      arguments.append("--config-file=\(path)")
    }
    do { _ = try DaemonFlags(arguments: arguments).mergingConfigFile(from: files) } catch {
      throw command.makeError(error.text)
    }
    return NodeAdminCommandResult(error: "configuration OK\n")
  }

  private func runExportfs(_ command: NodeAdminCommand) throws(NodeAdminCommandError) -> NodeAdminCommandResult {
    guard command.arguments.allSatisfy({ $0.first == "-" && $0.dropFirst().allSatisfy("arvs".contains) }) else {
      throw command.unsupportedError("this form", use: "a node serves the folders in /etc/exports, so edit that file")
    }
    let engine = self[command.host].engine
    if let missing = engine.exportedFolders.first(where: { !engine.machineFiles.isDirectory($0.path) }) {
      throw command.makeError("exportfs: Failed to stat \(missing.path): No such file or directory")
    }
    let lists = command.arguments.allSatisfy { $0.contains("v") || $0.contains("s") }
    return NodeAdminCommandResult(output: lists ? engine.exportedFolders.map { "\($0.path)\t<world>\n" }.joined() : "")
  }

  private mutating func listeningSockets(of host: HostID) -> [NetstatRow] {
    var survey = OpenPortLister(of: self)
    let published = survey.openPorts(of: host, in: &self).map {
      NetstatRow(
        $0.number, $0.transport, at: $0.address == .any ? "::" : $0.address.description, of: "dockerd")
    }
    let own = self[host].ownPorts.map {
      NetstatRow($0, .tcp, at: "::", of: $0 == LogOrFileServerAddress.nfsPort ? "" : "dockerd")
    }
    let datagrams = [
      NetstatRow(Self.overlayPort, .udp),
      NetstatRow(SwarmNode.gossipPort, .udp, at: "::", of: "dockerd"),
    ]
    let all = own + published + (self[host].localState == .inactive ? [] : datagrams)
    return all.sorted { ($0.transport, $0.port) < ($1.transport, $1.port) }
  }
}
