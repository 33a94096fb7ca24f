import Archives
import Engine
import EngineTypes
import Shell
import SimBase
import SimKernel
import World

/// Gives a node's real machine its files, which outlast its container (ADR 59). Each asynchronous method enters the
/// file store's queue.
@RealContainerActor final class MachineDisk {
  /// What a new container needs to be the machine.
  struct Boot: Sendable {
    /// The objects of `HostConfig.Mounts`.
    var mounts: [JSON]
    /// The links in `/`, such as `/bin`, which cannot be mounted.
    var links: TarArchive = TarArchive()
    /// The image's variables, as `NAME=VALUE`.
    var environment: [String] = []
  }

  /// `install.sh` unpacks this at the first boot. It has the image's files, apart from `/usr`.
  private static let imageArchivePath: String = "/run/swarmlab-image.tar"

  let runFolder: MachineRunFolder
  /// The mounts that the machine has had from its boot on, by their targets.
  private var ownFolders: SortedMap<String, RealLocation> = [:]
  /// The node's volumes that are older than its machine, and so are real volumes of their own. It mounts each at its boot.
  private var olderVolumes: [LabPath] = []
  let storage: MachineStorage
  let shares: MachineShares
  private let swarmFolder: MachineSwarmFolder
  private unowned let runtime: RealContainerRuntime

  private var node: Int { storage.node }
  private var files: RealFileStore { runtime.files }
  private var engine: RealEngineClient { runtime.engine }
  private var exists: Bool { files.isOnMachine(LabPath("/", in: .disk(node: node))) }

  init(ofNode node: Int, in runtime: RealContainerRuntime) {
    self.runtime = runtime
    storage = MachineStorage(ofNode: node, on: runtime.engine)
    runFolder = MachineRunFolder(ofNode: node, in: runtime)
    shares = MachineShares(of: storage, in: runtime)
    swarmFolder = MachineSwarmFolder(ofNode: node, in: runtime)
  }

  func mount(of path: String, isReadOnly: Bool) -> JSON {
    storage.location(of: path).mount(at: path, isReadOnly: isReadOnly)
  }

  /// All folders that the machine mounts, by their targets.
  var mountedFolders: SortedMap<String, RealLocation> {
    let volumes: [(String, RealLocation)] = olderVolumes.filter(files.owns).map {
      ($0.pathInShell, files.location(of: $0))
    }
    return SortedMap(
      ownFolders.map { ($0.key, $0.value) } + volumes + shares.mountedFolders.map { ($0.target, $0.location) })
  }

  // MARK: Booting

  /// Makes all that the machine mounts, and has `create` make its containers.
  func prepareForBoot(_ create: @escaping @RealContainerActor (Boot) async throws -> MachineContainers.IDs)
    async throws -> MachineContainers.IDs
  {
    try await files.queue.perform { [self] in
      for volume in [storage.disk.volume, runFolder.location.volume] {
        try await engine.findOrCreateVolume(named: volume)
      }
      try await engine.requireMachineImageFiles(using: files.sidecar)
      try await putAwayInQueue()
      if !exists { try await files.takeOverDisk(ofNode: node) }
      let world = try await files.synchronize(checksVolumesAnyway: false)
      for volume in world.volumesAwaitingMachines { try await files.takeOver(volume) }
      try await makeFolders()
      try await files.sidecar.perform(runFolder.requestsForBoot() + runFolder.requests(for: world))
      try await swarmFolder.writeAnew(from: world)
      let (boot, namesOnDisk) = try await describeBoot(of: world)
      let ids = try await create(boot)
      try await useRoot(ofContainer: ids.machine, namesOnDisk: namesOnDisk)
      return ids
    }
  }

  private func makeFolders() async throws {
    let programs: RealLocation = storage.disk.appending(MachineStorage.programFolder)
    // The engine follows links in the overlay's paths, and a saved lab could bring some.
    let layers: [FileSidecarRequest] = [programs, storage.overlayWork].map {
      FileSidecarRequest(.write, FileSidecar.path(of: $0), entry: FileEntry(.directory, mode: 0o755, modified: .zero))
    }
    let folders: [RealLocation] = (World.machineFolders + [World.volumesFolder]).map(storage.disk.appending)
    try await files.sidecar.perform(layers + (folders + [storage.volumes]).map(FileSidecarRequest.folder))
    let imageLayer: RealLocation = engine.machineImageFolder.appending(MachineStorage.programFolder)
    guard try await files.sidecar.status(of: imageLayer)?.kind == .directory else {
      throw RealEngineError("the volume \(imageLayer.volume) is damaged: stop the lab, and remove that volume")
    }
    let options: [String] = [
      "lowerdir=" + (try await runtime.pathOnEngine(of: imageLayer)),
      "upperdir=" + (try await runtime.pathOnEngine(of: programs)),
      "workdir=" + (try await runtime.pathOnEngine(of: storage.overlayWork)),
      // With these features, the upper folder would mean nothing in a copy of the lab.
      "index=off", "metacopy=off", "redirect_dir=off",
    ]
    try await engine.findOrCreateVolume(
      named: storage.programVolumeName,
      options: ["type": "overlay", "device": "overlay", "o": .string(options.joined(separator: ","))])
  }

  private func describeBoot(of world: World) async throws -> (Boot, namesOnDisk: Set<String>) {
    let imageLinks = try await files.sidecar.entries(of: engine.machineImageFolder.appending("links"))
    var entries = try await files.sidecar.entries(of: storage.disk)
    entries[String(World.machineMarkerPath.dropFirst())] = nil
    for (name, link) in imageLinks {
      if let own = entries[name], own.kind != .link { try await setAside(name) }
      if entries[name]?.kind != .link {
        try await files.sidecar.perform([.link(at: storage.disk.appending(name), to: link.linkTarget)])
        entries[name] = link
      }
    }
    let folders: [String] = entries.filter { $0.value.kind == .directory }.map { "/" + $0.key }
    let bootMounts: [FolderMount] = world.folderMounts.filter { $0.host.index == node && world.isBootMount($0) }
    let spares: [JSON] = try await shares.prepareForBoot(
      of: world, folders: folders.filter { !bootMounts.map(\.target).contains($0) })
    var boot = Boot(mounts: spares, environment: try await imageEnvironment())
    ownFolders = [World.volumesFolder: storage.volumes]
    for (name, entry) in entries {
      switch entry.kind {
      case .directory, .file: ownFolders["/" + name] = storage.location(of: "/" + name)
      case .link: boot.links.add(TarArchive.Item(path: name, kind: .link(entry.linkTarget), mode: 0o777))
      case .special: break
      }
    }
    let names: [String] = entries.keys.filter { imageLinks.contains($0) || ownFolders.contains("/" + $0) }
    for mount in bootMounts {
      try await files.createFolder(at: mount.folder)
      ownFolders[mount.target] = files.location(of: mount.folder)
    }
    let readOnlyPaths: [String] = world.readOnlyPaths(of: HostID(node))
    boot.mounts += ownFolders.map { $0.value.mount(at: $0.key, isReadOnly: readOnlyPaths.contains($0.key)) }
    olderVolumes = files.paths.filter { $0.fileSystem.node == node && !files.isInDiskVolume($0.fileSystem) }
    boot.mounts += olderVolumes.map { files.location(of: $0).mount(at: $0.pathInShell, isReadOnly: false) }
    boot.mounts += [
      runFolder.location.mount(at: MachineRunFolder.path, isReadOnly: true),
      engine.machineImageFolder.appending("rest.tar").mount(at: Self.imageArchivePath, isReadOnly: true),
    ]
    return (boot, Set(names))
  }

  /// A container has bound a path such as `/lib/shop` before the node had a machine, whose `/lib` is a link.
  private func setAside(_ name: String) async throws {
    try await files.sidecar.perform([.rename(storage.disk.appending(name), to: storage.disk.appending(name + ".old"))])
    runtime.machines[node]?.notify("its machine needs /\(name). Your files are in /\(name).old after the next reboot")
  }

  private func imageEnvironment() async throws -> [String] {
    let path: String = FileSidecar.path(of: engine.machineImageFolder.appending("environment"))
    let bytes: [UInt8] = try await files.sidecar.perform([FileSidecarRequest(.read, path, limit: 1 << 20)])[0].bytes
    return bytes.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
  }

  private func useRoot(ofContainer id: String, namesOnDisk: Set<String>) async throws {
    let root = MachineRoot(volume: storage.viewName("root-\(id.prefix(12))"), namesOnDisk: namesOnDisk)
    let link: RealLocation = storage.rootLinks.appending(root.volume)
    let folder: String = try await engine.rootFolder(ofContainer: id)
    try await files.sidecar.perform([.folder(at: storage.runningMark), .link(at: link, to: folder)])
    try await engine.findOrCreateView(named: root.volume, of: runtime.pathOnEngine(of: link))
    files.machineRoots[node] = root
  }

  /// Gives a machine that has just started the mounts of its node.
  func mountShares() async throws {
    try await files.queue.perform { [self] in
      try await shares.hideSpares()
      try await shares.follow(files.synchronize(checksVolumesAnyway: false))
    }
  }

  // MARK: Stopping

  /// Removes the machine's container, once the disk has all of its files.
  func putAway() async throws { try await files.queue.perform { [self] in try await putAwayInQueue() } }

  private func putAwayInQueue() async throws {
    try await shares.releaseAll()
    let world = try await files.synchronize()
    guard exists else { return }
    let others: [MachineShares] = runtime.machines.values.map(\.disk.shares)
    if let root = files.machineRoots[node] { for other in others { try await other.release(foldersOf: root.volume) } }
    try await files.putAwayMachine(ofNode: node)
    for other in others {
      do { try await other.follow(world) } catch { runtime.log("\(error)") }
    }
  }

  // MARK: Following the lab

  /// Sends what an administration command may have changed.
  func writeFromLab() async throws {
    try await files.queue.perform { [self] in
      let world = try await files.synchronize(checksVolumesAnyway: false)
      guard exists else { return }
      try await files.sidecar.perform(runFolder.requests(for: world))
      try await swarmFolder.exportState(of: world)
      try await shares.follow(world)
    }
  }

  /// Gives the simulation a snapshot of the files that it reads by itself, such as `daemon.json`.
  func refreshSettings() async { await runtime.takeSnapshots { [node] in $0.settingsPaths(ofMachineOf: HostID(node)) } }

  /// Gives the lab the user's changes to the swarm's folder, and the machine the swarm's present state.
  func synchronizeSwarmFolder() async throws {
    try await files.queue.perform { [self] in
      try await swarmFolder.importChanges()
      try await swarmFolder.exportState(of: runtime.lab.run { $0.currentWorld })
    }
  }
}
