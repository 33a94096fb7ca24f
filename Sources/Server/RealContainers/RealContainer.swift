import Archives
import Engine
import EngineTypes
import SimBase

/// A lab's container on the real Docker engine, together with the sidecar container whose network namespace it shares.
///
/// Both are created on first use, and remain until the container is removed in the lab.
@RealContainerActor final class RealContainer {
  let id: ContainerID
  /// Serialises the engine requests for this container.
  let line = SerialWorkQueue()
  unowned let runtime: RealContainerRuntime
  private let nodeNumber: Int
  private(set) var plan: RealContainerDesiredState
  private(set) var plug: NetworkSidecar?
  /// The container's ID on the real Docker engine, or nil until it has been created or looked up.
  private(set) var realID: String?
  private var plugID: String?
  private var isRunning = false
  private var isPaused = false
  private var limits: JSON?
  /// The read-only binds of the secrets and configs that lie in other mounts.
  private var secretMounts: [Mount] = []

  var node: NodeStateForRealEngine { runtime.nodes[nodeNumber] }
  var name: String { engine.resourceName(for: id.short, onNode: node.name) }
  /// The volume that holds the sources of `secretMounts`, if there are any.
  var secretVolumeName: String { name + "-secrets" }
  private var engine: RealEngineClient { runtime.engine }

  init(_ plan: RealContainerDesiredState, on node: Int, _ runtime: RealContainerRuntime) {
    id = plan.container.id
    self.plan = plan
    nodeNumber = node
    self.runtime = runtime
  }

  func sendReportToSimulation(_ report: RealDockerEngineEvent) { runtime.report(nodeNumber, report) }

  // MARK: Desired state

  /// Applies the container's new desired state: its networks, pause state and resource limits.
  func applyDesiredState(_ plan: RealContainerDesiredState) {
    self.plan = plan
    plug?.updateNetworkConfig(plan)
    if plan.run != nil { line.add { await self.applyPauseStateAndResourceLimits() } }
  }

  private func applyPauseStateAndResourceLimits() async {
    guard isRunning, let realID else { return }
    do {
      if isPaused != (node.isHalted || plan.container.state.status == .paused) {
        try await engine.requestJSON(method: "POST", target: "/containers/\(realID)/\(isPaused ? "unpause" : "pause")")
        isPaused.toggle()
      }
      if limits != plan.limits {
        limits = plan.limits
        try await engine.requestJSON(method: "POST", target: "/containers/\(realID)/update", body: plan.limits)
      }
    } catch {
      runtime.log("the real container \(name) is not as \(plan.container.name) is to be: \(error)")
    }
  }

  // MARK: Running

  /// Starts the sidecar and the container, and returns the stream attached to the container's input and output.
  func start(as processID: RealProcessID) async throws -> DuplexStream {
    if !plan.files.isEmpty { try await provideSecretsAndConfigs() }
    let realID = try await createIfNeeded()
    if let plugID {
      let plug = NetworkSidecar(try await attachAndStart(plugID), of: self, run: processID)
      self.plug = plug
      try await plug.configureNetwork(plan)
    }
    let connection = try await attachAndStart(realID)
    isRunning = true
    sendReportToSimulation(.started(processID))
    plug?.startForwarding()
    await applyPauseStateAndResourceLimits()
    return connection
  }

  private func attachAndStart(_ id: String) async throws -> DuplexStream {
    let attach = EngineRequest("POST", "/containers/\(id)/attach?stream=1&stdin=1&stdout=1&stderr=1")
    let connection = try await engine.openUpgradedConnection(attach, on: runtime.loop)
    do { try await engine.requestJSON(method: "POST", target: "/containers/\(id)/start") } catch {
      connection.close()
      throw error
    }
    return connection
  }

  /// Kills the container and its network sidecar. The next start looks both up again, because they may no longer exist
  /// on the real engine.
  func killWithSidecar() async {
    plug?.close()
    for id in [realID, plugID].compactMap(\.self) { await killContainer(withRealID: id) }
    plug = nil
    realID = nil
    plugID = nil
    isRunning = false
    isPaused = false
  }

  /// Kills a container or sidecar on the real engine if the simulation considers that container stopped.
  func killLeftoverRealContainer(_ id: String) {
    line.add { if !self.isRunning { await self.killContainer(withRealID: id) } }
  }

  private func killContainer(withRealID id: String) async {
    do { try await engine.requestJSON(method: "POST", target: "/containers/\(id)/kill") } catch {
      // An error response means that it had already exited. Without a response, sweep again later.
      if (error as? RealEngineError)?.status == nil { runtime.needsSweep = true }
    }
  }

  // MARK: Secrets and configs

  private func provideSecretsAndConfigs() async throws {
    let examinedID = try await createIfNeeded()
    let placement = try await SecretPlacement(of: plan, inContainer: examinedID, on: engine)
    if !placement.mounted.isEmpty {
      secretMounts = try await storeInVolume(placement.mounted)
      // Mounts are fixed at creation. A task's container starts only once, so this one has no work to lose.
      try await engine.requestJSON(method: "DELETE", target: "/containers/\(examinedID)?v=1")
      realID = nil
    }
    if !placement.copied.isEmpty { try await copy(placement.copied, into: createIfNeeded()) }
  }

  /// Stores files in a volume, through a container that never runs. Returns a bind of each to its target.
  private func storeInVolume(_ files: [SecretOrConfigFile]) async throws -> [Mount] {
    let holderID = try await findOrCreateContainer(named: secretVolumeName) {
      let image = try await runtime.plugImage.findOrCreateImageID()
      let mount: JSON = [
        "Type": "volume", "Source": .string(secretVolumeName), "Target": "/secrets",
        "VolumeOptions": ["Labels": engine.labels],
      ]
      return ["Image": .string(image), "Cmd": ["none"], "HostConfig": ["NetworkMode": "none", "Mounts": [mount]]]
    }
    let volume = try await engine.requestJSON(method: "GET", target: "/volumes/" + secretVolumeName)
    guard let folder = volume["Mountpoint"].string, !folder.isEmpty else {
      throw RealEngineError("the real engine names no folder for a volume: put secrets and configs outside mounts")
    }
    var stored = files
    for index in stored.indices { stored[index].path = "/secrets/\(index)" }
    try await copy(stored, into: holderID)
    return files.enumerated().map { index, file in
      var mount = Mount(.bind, source: "\(folder)/\(index)", target: file.path)
      mount.isReadOnly = true
      return mount
    }
  }

  private func copy(_ files: [SecretOrConfigFile], into realID: String) async throws {
    try await engine.send(EngineRequest("PUT", "/containers/\(realID)/archive?path=/", archive: TarArchive(of: files)))
  }

  // MARK: Creation

  /// Returns the container's ID on the real engine, creating the container if needed.
  func createIfNeeded() async throws -> String {
    try await runtime.lookForOwnContainer()
    // Check on every use, since a link in a shared folder may have changed.
    if let objection = plan.refusalReason(under: runtime.binds, on: node) { throw RealEngineError(objection) }
    if let realID { return realID }
    let needsSocket = plan.container.mounts.contains(where: \.isBindOfNodeSocket)
    let nodeSocket = needsSocket ? try await runtime.nodeSocketOnEngine(nodeNumber) : nil
    do {
      let made = try await create(nodeSocket: nodeSocket)
      realID = made
      return made
    } catch let error as RealEngineError where error.status == 400 {
      guard let nodeSocket, "\(error)".contains(nodeSocket) else { throw error }
      throw RealEngineError(
        "the real engine cannot see the node's Docker socket, \(nodeSocket): run swarmlab on the engine's machine, "
          + "or keep this image simulated")
    }
  }

  private func create(nodeSocket: String?) async throws -> String {
    if plan.namespace == id {
      plugID = try await findOrCreateContainer(named: name + "-plug") {
        plan.sidecarCreateBody(image: try await runtime.plugImage.findOrCreateImageID())
      }
    }
    guard let network = runtime.containers[plan.namespace]?.plugID else {
      throw RealEngineError(
        "a real container can share only another real container's network: put both on one network instead")
    }
    return try await findOrCreateContainer(named: name, nodeSocket: nodeSocket) {
      if plan.image.hasPrefix("sha256:") {
        try await runtime.images.protectImageFromDeletion(plan.image)
      } else {
        _ = try await runtime.images.fetchImage(ImageReference(plan.image), registryAuth: "")
      }
      limits = plan.limits
      return plan.containerCreateBody(
        for: engine, on: node, sidecarID: network, policy: runtime.binds, nodeSocket: nodeSocket,
        secretMounts: secretMounts)
    }
  }

  private func findOrCreateContainer(
    named name: String, nodeSocket: String? = nil,
    makeCreateRequest request: @RealContainerActor () async throws -> JSON
  ) async throws
    -> String
  {
    // If another owner's container has this name, the engine rejects the create request below.
    if let found = try await engine.requestIgnoringNotFound(method: "GET", target: "/containers/\(name)/json"),
      let id = found["Id"].string,
      found["Config"]["Labels"][RealEngineClient.ownerLabel].string == engine.owner
    {
      if found["State"]["Running"] == true { await killContainer(withRealID: id) }
      // The lab's sockets may have moved. An older build may even have bound the real engine's socket.
      if let nodeSocket, found["Mounts"].array?.contains(where: { $0["Source"].string == nodeSocket }) != true {
        throw RealEngineError("this container was created with another Docker socket: create it again")
      }
      return id
    }
    let labels = engine.labels.addingFields(of: [
      RealEngineClient.containerLabel: .string(id.description), "swarmlab.node": .string(node.name),
      "swarmlab.name": .string(plan.container.name),
    ])
    let made = try await engine.requestJSON(
      method: "POST", target: "/containers/create?name=" + name, body: request().addingFields(of: ["Labels": labels]))
    return made["Id"].string ?? name
  }
}
