import Shell
import SimBase
import Workloads

// Commands that need only their container's state. The engine runs them itself, synchronously.

/// A process as `ps` and `docker top` show it.
public struct ProcessListRow: Sendable, Hashable {
  /// The PID inside the container.
  public var containerPID: Int
  /// The PID on the host.
  public var pid: Int
  public var command: String
  public var started: Instant
  /// The user ID.
  public var user = 0

  /// The user name that the host shows for this process. It is found by looking up the user ID on the simulated Debian
  /// host.
  public var machineUser: String {
    [0: "root", 1: "daemon", 2: "bin", 8: "mail", 33: "www-data", 34: "backup", 65_534: "nobody"][user] ?? String(user)
  }
}

struct BuiltinCommandResult {
  /// Whether the command has exited. If not, it keeps running without output until it is killed.
  var hasExited = true
  var code: Int32 = 0
  var output = ""
  var error = ""
}

extension Engine {
  /// Returns the persona (simulated image behaviour) of a container without updating the persona cache.
  func lookUpPersonaReadOnly(of containerNumber: ContainerNumber) -> Persona {
    let image = disk.containers[existing: containerNumber].image
    return memory.personas[image]?.value ?? makeImagePersona(ofImage: image)
  }

  /// Returns a container's processes, starting with PID 1.
  public func processes(of key: ContainerReference) throws(EngineError) -> [ProcessListRow] {
    let number = try findContainerNumber(key)
    let container = disk.containers[existing: number]
    guard let run = memory.running[number], container.state.isRunning else { throw .notRunning(container.id) }
    let base = container.state.pid
    let started = container.state.startedAt ?? .zero
    let own = run.process?.processes ?? []
    let title = container.config.value.commandLine.joined(separator: " ")
    // An init process comes first, and the container's own after it.
    let hasInit = usesInitProcess(container)
    let shift = hasInit ? 6 : 0
    var rows: [ProcessListRow] = []
    if hasInit {
      rows.append(
        ProcessListRow(containerPID: 1, pid: base, command: "/sbin/docker-init -- \(title)", started: started))
    }
    if own.isEmpty {
      rows.append(
        ProcessListRow(
          containerPID: 1 + shift, pid: hasInit ? base + pidOffset + shift : base, command: title, started: started))
    }
    for process in own {
      let inside = process.processID + shift
      rows.append(
        ProcessListRow(
          containerPID: inside, pid: base + pidOffset + inside - 1, command: process.command, started: started)
      )
    }
    for index in rows.indices { rows[index].user = Int(run.process?.user ?? 0) }
    for (_, exec) in memory.execs where exec.host == number && exec.isRunning && exec.pid > 0 {
      for process in exec.process?.processes ?? [] {
        rows.append(
          ProcessListRow(
            containerPID: process.processID, pid: exec.pid, command: process.command,
            started: exec.startedAt ?? started,
            user: Int(exec.process?.user ?? 0)))
      }
    }
    return rows
  }

  mutating func runBuiltinCommand(_ command: ExternalCommand, of containerNumber: ContainerNumber, at now: Instant)
    -> BuiltinCommandResult?
  {
    let arguments = command.arguments
    let container = disk.containers[existing: containerNumber]
    let name = arguments.first?.split(separator: "/").last.map(String.init) ?? ""
    switch name {
    case "hostname":
      if arguments.dropFirst().contains(where: { !$0.hasPrefix("-") }) {
        let reason = container.host.value.isPrivileged ? "not modelled" : "Operation not permitted"
        return BuiltinCommandResult(code: 1, error: "hostname: sethostname: \(reason)\n")
      }
      let addresses = container.endpoints.compactMap { $0.address?.description }
      return BuiltinCommandResult(
        output: arguments.contains("-i") || arguments.contains("-I")
          ? addresses.joined(separator: " ") + "\n" : container.hostname + "\n")
    case "ps": return runPsCommand(in: container)
    case "top":
      // Print only the first screen: later refreshes would differ only in the time.
      var page = runPsCommand(in: container)
      page.hasExited = arguments.contains { $0.hasPrefix("-") && $0.includes("n") }
      return page
    case "pgrep":
      let wanted = arguments.last ?? ""
      let rows = visibleProcesses(in: container).filter { $0.command.includes(wanted) }
      return BuiltinCommandResult(code: rows.isEmpty ? 1 : 0, output: rows.map { "\($0.containerPID)\n" }.joined())
    case "clear": return BuiltinCommandResult(output: "\u{1B}[H\u{1B}[2J\u{1B}[3J")
    case "uptime":
      let minutes = now.nanoseconds / 60_000_000_000
      return BuiltinCommandResult(output: " up \(minutes) min,  load average: 0.00, 0.00, 0.00\n")
    case "df":
      return BuiltinCommandResult(output: MountTable(procfsInfo(of: containerNumber, at: now)).formatDfOutput(command))
    case "free": return BuiltinCommandResult(output: formatFreeCommandOutput())
    case "mount" where arguments.contains(where: { $0.contains("/") && $0 != arguments[0] }):
      let reason =
        container.host.value.isPrivileged ? "not modelled; use a Docker volume" : "permission denied (are you root?)"
      return BuiltinCommandResult(code: 1, error: "mount: \(reason)\n")
    case "mount": return BuiltinCommandResult(output: MountTable(procfsInfo(of: containerNumber, at: now)).text)
    case "ping":
      // Busybox's ping needs a raw socket.
      guard lookUpPersonaReadOnly(of: containerNumber).name == "busybox",
        !container.host.value.capabilities.contains(.rawSockets)
      else {
        return nil
      }
      return BuiltinCommandResult(code: 1, error: "ping: permission denied (are you root?)\n")
    case "apk", "apt", "apt-get":
      if arguments.contains(where: ["del", "purge", "remove"].contains) {
        return BuiltinCommandResult(error: "swarmlab: removing packages is not modelled; they stay\n")
      }
      var files = checkOutFiles(of: containerNumber, at: now)
      defer { checkInFiles(files, of: containerNumber, at: now) }
      do throws(FileError) {
        return BuiltinCommandResult(output: try SimulatedPackageManager.run(arguments, on: &files, at: now))
      } catch {
        return BuiltinCommandResult(code: 1, error: "\(name): \(SimulatedPackageManager.listPath): \(error.message)\n")
      }
    case "ip", "ifconfig", "route", "arp", "netstat", "ss":
      if let refusal = unsupportedNetworkCommandError(arguments, of: containerNumber)
        ?? unknownInterfaceErrorOutput(arguments, of: containerNumber)
      {
        return BuiltinCommandResult(code: 1, error: refusal)
      }
      return BuiltinCommandResult(output: outputOfNetworkListingCommand(arguments, of: containerNumber) ?? "")
    default: return simulateKnownHealthCheck(arguments, of: containerNumber)
    }
  }

  /// Returns the processes in a container's PID namespace, which it may share with others (`--pid container:…`).
  private func visibleProcesses(in container: Container) -> [ProcessListRow] {
    let first = containerNamedInNamespaceMode(container.host.value.pidMode) ?? container
    var rows = (try? processes(of: .id(first.id))) ?? []
    for other in containers
    where other.id != first.id && containerNamedInNamespaceMode(other.host.value.pidMode)?.id == first.id {
      for var row in (try? processes(of: .id(other.id))) ?? [] {
        row.containerPID = max(6, rows.map(\.containerPID).max() ?? 0) + 1
        rows.append(row)
      }
    }
    return rows
  }

  private func runPsCommand(in container: Container) -> BuiltinCommandResult {
    var text = "PID   USER     TIME  COMMAND\n"
    for row in visibleProcesses(in: container) {
      let user = String(UserIdentity.userName(of: row.user, in: container.files ?? FileTree()).prefix(8))
      text += "\(String(row.containerPID).rightAligned(toWidth: 5)) \(user.padded(to: 9)) 0:00 \(row.command)\n"
    }
    return BuiltinCommandResult(output: text)
  }

  private func formatFreeCommandOutput() -> String {
    let total = config.memory >> 10
    let used = total / 5
    return "              total        used        free      shared  buff/cache   available\n"
      + "Mem:     \(total)  \(used)  \(total - used - used / 2)  0  \(used / 2)  \(total - used)\nSwap:    0  0  0\n"
  }
}
