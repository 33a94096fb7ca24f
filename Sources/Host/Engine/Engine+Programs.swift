import EngineTypes
import NetTools
import Shell
import SimBase
import SimServers
import SimSockets
import Workloads

/// Identifies a simulated network client or server, such as `curl` or nginx, in a container. IDs are never reused while
/// an engine runs.
public struct NetworkProgramID: Hashable, Comparable, Sendable {
  public let number: Int

  /// Orders programs by creation.
  public static func < (a: NetworkProgramID, b: NetworkProgramID) -> Bool { a.number < b.number }
}

/// A request from a simulated network client or server in a container to the simulated network.
public enum NetworkProgramRequest: Sendable {
  /// A simulated network client or server in the given container asks the network to perform an action.
  case order(NetworkProgramID, in: ContainerID, NetworkProgramAction)
  /// The program has exited, so its connections must be closed.
  case ended(NetworkProgramID)
  /// A `docker login` has begun. It has its password even if it never reaches an engine.
  case login
}

/// A simulated network client or server that is running in a container. It is either the container's own server or a
/// command, such as `curl`, that a process started.
struct RunningNetworkProgram: Sendable {
  enum LaunchKind: Sendable, Equatable {
    /// A foreground command. The process that started it waits for its output and exit code.
    case command(ContainerProcessKey, ExternalProcessID)
    /// One of the container's simulated servers. The value is its index in `SimulatedRun.services`.
    case server(Int)
    /// A background process that outlives the command that started it.
    case daemon
    /// The network events are forwarded to a container that runs on the real Docker engine.
    case real(RealProcessID)

    var isHealthCheck: Bool { if case .command(.probe, _) = self { true } else { false } }
  }

  let container: ContainerNumber
  let role: LaunchKind
  var machine: any SimulatedNetworkProgram
  /// The working directory for files that the program saves.
  var directory: String = "/"
  /// The command line that `ps` shows for a daemon.
  var title: String = ""
  /// Whether the command is part of the condition of a loop.
  var isInLoopCondition: Bool = false
}

/// Runs the simulated network clients and servers, such as `curl` and nginx, in containers.
///
/// The engine does not carry their traffic. Its caller collects their network requests and delivers the results with
/// `handleNetworkEvent`.
extension Engine {
  /// Removes and returns the pending requests of simulated network clients and servers, oldest first.
  public mutating func drainProgramNetworkRequests() -> [NetworkProgramRequest] {
    defer { queues.networkCalls = [] }
    return queues.networkCalls
  }

  /// Delivers a network event, such as a reply or an incoming connection, to a simulated client or server.
  public mutating func handleNetworkEvent(
    _ event: NetworkProgramEvent, for id: NetworkProgramID, causedBy probeRequest: ProbeRequest? = nil, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) {
    // Read only the role: a copy of the program would force a copy-on-write for every chunk of a large body.
    guard let role = memory.programs.read(id, { $0.role }) else { return }
    let inputs = stepNetworkProgram(id, event: event, causedBy: probeRequest, at: now, into: &out)
    guard case .command(let owner, _) = role else { return }
    for input in inputs { stepProcess(owner, input: input, at: now, into: &out) }
    rescheduleTimer(ofProcess: owner)
  }

  /// Returns whether a program is listening on a container's port.
  public func isListening(_ id: ContainerID, on port: ContainerPort) -> Bool {
    guard let number = disk.numbers[id] else { return false }
    if isStandInDependencyPort(port, of: number) { return acceptsStandInConnections(number) }
    return indexOfServer(listeningOn: port, of: number) != nil || listeningCommandID(onPort: port, of: number) != nil
  }

  /// Returns the simulated server or command that listens on a container's port, or nil if there is none.
  public mutating func listeningProgram(
    of id: ContainerID, on port: ContainerPort, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) -> NetworkProgramID? {
    guard let number = disk.numbers[id] else { return nil }
    if isStandInDependencyPort(port, of: number) {
      guard acceptsStandInConnections(number) else { return nil }
      return findOrStartServer(serviceIndex: Self.dependencyServerIndex, of: number, at: now, into: &out)
    }
    guard let index = indexOfServer(listeningOn: port, of: number) else {
      return listeningCommandID(onPort: port, of: number)
    }
    // A single program serves all ports of a reverse proxy.
    let isProxy: Bool =
      if case .site(let site) = serversAndWorkers(of: number)[index].server { site.proxy != nil } else { false }
    return findOrStartServer(serviceIndex: isProxy ? 0 : index, of: number, at: now, into: &out)
  }

  /// Returns the index in `SimulatedRun.services` of the server that listens on a port; nil if none does.
  func indexOfServer(listeningOn port: ContainerPort, of containerNumber: ContainerNumber) -> Int? {
    guard memory.running.read(containerNumber, { $0.simulated?.process?.isServing }) ?? false else { return nil }
    let services = serversAndWorkers(of: containerNumber)
    if let exact = services.firstIndex(where: { $0.port == port }) { return exact }
    guard port.transport == .tcp, let any = services.firstIndex(where: { $0.port == Self.anyPort }) else { return nil }
    // In a shared network namespace, a catch-all service would capture other containers' ports.
    let container = disk.containers[existing: containerNumber]
    let isShared =
      container.host.value.effectiveNetworkMode == "host" || container.sharedNamespace != nil
      || containers.contains { $0.sharedNamespace != nil && networkNamespaceOwner(of: $0.id)?.id == container.id }
    return isShared || listeningCommandID(onPort: port, of: containerNumber) != nil ? nil : any
  }

  /// Returns the ID of the container's simulated server at `index` in `SimulatedRun.services`. The server is
  /// created on first use, because most containers never receive a request.
  private mutating func findOrStartServer(
    serviceIndex index: Int, of containerNumber: ContainerNumber, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) -> NetworkProgramID {
    if let known = memory.running.read(containerNumber, { $0.simulated?.servers[index] }) { return known }
    let description = serverDefinition(at: index, of: containerNumber)
    // Cache the image's files now, because the server reads them through non-mutating code.
    _ = initialFileSystem(of: containerNumber)
    let id = registerNetworkProgram(
      RunningNetworkProgram(container: containerNumber, role: .server(index), machine: SimulatedServer(description)))
    memory.running.update(containerNumber) { $0.simulated?.servers[index] = id }
    _ = stepNetworkProgram(id, event: .started, at: now, into: &out)
    return id
  }

  /// Starts a container's simulated background workers, which do not listen on any port. Called once the main process
  /// has finished starting.
  mutating func startBackgroundWorkers(
    of containerNumber: ContainerNumber, isReloading: Bool = false, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) {
    guard let run = memory.running[containerNumber]?.simulated, !run.hasStartedWorkers, run.process?.isServing ?? false
    else {
      return
    }
    memory.running[existing: containerNumber].simulated?.hasStartedWorkers = true
    // A start script may have written a proxy's configuration.
    if run.process?.usesFiles == true, !run.hasStartedServices, !isReloading,
      persona(of: containerNumber).value.proxyKind != nil
    {
      determineServersToRun(of: containerNumber, at: now)
    }
    for (index, service) in serversAndWorkers(of: containerNumber).enumerated() where service.port == nil {
      _ = findOrStartServer(serviceIndex: index, of: containerNumber, at: now, into: &out)
    }
  }

  /// Delivers the network events that were queued while a container was paused or hung.
  mutating func deliverQueuedNetworkEvents(
    of containerNumber: ContainerNumber, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    guard let held = memory.running[containerNumber]?.simulated?.heldEvents, !held.isEmpty else { return }
    memory.running[existing: containerNumber].simulated?.heldEvents = []
    for (program, event) in held { handleNetworkEvent(event, for: program, at: now, into: &out) }
  }

  // MARK: Commands

  /// Starts a network command, such as `curl`, on behalf of a process. Returns any inputs that the process must receive
  /// straight away. Returns nil if the command is not a network command.
  mutating func startNetworkCommand(
    _ command: ExternalCommand, processID external: ExternalProcessID, for owner: ContainerProcessKey,
    in containerNumber: ContainerNumber,
    at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) -> [ProcessInput]? {
    let persona = persona(of: containerNumber).value
    let hasTerminal =
      if case .exec(let exec) = owner { memory.execs[exec]?.spec.tty ?? false } else {
        disk.containers[existing: containerNumber].config.value.tty
      }
    let name = command.arguments.first?.split(separator: "/").last.map(String.init) ?? ""
    let isOpenBSDNetcat: Bool = name == "nc" && persona.extraTools.contains("netcat-openbsd")
    let flavor: NetTool.ToolImplementation = persona.toolbox == .busybox && !isOpenBSDNetcat ? .busybox : .debian
    let server = RunningServerCommand(command.arguments, in: command.directory, isTerminal: hasTerminal)
    let curl = persona.isImageOfCurl ? persona.release ?? "8.21.0" : NetTool.defaultCurlVersion
    let tool = NetTool.makeProgram(for: command.arguments, flavor: flavor, isTerminal: hasTerminal, curlVersion: curl)
    guard let machine = server ?? tool ?? config.commands.program(command, hasTerminal) else { return nil }
    if name == "docker", Self.isLogin(dockerArguments: command.arguments) { queues.networkCalls.append(.login) }
    if NetTool.refusesUnknownOption(machine) {
      recordUnrunnableCommand(reason: "the lab's \(name) does not know one of its options", of: owner)
    }
    if let port = machine.openPort,
      listeningPorts(of: containerNumber).contains(ContainerPort(port.number, port.transport))
    {
      let text = "\(name): bind: Address already in use\n"
      return [.wrote(external, .error, Array(text.utf8)), .ended(external, 1)]
    }
    if server?.isDaemon ?? false {
      var daemon = RunningNetworkProgram(container: containerNumber, role: .daemon, machine: machine)
      daemon.title = command.arguments.joined(separator: " ")
      _ = stepNetworkProgram(registerNetworkProgram(daemon), event: .started, at: now, into: &out)
      return [.ended(external, 0)]
    }
    let id = registerNetworkProgram(
      RunningNetworkProgram(
        container: containerNumber, role: .command(owner, external), machine: machine, directory: command.directory,
        isInLoopCondition: command.isInLoopCondition)
    )
    let inputs = stepNetworkProgram(id, event: .started, at: now, into: &out)
    return Engine.stdinCommands.contains(name) ? inputs + [.wantsInput(external)] : inputs
  }

  /// Whether only options and their values come between `docker` and `login`.
  private static func isLogin(dockerArguments arguments: [String]) -> Bool {
    guard let position = arguments.dropFirst().firstIndex(of: "login") else { return false }
    return (1..<position).allSatisfy { arguments[$0].hasPrefix("-") || arguments[$0 - 1].hasPrefix("-") }
  }

  /// Network commands that read their standard input.
  private static let stdinCommands = ["keydb-cli", "nc", "redis-cli", "telnet", "valkey-cli"]

  /// Returns the engine's ID for a running network command, such as `curl`. `owner` is the process that started the
  /// command, and `external` is that process's own ID for the command.
  func networkProgramID(ofCommand external: ExternalProcessID, startedBy owner: ContainerProcessKey)
    -> NetworkProgramID?
  {
    memory.programs.first { $0.value.role == .command(owner, external) }?.key
  }

  /// Ends the commands that a process left running when it exited. These are network commands such as `curl` and node
  /// administration commands such as `systemctl`.
  mutating func endChildCommands(of owner: ContainerProcessKey) {
    endRealProcess(of: owner)
    for (id, caller) in memory.nodeCommands where caller.owner == owner { memory.nodeCommands[id] = nil }
    if memory.programs.isEmpty { return }
    endNetworkPrograms { program in
      if case .command(let starter, _) = program.role { starter == owner } else { false }
    }
  }

  /// Ends all network programs of a container that has exited.
  mutating func endNetworkPrograms(of containerNumber: ContainerNumber) {
    if memory.programs.isEmpty { return }
    endNetworkPrograms { $0.container == containerNumber }
  }

  mutating func endNetworkPrograms(where predicate: (RunningNetworkProgram) -> Bool) {
    for (id, program) in memory.programs where predicate(program) { endNetworkProgram(id) }
  }

  private mutating func endNetworkProgram(_ id: NetworkProgramID) {
    memory.programs[id] = nil
    deadlines.cancel(.program(id))
    queues.networkCalls.append(.ended(id))
  }

  // MARK: Steps

  /// Runs a simulated network client or server whose timer has expired.
  mutating func handleNetworkProgramTimer(
    _ id: NetworkProgramID, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    handleNetworkEvent(.due, for: id, at: now, into: &out)
  }

  mutating func registerNetworkProgram(_ program: RunningNetworkProgram) -> NetworkProgramID {
    memory.nextProgram += 1
    let id = NetworkProgramID(number: memory.nextProgram)
    memory.programs[id] = program
    return id
  }

  /// Delivers an event to a simulated network client or server, such as `curl`, and performs the actions that it
  /// requests. Returns any resulting input for the process that launched it.
  mutating func stepNetworkProgram(
    _ id: NetworkProgramID, event: NetworkProgramEvent, causedBy probeRequest: ProbeRequest? = nil, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) -> [ProcessInput] {
    guard var program = memory.programs[id] else { return [] }
    if case .real(let process) = program.role {
      memory.real.actions.append(.deliverNetworkEvent(process, event))
      return []
    }
    if isProgramPausedOrHung(program) {
      // Queue events for a frozen process, as the kernel's socket buffers would.
      memory.running.update(program.container) { $0.simulated?.heldEvents.append((id, event)) }
      return []
    }
    // Move the program out of the table so that it is mutated in place while it reads the engine's state.
    memory.programs[existing: id].machine = NoOpNetworkProgram()
    var actions = Outbox<NetworkProgramAction>()
    var hasChanged = false
    if case .server = program.role {
      let revision = program.machine.answerRevision
      let forcedBackend = forcedProxyBackend
      withProgramEnvironment(of: program.container) {
        var environment = $0
        environment.probeRequest = probeRequest
        environment.forcedBackend = forcedBackend
        program.machine.step(event, in: environment, at: now, into: &actions)
      }
      recordServerEventOfHealthCheck(event, for: id, in: program.container, at: now)
      hasChanged = program.machine.answerRevision != revision
    } else {
      hasChanged = !runsReadOnlyHealthCheck(at: now) || !program.role.isHealthCheck
      program.machine.step(event, in: programEnvironment(of: program.container), at: now, into: &actions)
    }
    let due = program.machine.nextDeadline
    memory.programs[id] = program
    if hasChanged {
      replaySkippedHealthChecks(upTo: now)
      recordChange(of: program.container)
    }
    if let due { deadlines.set(.program(id), to: due) } else { deadlines.cancel(.program(id)) }
    var inputs: [ProcessInput] = []
    for action in actions.drain() {
      inputs += performNetworkAction(action, of: id, role: program.role, in: program.container, at: now, into: &out)
    }
    return inputs
  }

  /// Repeats an event that a server once got from a health check, and logs what the server writes.
  mutating func replayServerEvent(_ event: NetworkProgramEvent, for id: NetworkProgramID, at instant: Instant) {
    guard var program = memory.programs[id] else { return }
    memory.programs[existing: id].machine = NoOpNetworkProgram()
    var actions = Outbox<NetworkProgramAction>()
    withProgramEnvironment(of: program.container) { program.machine.step(event, in: $0, at: instant, into: &actions) }
    memory.programs[existing: id] = program
    var unused = Outbox<EngineClientNotification>()
    for case .write(let stream, let bytes) in actions.drain() {
      writeContainerOutput(
        bytes, to: stream == .output ? .output : .error, of: program.container, at: instant, into: &unused)
    }
  }

  /// Returns whether a program's network events are being queued, because it is paused or hung.
  public func holdsEvents(of id: NetworkProgramID) -> Bool { memory.programs[id].map(isProgramPausedOrHung) ?? false }

  /// Returns whether a program's container is paused, or the program belongs to a hung main process.
  private func isProgramPausedOrHung(_ program: RunningNetworkProgram) -> Bool {
    if memory.running.read(program.container, { $0.pausedAt }) != nil { return true }
    if memory.running.read(program.container, { $0.hungAt }) == nil { return false }
    switch program.role {
    case .server, .daemon, .command(.main, _): return true
    case .command, .real: return false
    }
  }

  private mutating func performNetworkAction(
    _ action: NetworkProgramAction, of id: NetworkProgramID, role: RunningNetworkProgram.LaunchKind,
    in containerNumber: ContainerNumber,
    at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) -> [ProcessInput] {
    switch (action, role) {
    case (.write(let stream, let bytes), .command(_, let external)):
      return [.wrote(external, stream == .output ? .output : .error, bytes)]
    case (.write, .daemon): break
    case (.exit, .daemon): endNetworkProgram(id)
    case (.write(let stream, let bytes), .server):
      replaySkippedHealthChecks(upTo: now)
      writeContainerOutput(bytes, to: stream == .output ? .output : .error, of: containerNumber, at: now, into: &out)
    case (.exit(let code), .command(_, let external)):
      endNetworkProgram(id)
      return [.ended(external, code)]
    case (.exit(let code), .server):
      // A server is the container's main process, so the container exits with it.
      if memory.running.contains(containerNumber) {
        endChildCommands(of: .main(containerNumber))
        recordMainProcessExit(of: containerNumber, exitCode: code, at: now)
        rescheduleContainerTimer(containerNumber)
      }
    case (.gap(let gap), .command(let owner, _)) where gap.kind == .missingTool:
      let isInLoop: Bool = memory.programs.read(id) { $0.isInLoopCondition } ?? false
      recordMissingTool(gap.text, of: owner, in: containerNumber, isInLoopCondition: isInLoop)
    case (.gap(let gap), .command(let owner, _)): report(gap, of: owner, in: containerNumber)
    case (.gap(let gap), _): report(gap, in: containerNumber)
    case (.readInput, .command(_, let external)): return [.wantsInput(external)]
    case (.save(let path, let bytes), _):
      recordChange(of: containerNumber)
      var files = checkOutFiles(of: containerNumber, at: now)
      try? files.write(
        FileTree.absolutePath(path, from: memory.programs[id]?.directory ?? "/"), contents: bytes, mode: 0o644, at: now)
      checkInFiles(files, of: containerNumber, at: now)
    case (.makeFolder(let path), _):
      recordChange(of: containerNumber)
      var files = checkOutFiles(of: containerNumber, at: now)
      try? files.makeDirectory(path, createsParents: true, at: now)
      checkInFiles(files, of: containerNumber, at: now)
    default:
      queues.networkCalls.append(.order(id, in: disk.containers[existing: containerNumber].id, action))
    }
    return []
  }

  /// Returns the `ProgramEnvironment` through which simulated network programs, such as `curl`, access their container.
  /// It holds its own copy of the engine, so the caller may store it.
  func programEnvironment(of containerNumber: ContainerNumber) -> ProgramEnvironment {
    let copy = CopyOnWriteBox(self)
    return programEnvironment(
      of: containerNumber, readFile: { copy.value.readFileForProgram($0, in: containerNumber) },
      listDirectory: { copy.value.listDirectory(at: $0, of: containerNumber) },
      mode: { copy.value.fileMode(at: $0, in: containerNumber) })
  }

  /// Calls `body` with the `ProgramEnvironment` through which simulated network programs access their container.
  ///
  /// `body` must not store that value. Storing it would copy the whole engine, which takes longer than serving a
  /// request.
  private mutating func withProgramEnvironment(
    of containerNumber: ContainerNumber, _ body: (ProgramEnvironment) -> Void
  ) {
    withoutActuallyEscaping({ (path: String) in readFileForProgram(path, in: containerNumber) }) { read in
      withoutActuallyEscaping({ (path: String) in listDirectory(at: path, of: containerNumber) }) { list in
        withoutActuallyEscaping({ (path: String) in fileMode(at: path, in: containerNumber) }) { mode in
          body(programEnvironment(of: containerNumber, readFile: read, listDirectory: list, mode: mode))
        }
      }
    }
  }

  private func programEnvironment(
    of containerNumber: ContainerNumber, readFile read: @escaping (String) -> [UInt8]?,
    listDirectory list: @escaping (String) -> [String]?, mode: @escaping (String) -> UInt16?
  ) -> ProgramEnvironment {
    let container = disk.containers[existing: containerNumber]
    let isNamed = container.endpoints.contains { disk.networks.read($0.network) { !$0.isPredefined } ?? false }
    return ProgramEnvironment(
      hostname: container.hostname, addresses: container.endpoints.compactMap(\.address),
      nameserver: isNamed ? IPv4Address(127, 0, 0, 11) : IPv4Address(8, 8, 8, 8),
      arguments: container.config.value.commandLine, environment: container.config.value.env, read: read, list: list,
      mode: mode)
  }

  private func readFileForProgram(_ path: String, in containerNumber: ContainerNumber) -> [UInt8]? {
    if let generated = readRegistryFile(path, in: containerNumber) { return generated }
    if path.hasPrefix("/sys/class/net/eth"), path.hasSuffix("/mtu") {
      let endpoints = disk.containers[existing: containerNumber].endpoints.filter { $0.address != nil }
      let endpoint = endpoints.enumerated().first { path == "/sys/class/net/eth\($0.offset)/mtu" }?.element
      return endpoint.flatMap { disk.networks[$0.network] }.map { Array("\($0.linkMTU - $0.tunnelOverhead)\n".utf8) }
    }
    return readFile(at: path, in: containerNumber)
  }
}

/// A network program that does nothing. The engine stores one temporarily while it has taken the actual program out to
/// run it. One also represents each container that runs on the real Docker engine.
struct NoOpNetworkProgram: SimulatedNetworkProgram {
  var nextDeadline: Instant? { nil }
  mutating func step(
    _ event: NetworkProgramEvent, in context: ProgramEnvironment, at now: Instant,
    into out: inout Outbox<NetworkProgramAction>
  ) {}
}
