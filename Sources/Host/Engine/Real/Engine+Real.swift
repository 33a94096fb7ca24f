import EngineTypes
import Shell
import SimBase
import SimSockets
import Workloads

/// Tracks the processes that this simulated engine runs on the real Docker engine, and the requests queued for them. It
/// is lost in a crash.
struct RealDockerProcessTable: Sendable {
  var owners: SortedMap<RealProcessID, ContainerProcessKey> = [:]
  var actions: [RealDockerEngineRequest] = []
  /// The folder of a file server that each mounted NFS or SMB volume shows.
  var shareFolders: SortedMap<String, LabPath> = [:]
  /// The sizes of the real containers' writable layers, as they were last measured.
  var layerSizes: SortedMap<ContainerID, UInt64> = [:]

  func process(of owner: ContainerProcessKey) -> RealProcessID? { owners.first { $0.value == owner }?.key }
}

/// Support for containers whose processes run on a real Docker engine.
///
/// The simulated engine still manages their names, states, logs, events, restart policies, grace periods and health
/// status. Input to a real process is forwarded as a `RealDockerEngineRequest`, and its output and exit come back as
/// `RealDockerEngineEvent`s.
extension Engine {
  /// Whether any requests for the real Docker engine are waiting to be collected.
  public var hasRealActions: Bool { !memory.real.actions.isEmpty }

  /// Removes and returns the pending requests to the real Docker engine, oldest first.
  public mutating func drainRequestsForRealDocker() -> [RealDockerEngineRequest] {
    defer { memory.real.actions = [] }
    return memory.real.actions
  }

  /// Returns the ID of a real container's current main process; nil if it is simulated or not running.
  public func realMainProcessID(of id: ContainerID) -> RealProcessID? {
    config.real == nil ? nil : disk.numbers[id].flatMap { memory.real.process(of: .main($0)) }
  }

  /// The images that this engine and the registries in its containers have.
  public var storedImageIDs: [ImageID] { disk.images.keys + disk.registries.values.flatMap(\.imageIDs) }

  /// The desired state of each container that this simulated engine runs on the real Docker engine.
  public var realPlans: [RealContainerDesiredState] {
    disk.containers.keys.filter(runsOnRealDocker).map(realContainerDesiredState)
  }

  private func realContainerDesiredState(of containerNumber: ContainerNumber) -> RealContainerDesiredState {
    let container = disk.containers[existing: containerNumber]
    let endpoints = container.endpoints + (container.gatewayEndpoint.map { [$0] } ?? [])
    let interfaces: [RealContainerDesiredState.Interface] = endpoints.compactMap { endpoint in
      guard let address = endpoint.address, let subnet = disk.networks[endpoint.network]?.subnet else { return nil }
      return RealContainerDesiredState.Interface(address: address, subnet: subnet)
    }
    // Drop the digest: a simulated image's digest does not exist on the real engine.
    let name = String(container.config.value.image.prefix { $0 != "@" })
    let hasRealImage = disk.images[container.image]?.isReal ?? !asksForRealImageByName(container.config.value)
    return RealContainerDesiredState(
      container: container, image: hasRealImage ? "sha256:\(container.image)" : name,
      imageNames: [name] + tagsAndDigests(of: container.image).tags.filter { $0 != name },
      mounts: realMounts(of: container), linkVariables: linkEnvironmentVariables(of: container),
      files: memory.injectedFiles[containerNumber] ?? [],
      namespace: networkNamespaceOwner(of: container.id)?.id ?? container.id,
      sharesMachineNetwork: config.usesRealMachine && container.host.value.effectiveNetworkMode == "host",
      interfaces: interfaces, hasExternalConnectivity: hasExternalConnectivity(container),
      hosts: generateHostsFile(of: container),
      run: memory.real.process(of: .main(containerNumber)), isHung: memory.running[containerNumber]?.hungAt != nil)
  }

  // MARK: Actions

  /// Asks the real engine to start a container, which stays in the starting phase until `.started` is reported.
  mutating func requestStartOnRealDocker(of containerNumber: ContainerNumber) {
    let id: RealProcessID = randomID()
    memory.real.owners[id] = .main(containerNumber)
    memory.real.actions.append(.start(id, disk.containers[existing: containerNumber].id))
    memory.running[existing: containerNumber].phase = .starting(.distantFuture)
  }

  /// Queues a request for the real engine that concerns no process.
  public mutating func sendToRealDocker(_ request: RealDockerEngineRequest) { memory.real.actions.append(request) }

  /// Asks the real engine to run an exec or a health check.
  mutating func requestExecOnRealDocker(
    _ id: ExecID, spec: ExecSpec, for owner: ContainerProcessKey, in containerNumber: ContainerNumber
  ) {
    memory.real.owners[id] = owner
    memory.real.actions.append(.exec(id, disk.containers[existing: containerNumber].id, spec))
  }

  /// Forwards a signal or stdin data to a process on the real Docker engine. SIGKILL ends the process at once for its
  /// node, so that a hung real engine cannot block a node.
  mutating func stepRealProcess(
    _ id: RealProcessID, input: ProcessInput, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    switch input {
    case .wake: break
    case .signal(.kill): recordExit(ofRealProcess: id, code: Signal.kill.exitCode, at: now, into: &out)
    default: memory.real.actions.append(.sendInput(id, input))
    }
  }

  /// Ends a process that runs on the real Docker engine. Later events for that process are ignored.
  mutating func endRealProcess(of owner: ContainerProcessKey) {
    guard let id = memory.real.process(of: owner) else { return }
    memory.real.owners[id] = nil
    memory.real.actions.append(.end(id))
  }

  /// For a container that runs on the real Docker engine, returns the ID of the program that relays its
  /// traffic to and from the simulated network.
  func realContainerRelayProgramID(of containerNumber: ContainerNumber) -> NetworkProgramID? {
    memory.real.process(of: .main(containerNumber)).flatMap(relayProgramID(ofRealProcess:))
  }

  /// Returns the program that relays the traffic of a real container's main process; nil once that has ended.
  public func relayProgramID(ofRealProcess id: RealProcessID) -> NetworkProgramID? {
    memory.programs.first { $0.value.role == .real(id) }?.key
  }

  // MARK: Reports

  /// Applies a start, output, exit or image report from the real Docker engine. Reports about ended processes are
  /// ignored.
  public mutating func handleRealDockerEvent(
    _ report: RealDockerEngineEvent, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    switch report {
    case .image(let image, let name): storeRealImage(image, named: name, hasDigest: true, at: now)
    case .built(let image, let name): storeRealImage(image, named: name, hasDigest: false, at: now)
    case .fetched(let call, let image):
      handleRegistryReply(to: .init(number: call), reply: .found(image), at: now, into: &out)
    case .notFetched(let call, let why):
      // The laptop works without the internet, since it then takes the image's model.
      let reply: RegistryReply = config.hostsMachines ? .outsideLab : .failed(why)
      handleRegistryReply(to: .init(number: call), reply: reply, at: now, into: &out)
    case .replied(let request, let reply): out.post(.realEngineReplied(request, reply))
    case .refreshedFiles(let id):
      guard let number = disk.numbers[id], memory.running[number]?.phase == .starting(.distantFuture) else { return }
      resumeStartAfterDependencyCheck(of: id, failure: nil, at: now)
    case .foundPortTaken(let id, let index): handleTakenPort(at: index, of: id, at: now, into: &out)
    case .tookOver, .lostFiles, .changedFiles, .droppedPacket, .machineChanged:
      preconditionFailure("the world handles the events that concern no engine")
    case .started(let id):
      guard case .main(let number)? = memory.real.owners[id] else { return }
      _ = registerNetworkProgram(
        RunningNetworkProgram(container: number, role: .real(id), machine: NoOpNetworkProgram()))
      startMainProcess(of: number, at: now, into: &out)
    case .failed(let id, let why): handleRealProcessFailure(id, reason: why, at: now, into: &out)
    case .foundNoEngine(let id, let why): handleAbsenceOfRealEngine(starting: id, reason: why, at: now, into: &out)
    case .wrote(let id, let stream, let bytes):
      guard let owner = memory.real.owners[id] else { return }
      writeProcessOutput(bytes, to: stream, of: owner, at: now, into: &out)
    case .exited(let id, let code, let isOutOfMemory):
      if isOutOfMemory, case .main(let number)? = memory.real.owners[id] {
        recordOutOfMemory(number, at: now, into: &out)
      }
      recordExit(ofRealProcess: id, code: code, at: now, into: &out)
    case .performedNetworkAction(let id, let order):
      guard case .main(let number)? = memory.real.owners[id],
        let program = realContainerRelayProgramID(of: number)
      else {
        return
      }
      queues.networkCalls.append(.order(program, in: disk.containers[existing: number].id, order))
    }
  }

  /// Stores the reply to `RealEngineCall.measure`.
  public mutating func recordRealLayerSizes(_ sizes: JSON) {
    for field in sizes.fields ?? [] {
      guard let id = ContainerID(field.key), disk.numbers.contains(id) else { continue }
      memory.real.layerSizes[id] = field.value.int.map { UInt64(clamping: $0) }
    }
  }

  /// Adds a real image, whose name may be empty. It has a digest if other nodes can pull it.
  public mutating func storeRealImage(_ image: Image, named name: String, hasDigest: Bool, at now: Instant) {
    let reference = try? ImageReference(name)
    if let reference, hasDigest { return storePulledImage(image, as: reference, at: now) }
    if !disk.images.contains(image.id) { storeImage(image) }
    if let reference { assignTag(to: image.id, reference: reference, at: now) }
  }

  private mutating func recordExit(
    ofRealProcess id: RealProcessID, code: Int32, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    guard let owner = memory.real.owners[id] else { return }
    switch owner {
    case .main(let number): recordMainProcessExit(of: number, exitCode: code, at: now)
    case .probe(let number): endHealthProbe(of: number, exitCode: code, outputPrefix: nil, at: now, into: &out)
    case .exec(let exec): endExec(execNumber: exec, exitCode: code, at: now, into: &out)
    }
    rescheduleTimer(ofProcess: owner)
  }

  /// Tries a container's start again with another port, or lets it fail.
  private mutating func handleTakenPort(
    at index: Int, of id: ContainerID, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    guard let number = disk.numbers[id], memory.running[number]?.phase == .starting(.distantFuture),
      disk.containers[existing: number].boundPorts.indices.contains(index)
    else { return }
    endRealProcess(of: .main(number))
    do { try replaceTakenPort(at: index, of: number) } catch {
      return abortContainerStart(number, error: .networking(error), exitCode: 128, at: now, into: &out)
    }
    if runsOnRealDocker(number) { return requestStartOnRealDocker(of: number) }
    memory.real.actions.append(.refreshFiles(id))
  }

  /// A failed start ends a restart policy. This one counts as an exit, so that the policy tries again.
  private mutating func handleAbsenceOfRealEngine(
    starting id: RealProcessID, reason: String, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    guard case .main(let number)? = memory.real.owners[id] else { return }
    endRealProcess(of: .main(number))
    guard disk.containers[existing: number].state.status == .restarting else {
      return abortContainerStart(number, error: .real(reason), exitCode: 128, at: now, into: &out)
    }
    disk.containers[existing: number].state.error = reason
    // The delay before a restart grows only after a short run.
    disk.containers[existing: number].state.startedAt = now
    handleContainerExit(number, exitCode: Engine.lostExitCode, at: now, into: &out)
  }

  private mutating func handleRealProcessFailure(
    _ id: RealProcessID, reason: String, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    guard let owner = memory.real.owners[id] else { return }
    let message = Array((reason + "\n").utf8)
    guard case .main(let number) = owner else {
      writeProcessOutput(message, to: .error, of: owner, at: now, into: &out)
      return recordExit(ofRealProcess: id, code: 126, at: now, into: &out)
    }
    disk.containers[existing: number].state.error = reason
    guard case .starting? = memory.running[number]?.phase else {
      writeProcessOutput(message, to: .error, of: owner, at: now, into: &out)
      return recordExit(ofRealProcess: id, code: Engine.lostExitCode, at: now, into: &out)
    }
    // Source: moby/moby `daemon/errors.go` (`setExitCodeFromError`).
    let isMissing = reason.includes("executable file not found") || reason.includes("no such file or directory")
    let codeIfPresent: Int32 = reason.includes("permission denied") ? 126 : 128
    let code: Int32 = isMissing ? 127 : codeIfPresent
    endRealProcess(of: .main(number))
    abortContainerStart(number, error: .real(reason), exitCode: code, at: now, into: &out)
  }
}
