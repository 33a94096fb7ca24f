import Archives
import Crypto
import DockerCLI
import EmbeddedFiles
import Engine
import EngineTransport
import EngineTypes
import LabStore
import Shell
import SimBase

/// Provides the image of a lab's real machines, and its files.
extension RealEngineClient {
  private static let dockerfile: String = EmbeddedFiles.machine["Dockerfile", default: ""]

  /// All labs share swarmlab's own image, which is built again only when its Dockerfile changes.
  private var machineImageName: String {
    settings.machines?.image ?? "swarmlab-node:" + SHA256.hexDigest(Self.dockerfile).prefix(12)
  }

  /// Returns the architecture of the engine's machine, which is that of the lab's machines too.
  package func machineArchitecture() throws(RealEngineError) -> MachineArchitecture? {
    try runBlocking { MachineArchitecture(name: try await architecture().string ?? "") }
  }

  /// Returns whether the engine can run machines, which Docker before 26 and Podman cannot.
  package func canRunMachines() throws(RealEngineError) -> Bool { try runBlocking { try await mountsSubpaths() } }

  /// Builds or pulls the machines' image if the engine lacks it, and throws unless a machine can run from it.
  package func provideMachineImage(onOutput: @escaping @Sendable (String) -> Void) throws(RealEngineError) {
    try runBlocking {
      try await buildOrPullMachineImage(onOutput: onOutput)
      _ = try await runPreparation("check", image: machineImageName)
    }
  }

  /// Gives a lab that is about to start its machines' image, its files and the keys, unless it has them.
  package func prepareMachines(of folder: LabFolder, onOutput: @escaping @Sendable (String) -> Void)
    throws(RealEngineError)
  {
    try runBlocking {
      guard try await mountsSubpaths() else {
        throw RealEngineError("this lab's nodes have machines, which need Docker 26 or later. Upgrade the engine")
      }
      let own = name(of: .machine(node: nil))
      let hasFiles: Bool = try await listLabVolumes().contains(machineImageFolder.volume)
      // The user may have pruned the image since.
      if hasFiles, MachineKeys(of: folder) != nil { return }
      if try await findImage(own) == nil {
        try await buildOrPullMachineImage(onOutput: onOutput)
        try await tagImage(machineImageName, as: own)
      }
      try await writeMachineImageFiles()
      if MachineKeys(of: folder) != nil { return }
      guard let keys = MachineKeys(record: try await runPreparation("keys", image: own)) else {
        throw RealEngineError("`ssh-keygen` of the image \(machineImageName) has made no keys")
      }
      try keys.save(in: folder)
    }
  }

  private func buildOrPullMachineImage(onOutput: @escaping @Sendable (String) -> Void) async throws {
    let reference = try ImageReference(machineImageName).withDefaultTag
    if try await findImage(machineImageName) != nil { return }
    if settings.machines?.image != nil {
      onOutput("Pulling \(reference.familiar).\n")
      // This pull is the user's own, who has named the image.
      let login = try await runOnNewThread { DockerClientSettings().login(forImage: reference.familiar) }
      return try await pullImage(reference.familiar, login: login)
    }
    onOutput("Building the nodes' image \(machineImageName). This takes a few minutes, once for all labs.\n")
    try await runOnNewThread {
      var context = TarArchive()
      context.add(TarArchive.Item(path: "Dockerfile", kind: .file(Array(Self.dockerfile.utf8)), mode: 0o644))
      // A proxy's URL may hold a password, so no Dockerfile but swarmlab's own gets these arguments.
      let proxies = DockerClientSettings().proxyBuildArguments(forEngine: settings.host)
      // Its bases are official images, and a classroom shares Docker Hub's anonymous limit.
      let ofHub: String = "docker.io/library/any"
      let login: JSON? = DockerClientSettings().login(forImage: ofHub)
      let logins: [JSON.Field] = login.map { [JSON.Field(RegistryCredentialLookup.server(ofImage: ofHub), $0)] } ?? []
      try build(
        context: context.bytes, parameters: ["t": machineImageName, "buildargs": proxies.text, "forcerm": "1"],
        logins: .object(logins), onOutput: onOutput)
    }
  }

  /// Completes the files of the machines' image after an interrupted start. The caller has entered the file store's queue.
  @RealContainerActor func requireMachineImageFiles(using files: FileSidecar) async throws {
    try await findOrCreateVolume(named: machineImageFolder.volume)
    if try await files.status(of: machineImageFolder.appending("complete")) == nil {
      try await writeMachineImageFiles()
    }
  }

  private func writeMachineImageFiles() async throws {
    try await findOrCreateVolume(named: machineImageFolder.volume)
    let mount: JSON = machineImageFolder.mount(at: "/.image", isReadOnly: false)
    _ = try await runPreparation("seed", image: name(of: .machine(node: nil)), mounts: [mount])
  }

  private func runPreparation(_ step: String, image: String, mounts: [JSON] = []) async throws -> String {
    do { return try await runScript("prepare.sh", argument: step, image: image, mounts: mounts) } catch {
      throw RealEngineError("the image \(machineImageName) cannot be a node's: \(error)")
    }
  }

  /// Runs one of the lab's scripts in a container of its own, and returns its output.
  func runScript(_ script: String, argument: String, image: String, mounts: [JSON]) async throws -> String {
    let name = resourceName(for: "prepare", onNode: "lab")
    let removal = "/containers/\(name)?force=1&v=1"
    let body: JSON = [
      "Image": .string(image), "Entrypoint": ["/bin/bash", "-c"], "User": "0:0", "NetworkDisabled": true,
      "Cmd": JSON(texts: [EmbeddedFiles.machine[script, default: ""], script, argument]),
      "HostConfig": ["NetworkMode": "none", "LogConfig": ["Type": "json-file"], "Mounts": .array(mounts)],
    ]
    try await requestIgnoringNotFound(method: "DELETE", target: removal)
    try await createContainer(
      named: name, body: body.addingFields(of: SidecarContainer.labels(forJob: "prepare", on: self)))
    let result = await Task { try await runToEnd(container: name) }.result
    try await requestIgnoringNotFound(method: "DELETE", target: removal)
    return try result.get()
  }

  private func runToEnd(container name: String) async throws -> String {
    try await requestJSON(method: "POST", target: "/containers/\(name)/start")
    let code = try await requestJSON(method: "POST", target: "/containers/\(name)/wait", timeoutSeconds: 0)[
      "StatusCode"
    ].int
    let log = try await send(EngineRequest("GET", "/containers/\(name)/logs?stdout=1&stderr=1"))
    let (output, errors) = StreamFrameCodec.texts(in: log)
    if code != 0 { throw RealEngineError(errors.trimmed()) }
    return output
  }

  /// Returns the machines' image, and the snapshots of those that have yet to be converted.
  func machineImages() async throws -> [EngineImage] {
    for container in try await listMachineContainers() where container.needsConversion {
      try await snapshotMachine(container)
    }
    var images: [EngineImage] = []
    for tag in try await listAllImages().flatMap(\.tags) where tag.hasPrefix(name(of: .machine(node: nil))) {
      if let image = try await findImage(tag) { images.append(image) }
    }
    return images
  }

  func holdMachineImage(_ image: EngineImage, isNew: Bool) async throws {
    try await hold(image, isNew: isNew)
    try await tagImage(image.id, as: name(of: .machine(node: image.machineNode)))
  }
}
