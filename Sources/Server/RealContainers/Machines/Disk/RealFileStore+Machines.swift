import Engine
import EngineTypes
import Shell
import SimBase
import World

/// Completes a node's disk when its machine has ended (ADR 59). The caller has entered the queue.
///
/// A kill may interrupt each step. The next call then takes it again, before any program can write to the files.
extension RealFileStore {
  /// What the engine and the lab put into the root folder of each machine.
  private static let namesOfContainer: Set<String> = [
    ".dockerenv", "dev", "proc", "sys", String(SidecarContainer.programPath.dropFirst()),
    MachineShares.spareFolderName,
  ]

  /// Puts away what earlier servers have left of the machines.
  func putAwayEarlierMachines() async throws {
    for path in paths where path.path == World.machineMarkerPath {
      if let node = path.fileSystem.node { try await putAwayMachine(ofNode: node) }
    }
  }

  /// Removes a machine's container, and leaves all of its files on the node's disk.
  func putAwayMachine(ofNode node: Int) async throws {
    let storage = MachineStorage(ofNode: node, on: engine)
    // Whatever still wrote to the container's files would lose its work.
    for (volume, link) in try await sidecar.entries(of: storage.rootLinks) where link.linkTarget.hasPrefix("/") {
      try await sidecar.release(volume)
      try await engine.killContainers(using: volume)
    }
    let container = try await engine.listMachineContainers().first { $0.node == node }
    if let container, !container.needsConversion {
      try await engine.keepRootAndRemove(container, through: transferPath)
    } else {
      try await engine.convertMachine(container, ofNode: node, using: sidecar)
    }
    machineRoots[node] = nil
    let records = try await sidecar.entries(of: storage.records)
    if records.contains(storage.keptRootMark.name) {
      try await moveKeptRootToDisk(of: storage)
    } else if records.contains(storage.runningMark.name) {
      try await reportLostRoot(ofNode: node)
    } else {
      return try await sidecar.removeTrees([storage.keptRoot])
    }
    try await pointEarlierRootsAtDisk(of: storage)
    try await MachineShares.tidyDisk(of: storage, using: sidecar)
    try await sidecar.removeTrees([
      storage.disk.appending("/run"), storage.runningMark, storage.keptRootMark, storage.keptRoot,
    ])
  }

  /// Removes what a wiped node has of its machine, apart from the disk.
  func eraseMachine(ofNode node: Int) async throws {
    let storage = MachineStorage(ofNode: node, on: engine)
    for volume in [storage.programVolumeName] + [machineRoots[node]?.volume].compactMap(\.self) {
      try await sidecar.release(volume)
      try await engine.killContainers(using: volume)
    }
    let name = engine.nameOfMachine(node, called: nodeNames[node])
    try await engine.requestIgnoringNotFound(method: "DELETE", target: "/containers/\(name)?force=1")
    try await engine.removeTag(engine.name(of: .machine(node: node)))
    machineRoots[node] = nil
    try await sidecar.removeTrees([storage.records])
  }

  /// Takes away a removed volume that is older than its node's machine. Linux detaches a mount whose mount point goes.
  func unmountFromMachine(_ volume: LabFileSystem) async throws {
    guard case .volume(let node, let name, _) = volume, isOnMachine(LabPath("/", in: .disk(node: node))) else { return }
    let folder: RealLocation = MachineStorage(ofNode: node, on: engine).volumes.appending(name)
    let removals = [folder.appending("_data"), folder].map { FileSidecarRequest(.remove, FileSidecar.path(of: $0)) }
    try await sidecar.perform(removals)
  }

  /// A file or a folder that the disk has already was a mount point. Links cannot be mounted, so each container has all.
  private func moveKeptRootToDisk(of storage: MachineStorage) async throws {
    let onDisk = try await sidecar.entries(of: storage.disk)
    var requests: [FileSidecarRequest] = onDisk.values.filter { $0.kind == .link }.map {
      FileSidecarRequest(.remove, $0.path)
    }
    for (name, kept) in try await sidecar.entries(of: storage.keptRoot) where !Self.namesOfContainer.contains(name) {
      if let present = onDisk[name], present.kind != .link { continue }
      let target: RealLocation = storage.disk.appending(name)
      switch kept.kind {
      case .link: requests.append(.link(at: target, to: kept.linkTarget))
      case .directory, .file: requests.append(.rename(storage.keptRoot.appending(name), to: target))
      case .special: break
      }
    }
    try await sidecar.perform(requests)
  }

  /// A stopped container keeps the volume through which it has bound a folder.
  private func pointEarlierRootsAtDisk(of storage: MachineStorage) async throws {
    for volume in try await sidecar.entries(of: storage.rootLinks).keys {
      let link: RealLocation = storage.rootLinks.appending(volume)
      try await sidecar.perform([.link(at: link, to: "../../.." + storage.disk.path)])
      guard volume.hasPrefix(engine.machineVolumePrefix) else { continue }
      do {
        try await engine.requestIgnoringNotFound(method: "DELETE", target: "/volumes/" + PercentEncoding.encode(volume))
        try await sidecar.removeTrees([link])
      } catch let failure as RealEngineError where failure.status == 409 {}
    }
  }

  private func reportLostRoot(ofNode node: Int) async throws {
    let notice =
      "\(nodeNames[node]): its machine was removed from the real engine before the lab could stop it. Any folder that "
      + "was made directly in / since its last boot is gone. All other files and packages are as they were."
    try await lab.run { $0.reportLoss(notice) }
  }
}
