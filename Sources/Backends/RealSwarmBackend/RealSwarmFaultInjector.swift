import ClusterControl
import Engine
import EngineTypes
import OSSupport
import SimBase
import SimKernel
import SimSockets
import World

/// Injects and undoes faults on a real swarm by running the shell commands that the `--backend` file defines.
///
/// A lab file can only choose among those commands and supply numbers and addresses. No other text from a lab file
/// reaches the shell.
final class RealSwarmFaultInjector {
  private unowned let backend: RealSwarmBackend
  private(set) var active: [ActiveFault] = []
  private var undoCommands: [FaultID: [String]] = [:]
  private var count: UInt32 = 0
  private var isClosed: Bool = false
  /// The number of inject or undo operations in progress.
  private var running: Int = 0

  init(_ backend: RealSwarmBackend) { self.backend = backend }

  /// The nodes whose engines an active fault has stopped or frozen.
  var stoppedHosts: [HostID] {
    active.compactMap { if case .freeze(let host) = $0.fault { host } else { $0.fault.downedHost } }
  }

  var listing: [[String]] {
    active.map {
      let commandText = FaultParser.commandText(for: $0.fault, in: context)
      return [
        $0.id.description, commandText, "\((backend.now - $0.since).seconds) s",
        $0.until.map { "\(($0 - backend.now).seconds) s" } ?? "", "",
      ]
    }
  }

  var context: RealSwarmFaultTargetResolver {
    RealSwarmFaultTargetResolver(backend, lastingFaults: active, draws: count)
  }

  /// Parses the arguments of `swarmlab chaos`, and injects or heals the faults.
  func applyChaosArguments(_ arguments: [String]) throws(LabError) -> FaultOutcome {
    let (actions, context): ([FaultParser.TimedFault], RealSwarmFaultTargetResolver)
    context = self.context
    do { actions = try FaultParser.parseCommand(arguments, in: context) } catch { throw error.labError }
    let outcome = FaultOutcome(of: actions, in: context)
    try applyFaults(actions)
    return outcome
  }

  func applyFaults(_ actions: [FaultParser.TimedFault]) throws(LabError) {
    // Look up all commands before running any, since a partial partition would be a different fault.
    var plan: [(FaultParser.TimedFault, [RealSwarmConfigFile.FaultCommands])] = []
    for action in actions where !active.contains(where: { $0.fault == action.fault }) {
      plan.append((action, try shellCommands(for: action.fault)))
    }
    for (action, commands) in plan where !isClosed {
      if case .task(.kill, let host, let container, let name) = action.fault {
        do {
          try backend.members[host.index].engine.sendJSONRequest(method: "POST", path: "/containers/\(container)/kill")
        } catch {
          throw .refused("\(name) could not be killed: \(error.reason)")
        }
      } else if action.fault.isRemedy {
        try undoFaults(where: action.fault.isRemedyFor)
      } else {
        try injectFault(action, using: commands)
      }
      // There is no command to start an engine that something else has stopped.
      if case .restart(let host) = action.fault, !stoppedHosts.contains(host) {
        try awaitEngine(of: host, timeout: .zero)
      }
    }
  }

  /// Undoes all faults, and returns a message for each that could not be undone.
  func undoAllFaultsReturningFailures() -> [String] {
    isClosed = true
    backend.scheduler.wait { self.running == 0 }
    return active.reversed().compactMap { fault in
      do { try undoFaults { $0.id == fault.id } } catch { return "\(error)" }
      return nil
    }
  }

  /// Returns a fault's inject and undo commands, with placeholders filled in. Empty for remedies such as `heal`.
  private func shellCommands(for fault: Fault) throws(LabError) -> [RealSwarmConfigFile.FaultCommands] {
    guard let verb = fault.verb else { throw .malformed("a real node's firewall is switched on at that node") }
    func faultCommands(on host: HostID, extraPlaceholders more: [String: String] = [:]) throws(LabError)
      -> [RealSwarmConfigFile.FaultCommands]
    {
      let member = backend.members[host.index]
      guard let commands = member.engine.settings.faults[verb] else {
        throw backend.recordSkippedCommand(
          "\(backend.file.path) has no commands for the fault `\(verb.word)`", changesCluster: true)
      }
      let values = more.merging(
        ["node": member.engine.name, "address": member.realAddress], uniquingKeysWith: { own, _ in own })
      func fillingPlaceholders(in line: String) -> String {
        line.replacing(/([${]?)\{([a-z-]+)\}/) { ($0.1.isEmpty ? values[String($0.2)] : nil) ?? String($0.0) }
      }
      return [
        RealSwarmConfigFile.FaultCommands(
          inject: fillingPlaceholders(in: commands.inject), undo: fillingPlaceholders(in: commands.undo))
      ]
    }
    /// Returns the commands for each node of one side and each of the other, in both directions.
    func linkCommands(_ some: [HostID], _ others: [HostID], amount: [String: String]) throws(LabError)
      -> [RealSwarmConfigFile.FaultCommands]
    {
      var commands: [RealSwarmConfigFile.FaultCommands] = []
      for (host, other) in some.flatMap({ a in others.flatMap { [(a, $0), ($0, a)] } }) {
        let member = backend.members[other.index]
        let values = amount.merging(["other": member.engine.name, "other-address": member.realAddress]) { $1 }
        commands += try faultCommands(on: host, extraPlaceholders: values)
      }
      return commands
    }
    var all: [RealSwarmConfigFile.FaultCommands] = []
    switch fault {
    case .kill(let host), .powerCut(let host), .wipe(let host), .stop(let host), .fullDisk(let host),
      .fullRaftLog(let host), .freeze(let host),
      .cut(let host):
      all = try faultCommands(on: host)
    case .narrowMTU(let host, let size): all = try faultCommands(on: host, extraPlaceholders: ["bytes": String(size)])
    case .skew(let host, let duration):
      all = try faultCommands(on: host, extraPlaceholders: ["seconds": String(duration.seconds)])
    case .task(let fault, let host, let container, _):
      if fault != .kill { all = try faultCommands(on: host, extraPlaceholders: ["container": container.description]) }
    case .registry(let name, _):
      guard name.utf8.allSatisfy({ "abcdefghijklmnopqrstuvwxyz0123456789.:-".utf8.contains($0) }) else {
        throw .malformed("'\(name)' is not a registry address: write it as registry.example.com:5000")
      }
      for index in backend.members.indices {
        all += try faultCommands(on: HostID(index), extraPlaceholders: ["registry": name])
      }
    case .slowLink(let some, let others, let delay):
      all = try linkCommands(some, others, amount: ["milliseconds": String(delay.milliseconds)])
    case .lossyLink(let some, let others, let percent):
      all = try linkCommands(some, others, amount: ["percent": String(percent)])
    case .slow(let host, let delay), .slowDisk(let host, let delay):
      all = try faultCommands(on: host, extraPlaceholders: ["milliseconds": String(delay.milliseconds)])
    case .lossy(let host, let percent):
      all = try faultCommands(on: host, extraPlaceholders: ["percent": String(percent)])
    case .block(let host, let other), .blockOneWay(let host, let other):
      let member = backend.members[other.index]
      all = try faultCommands(
        on: host, extraPlaceholders: ["other": member.engine.name, "other-address": member.realAddress])
    case .partition(let some, let others):
      for host in some { for other in others { all += try shellCommands(for: .block(host, other)) } }
    case .blockPort(let host, let port, let transport), .rejectPort(let host, let port, let transport):
      for name in transport.map({ [$0.name] }) ?? ["tcp", "udp"] {
        all += try faultCommands(on: host, extraPlaceholders: ["port": String(port), "protocol": name])
      }
    case .betweenServices:
      throw backend.recordSkippedCommand("only a lab can put a fault between two services", changesCluster: true)
    case .restart, .thaw, .heal, .unblock, .unblockPort, .healFault, .firewall: break
    }
    return all
  }

  private func injectFault(_ timedFault: FaultParser.TimedFault, using commands: [RealSwarmConfigFile.FaultCommands])
    throws(LabError)
  {
    running += 1
    defer { running -= 1 }
    for (index, command) in commands.enumerated() where !tryRunShellCommand(command.inject) {
      for tried in commands[...index].reversed() { _ = tryRunShellCommand(tried.undo) }
      throw .refused("the command `\(command.inject)` of \(backend.file.path) failed")
    }
    count += 1
    let id = FaultID(number: count)
    let until = timedFault.duration.map { backend.now + $0 }
    active.append(
      ActiveFault(id: id, fault: timedFault.fault, since: backend.now, until: until, selectors: timedFault.selectors))
    undoCommands[id] = commands.reversed().map(\.undo)
    guard let until else { return }
    backend.scheduler.startTask { [self, backend] in
      if !backend.scheduler.wait(until: until, for: { self.isClosed }) { try? undoFaults { $0.id == id } }
    }
  }

  /// Undoes the matching faults, newest first. A fault whose undo command fails stays active.
  private func undoFaults(where shouldUndo: (ActiveFault) -> Bool) throws(LabError) {
    running += 1
    defer { running -= 1 }
    let wereStopped = stoppedHosts
    while let index = active.lastIndex(where: shouldUndo) {
      let fault = active.remove(at: index)
      guard let failed = undoCommands[fault.id]?.filter({ !tryRunShellCommand($0) }).first else { continue }
      active.append(fault)
      throw .refused(
        "the fault \(FaultParser.commandText(for: fault.fault, in: context)): its command `\(failed)` failed")
    }
    for host in wereStopped where !stoppedHosts.contains(host) { try awaitEngine(of: host, timeout: .seconds(60)) }
  }

  /// Waits until a node's real Docker engine responds. Lab files contain no such wait, because a simulated engine
  /// responds immediately.
  private func awaitEngine(of host: HostID, timeout limit: Duration) throws(LabError) {
    let engine = backend.members[host.index].engine
    let deadline = backend.now + limit
    while engine.swarm.isNull {
      if backend.now >= deadline { throw .refused("the engine of \(engine.name) does not answer; start it yourself") }
      backend.scheduler.wait(atMost: .milliseconds(250))
    }
  }

  private func tryRunShellCommand(_ line: String) -> Bool {
    backend.scheduler.runBlockingCall { [folder = backend.file.folder] in
      ChildProcess.shellCommandSucceeds(line, in: folder, timeout: .seconds(120))
    }
  }
}
