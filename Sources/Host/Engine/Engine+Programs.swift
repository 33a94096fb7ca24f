import EngineTypes
import NetTools
import Shell
import SimBase
import SimServers
import SimSockets
import Workloads

/// Names a program in a container that talks over the network. Numbers never repeat while an engine runs.
public struct ProgramID: Hashable, Comparable, Sendable {
  /// The number.
  public let number: Int

  /// Earlier programs come first.
  public static func < (a: ProgramID, b: ProgramID) -> Bool { a.number < b.number }
}

/// What a program in a container wants of the network.
public enum NetworkCall: Sendable {
  /// It asks for something.
  case order(ProgramID, in: ContainerID, NetOrder)
  /// It is gone, and its connections with it.
  case ended(ProgramID)
}

/// A program that talks over the network: a command that a process has started, or what its container serves.
struct RunningProgram: Sendable {
  enum Role: Sendable, Equatable {
    /// The process that started it waits for its output and its end.
    case command(ProcessOwner, ExternalID)
    /// It answers on ports of the container, as one of the services of its image.
    case server(Int)
    /// The command that started it has left it behind.
    case daemon
    /// It stands for the network of a real container.
    case real(RealProcessID)
  }

  let container: ContainerNumber
  let role: Role
  var machine: any NetProgram
  /// Where it saves files.
  var directory: String = "/"
}

/// How programs that talk over the network are run. The engine steps them; whoever drives it carries what they say.
///
/// What a program asks of the network waits in `drainNetworkCalls`, and what comes of it is told with `hear`.
extension Engine {
  /// Whether a program wants something of the network.
  public var hasNetworkCalls: Bool { !memory.networkCalls.isEmpty }

  /// Takes out what programs want, in order.
  public mutating func drainNetworkCalls() -> [NetworkCall] {
    defer { memory.networkCalls = [] }
    return memory.networkCalls
  }

  /// Tells a program what has come of what it wanted, or that somebody wants something of it.
  public mutating func hear(
    _ event: NetEvent, for id: ProgramID, at now: Instant, into out: inout Outbox<EngineNotice>
  ) {
    // A copy of the program would have to be made anew with all that it holds, at every piece of a large body.
    guard let role = memory.programs.read(id, { $0.role }) else { return }
    let inputs = tell(id, event, at: now, into: &out)
    guard case .command(let owner, _) = role else { return }
    for input in inputs { step(owner, input, at: now, into: &out) }
    rescheduleOwner(owner)
  }

  /// Whether something listens on a port of a container.
  public func listens(_ id: ContainerID, on port: ContainerPort) -> Bool {
    disk.numbers[id].map { service(behind: port, of: $0) != nil || command(on: port, of: $0) != nil } ?? false
  }

  /// Who answers on a port of a container; nil if nothing listens there.
  public mutating func server(
    of id: ContainerID, on port: ContainerPort, at now: Instant, into out: inout Outbox<EngineNotice>
  ) -> ProgramID? {
    guard let number = disk.numbers[id] else { return nil }
    guard let index = service(behind: port, of: number) else { return command(on: port, of: number) }
    // A proxy is one program, whichever of its ports is asked.
    return server(runningProxy(of: number) == nil ? index : 0, of: number, at: now, into: &out)
  }

  /// The place, among what the image serves, of the service that a port leads to.
  func service(behind port: ContainerPort, of number: ContainerNumber) -> Int? {
    guard memory.running.read(number, { $0.process?.isServing }) ?? false else { return nil }
    let services = services(of: number)
    if let exact = services.firstIndex(where: { $0.port == port }) { return exact }
    guard port.transport == .tcp, let any = services.firstIndex(where: { $0.port == Self.anyPort }) else { return nil }
    // Where it shares its ports with others, it would take theirs.
    let container = disk.containers[existing: number]
    let isShared =
      container.host.value.effectiveNetworkMode == "host" || container.sharedNamespace != nil
      || containers.contains { $0.sharedNamespace != nil && namespace(of: $0.id)?.id == container.id }
    return isShared || command(on: port, of: number) != nil ? nil : any
  }

  /// Servers are made when they are first asked: most containers never are.
  private mutating func server(
    _ index: Int, of number: ContainerNumber, at now: Instant, into out: inout Outbox<EngineNotice>
  ) -> ProgramID {
    if let known = memory.running.read(number, { $0.servers[index] }) { return known }
    let description = services(of: number)[index].server
    // What it reads is read from there, by whoever may not look it up.
    _ = freshFiles(of: number)
    let id = add(RunningProgram(container: number, role: .server(index), machine: Server(description)))
    memory.running.update(number) { $0.servers[index] = id }
    _ = tell(id, .started, at: now, into: &out)
    return id
  }

  /// What works by itself, without being asked, begins when the container's main program has come up.
  mutating func startWorkers(
    of number: ContainerNumber, isReloading: Bool = false, at now: Instant, into out: inout Outbox<EngineNotice>
  ) {
    guard let run = memory.running[number], !run.hasStartedWorkers, run.process?.isServing ?? false else { return }
    memory.running[existing: number].hasStartedWorkers = true
    // A start script may have written a proxy's configuration.
    if run.process?.usesFiles == true, run.servers.isEmpty, !isReloading, persona(of: number).value.proxyKind != nil {
      findServices(of: number, at: now)
    }
    for (index, service) in services(of: number).enumerated() where service.port == nil {
      _ = server(index, of: number, at: now, into: &out)
    }
  }

  /// A container goes on: its programs hear what has come meanwhile.
  mutating func deliverHeldEvents(
    of number: ContainerNumber, at now: Instant, into out: inout Outbox<EngineNotice>
  ) {
    guard let held = memory.running[number]?.heldEvents, !held.isEmpty else { return }
    memory.running[existing: number].heldEvents = []
    for (program, event) in held { hear(event, for: program, at: now, into: &out) }
  }

  // MARK: Commands

  /// Starts a network command for a process; what the process is to be told at once comes back, nil where the command is
  /// none of them.
  mutating func startTool(
    _ command: ExternalCommand, _ external: ExternalID, for owner: ProcessOwner, in number: ContainerNumber,
    at now: Instant, into out: inout Outbox<EngineNotice>
  ) -> [ProcessInput]? {
    let persona = persona(of: number).value
    let flavor: NetTool.Flavor = persona.toolbox == .busybox ? .busybox : .debian
    let hasTerminal =
      if case .exec(let exec) = owner { memory.execs[exec]?.spec.tty ?? false } else {
        disk.containers[existing: number].config.value.tty
      }
    let name = command.arguments.first?.split(separator: "/").last.map(String.init) ?? ""
    let server = ServingCommand(command.arguments, in: command.directory, isTerminal: hasTerminal)
    let curl = persona.name == "curlimages/curl" ? persona.release ?? "8.21.0" : NetTool.usualCurl
    let tool = NetTool.program(for: command.arguments, flavor: flavor, isTerminal: hasTerminal, curl: curl)
    guard let machine = server ?? tool ?? config.commands.program(command, hasTerminal) else { return nil }
    if let port = machine.openPort, openPorts(of: number).contains(ContainerPort(port.number, port.transport)) {
      let text = "\(name): bind: Address already in use\n"
      return [.wrote(external, .error, Array(text.utf8)), .ended(external, 1)]
    }
    if server?.isDaemon ?? false {
      _ = tell(add(RunningProgram(container: number, role: .daemon, machine: machine)), .started, at: now, into: &out)
      return [.ended(external, 0)]
    }
    let id = add(
      RunningProgram(container: number, role: .command(owner, external), machine: machine, directory: command.directory)
    )
    let inputs = tell(id, .started, at: now, into: &out)
    return Engine.readers.contains(name) ? inputs + [.wantsInput(external)] : inputs
  }

  /// Network commands that read their standard input.
  private static let readers = ["nc", "redis-cli", "telnet"]

  /// The program that a process has started under this number.
  func tool(_ external: ExternalID, of owner: ProcessOwner) -> ProgramID? {
    memory.programs.first { $0.value.role == .command(owner, external) }?.key
  }

  /// A process is gone, and with it the commands that ran for it.
  mutating func endTools(of owner: ProcessOwner) {
    endRealProcess(of: owner)
    for (id, caller) in memory.nodeCommands where caller.owner == owner { memory.nodeCommands[id] = nil }
    if memory.programs.isEmpty { return }
    endPrograms { program in
      if case .command(let starter, _) = program.role { starter == owner } else { false }
    }
  }

  /// A container has ended, and all that talked in it.
  mutating func endPrograms(of number: ContainerNumber) {
    if memory.programs.isEmpty { return }
    endPrograms { $0.container == number }
  }

  mutating func endPrograms(where isMeant: (RunningProgram) -> Bool) {
    for (id, program) in memory.programs where isMeant(program) { end(id) }
  }

  private mutating func end(_ id: ProgramID) {
    memory.programs[id] = nil
    memory.deadlines.cancel(.program(id))
    memory.networkCalls.append(.ended(id))
  }

  // MARK: Steps

  /// A program's deadline has come.
  mutating func continueProgram(_ id: ProgramID, at now: Instant, into out: inout Outbox<EngineNotice>) {
    hear(.due, for: id, at: now, into: &out)
  }

  mutating func add(_ program: RunningProgram) -> ProgramID {
    memory.nextProgram += 1
    let id = ProgramID(number: memory.nextProgram)
    memory.programs[id] = program
    return id
  }

  /// Steps a program and obeys its orders; what the process that started it is to be told comes back.
  mutating func tell(
    _ id: ProgramID, _ event: NetEvent, at now: Instant, into out: inout Outbox<EngineNotice>
  ) -> [ProcessInput] {
    guard var program = memory.programs[id] else { return [] }
    if case .real(let process) = program.role {
      memory.real.orders.append(.carry(process, event))
      return []
    }
    if isStalled(program) {
      // The kernel takes what comes for a frozen process, and hands it on later.
      memory.running.update(program.container) { $0.heldEvents.append((id, event)) }
      return []
    }
    // The program is taken out, so that it changes in place, and looks at its container as it was before.
    memory.programs[existing: id].machine = Silent()
    var orders = Outbox<NetOrder>()
    if case .server = program.role {
      lendPlace(of: program.container) { program.machine.step(event, in: $0, at: now, into: &orders) }
    } else {
      program.machine.step(event, in: place(of: program.container), at: now, into: &orders)
    }
    let due = program.machine.nextDeadline
    memory.programs[id] = program
    if let due { memory.deadlines.set(.program(id), to: due) } else { memory.deadlines.cancel(.program(id)) }
    var inputs: [ProcessInput] = []
    for order in orders.drain() {
      inputs += obey(order, of: id, program.role, in: program.container, at: now, into: &out)
    }
    return inputs
  }

  /// Whether its container is paused, or it is a part of a main program that hangs.
  private func isStalled(_ program: RunningProgram) -> Bool {
    if memory.running.read(program.container, { $0.pausedAt }) != nil { return true }
    if memory.running.read(program.container, { $0.hungAt }) == nil { return false }
    switch program.role {
    case .server, .daemon, .command(.main, _): return true
    case .command, .real: return false
    }
  }

  private mutating func obey(
    _ order: NetOrder, of id: ProgramID, _ role: RunningProgram.Role, in number: ContainerNumber, at now: Instant,
    into out: inout Outbox<EngineNotice>
  ) -> [ProcessInput] {
    switch (order, role) {
    case (.write(let way, let bytes), .command(_, let external)):
      return [.wrote(external, way == .output ? .output : .error, bytes)]
    case (.write, .daemon): break
    case (.exit, .daemon): end(id)
    case (.write(let way, let bytes), .server):
      write(bytes, to: way == .output ? .output : .error, of: number, at: now, into: &out)
    case (.exit(let code), .command(_, let external)):
      end(id)
      return [.ended(external, code)]
    case (.exit(let code), .server):
      // What a container serves is its main program: the container ends with it.
      if memory.running.contains(number) {
        endTools(of: .main(number))
        processEnded(number, code: code, at: now)
        reschedule(number)
      }
    case (.readInput, .command(_, let external)): return [.wantsInput(external)]
    case (.save(let path, let bytes), _):
      var files = takeFiles(number, at: now)
      try? files.write(
        FileTree.absolute(path, from: memory.programs[id]?.directory ?? "/"), bytes, mode: 0o644, at: now)
      putFiles(files, number, at: now)
    default:
      memory.networkCalls.append(.order(id, in: disk.containers[existing: number].id, order))
    }
    return []
  }

  /// A container as its programs see it. The place holds a copy of the engine, so it may be kept.
  func place(of number: ContainerNumber) -> NetPlace {
    place(of: number, read: { [self] in file($0, in: number) }, list: { [self] in names(in: $0, of: number) })
  }

  /// The same without that copy, which costs more than a server's answer.
  private mutating func lendPlace(of number: ContainerNumber, to body: (NetPlace) -> Void) {
    withoutActuallyEscaping({ (path: String) in file(path, in: number) }) { read in
      withoutActuallyEscaping({ (path: String) in names(in: path, of: number) }) { list in
        body(place(of: number, read: read, list: list))
      }
    }
  }

  private func place(
    of number: ContainerNumber, read: @escaping (String) -> [UInt8]?, list: @escaping (String) -> [String]?
  ) -> NetPlace {
    let container = disk.containers[existing: number]
    let isNamed = container.endpoints.contains { disk.networks.read($0.network) { !$0.isPredefined } ?? false }
    return NetPlace(
      hostname: container.hostname, addresses: container.endpoints.compactMap(\.address),
      nameserver: isNamed ? IPv4Address(127, 0, 0, 11) : IPv4Address(8, 8, 8, 8),
      arguments: container.config.value.commandLine, environment: container.config.value.env, read: read, list: list)
  }

  private func file(_ path: String, in number: ContainerNumber) -> [UInt8]? {
    // What a registry keeps is no file of its own here.
    if path == "/var/lib/registry/catalog", let shelf = disk.shelves[disk.containers[existing: number].id] {
      return Array(shelf.catalog.utf8)
    }
    return contents(of: path, in: number)
  }
}

/// Stands for a program while it is stepped, and for one that is real.
struct Silent: NetProgram {
  var nextDeadline: Instant? { nil }
  mutating func step(_ event: NetEvent, in place: NetPlace, at now: Instant, into out: inout Outbox<NetOrder>) {}
}
