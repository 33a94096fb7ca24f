import Control
import EngineTypes
import OSSupport
import SimBase
import SimKernel
import SimSockets
import World

/// Injects and undoes faults with the commands of a backend file.
///
/// A lab file chooses among those commands, and gives them numbers; none of its text reaches the shell.
final class FaultInjector {
  private struct Active {
    let id: FaultID
    let fault: Fault
    let since: Instant
    let until: Instant?
    let undo: [String]
  }

  private unowned let backend: RealSwarmBackend
  private var active: [Active] = []
  private var count: UInt32 = 0
  private var isClosed: Bool = false
  /// How many commands run now.
  private var running: Int = 0

  init(_ backend: RealSwarmBackend) { self.backend = backend }

  /// The nodes whose engines are not to answer.
  var stoppedHosts: [HostID] {
    active.flatMap { fault -> [HostID] in
      switch fault.fault {
      case .kill(let host), .powerCut(let host), .wipe(let host), .freeze(let host): [host]
      default: []
      }
    }
  }

  var listing: [[String]] {
    active.map {
      let words = FaultParser.words(for: $0.fault, in: context)
      return [
        $0.id.description, words, "\((backend.now - $0.since).seconds) s",
        $0.until.map { "\(($0 - backend.now).seconds) s" } ?? "", "",
      ]
    }
  }

  private var context: RealFaultContext {
    RealFaultContext(backend, lastingFaults: active.map { ($0.id, $0.fault) }, draws: count)
  }

  /// Does what the words of `chaos` say. Returns whether that changed nothing.
  func apply(_ words: [String]) throws(LabError) -> Bool {
    let orders: [FaultParser.Order]
    do { orders = try FaultParser.orders(words, in: context) } catch { throw error.labError }
    // All or nothing: half a partition is another fault.
    var plan: [(FaultParser.Order, [BackendFile.FaultCommands])] = []
    for order in orders where !active.contains(where: { $0.fault == order.fault }) {
      plan.append((order, try commands(for: order.fault)))
    }
    for (order, commands) in plan where !isClosed {
      if commands.isEmpty { try undo { Self.ends($0, order.fault) } } else { try inject(order, commands) }
      // There is no command to start an engine that something else has stopped.
      if case .restart(let host) = order.fault, !stoppedHosts.contains(host) { try awaitEngine(of: host, for: .zero) }
    }
    return plan.isEmpty && !orders.isEmpty
  }

  /// Undoes all faults, and returns a line for each that stays.
  func close() -> [String] {
    isClosed = true
    backend.scheduler.wait { self.running == 0 }
    return active.reversed().compactMap { fault in
      do { try undo { $0.id == fault.id } } catch { return "\(error)" }
      return nil
    }
  }

  private static func ends(_ active: Active, _ remedy: Fault) -> Bool {
    switch remedy {
    case .restart(let host): [.kill(host), .powerCut(host), .wipe(host)].contains(active.fault)
    case .thaw(let host): active.fault == .freeze(host)
    case .unblock(let a, let b): [.block(a, b), .block(b, a)].contains(active.fault)
    case .unblockPort(let host, let port, let transport): active.fault == .blockPort(host, port, over: transport)
    case .mend(let id): active.id == id
    default: false
    }
  }

  /// None for what ends a fault.
  private func commands(for fault: Fault) throws(LabError) -> [BackendFile.FaultCommands] {
    func of(_ kind: String, _ host: HostID, _ more: [String: String] = [:]) throws(LabError) -> [BackendFile
      .FaultCommands]
    {
      let member = backend.members[host.index]
      guard let commands = member.engine.settings.faults[kind] else {
        throw backend.skip("\(backend.file.path) has no commands for the fault `\(kind)`", changesCluster: true)
      }
      let values = more.merging(
        ["node": member.engine.name, "address": member.realAddress], uniquingKeysWith: { own, _ in own })
      func filled(_ line: String) -> String {
        line.replacing(/([${]?)\{([a-z-]+)\}/) { ($0.1.isEmpty ? values[String($0.2)] : nil) ?? String($0.0) }
      }
      return [BackendFile.FaultCommands(inject: filled(commands.inject), undo: filled(commands.undo))]
    }
    var all: [BackendFile.FaultCommands] = []
    switch fault {
    case .kill(let host): all = try of("kill", host)
    case .powerCut(let host): all = try of("power-cut", host)
    case .wipe(let host): all = try of("wipe", host)
    case .freeze(let host): all = try of("freeze", host)
    case .cut(let host): all = try of("cut", host)
    case .slow(let host, let delay): all = try of("slow", host, ["milliseconds": String(delay.milliseconds)])
    case .lossy(let host, let percent): all = try of("lossy", host, ["percent": String(percent)])
    case .block(let host, let other):
      let member = backend.members[other.index]
      all = try of("block", host, ["other": member.engine.name, "other-address": member.realAddress])
    case .partition(let some, let others):
      for host in some { for other in others { all += try commands(for: .block(host, other)) } }
    case .blockPort(let host, let port, let transport):
      for name in transport.map({ [$0.name] }) ?? ["tcp", "udp"] {
        all += try of("block-port", host, ["port": String(port), "protocol": name])
      }
    case .restart, .thaw, .heal, .unblock, .unblockPort, .mend: break
    }
    return all
  }

  private func inject(_ order: FaultParser.Order, _ commands: [BackendFile.FaultCommands]) throws(LabError) {
    running += 1
    defer { running -= 1 }
    for (index, command) in commands.enumerated() where !run(command.inject) {
      for tried in commands[...index].reversed() { _ = run(tried.undo) }
      throw .refused("the command `\(command.inject)` of \(backend.file.path) failed")
    }
    count += 1
    let (id, until) = (FaultID(number: count), order.span.map { backend.now + $0 })
    active.append(
      Active(id: id, fault: order.fault, since: backend.now, until: until, undo: commands.reversed().map(\.undo)))
    guard let until else { return }
    backend.scheduler.start { [self, backend] in
      if !backend.scheduler.wait(until: until, for: { self.isClosed }) { try? undo { $0.id == id } }
    }
  }

  /// A fault whose command fails stays on the list.
  private func undo(where isMeant: (Active) -> Bool) throws(LabError) {
    running += 1
    defer { running -= 1 }
    let wereStopped = stoppedHosts
    while let index = active.lastIndex(where: isMeant) {
      let fault = active.remove(at: index)
      guard let failed = fault.undo.filter({ !run($0) }).first else { continue }
      active.append(fault)
      throw .refused("the fault \(FaultParser.words(for: fault.fault, in: context)): its command `\(failed)` failed")
    }
    for host in wereStopped where !stoppedHosts.contains(host) { try awaitEngine(of: host, for: .seconds(60)) }
  }

  /// A simulated engine answers as soon as it is started, so labs do not wait for that themselves.
  private func awaitEngine(of host: HostID, for limit: Duration) throws(LabError) {
    let (engine, deadline) = (backend.members[host.index].engine, backend.now + limit)
    while engine.swarm.isNull {
      if backend.now >= deadline { throw .refused("the engine of \(engine.name) does not answer; start it yourself") }
      backend.scheduler.wait(atMost: .milliseconds(250))
    }
  }

  private func run(_ line: String) -> Bool {
    backend.scheduler.offload { [folder = backend.file.folder] in
      ChildProcess.runShell(line, in: folder, limit: .seconds(120))
    }
  }
}
