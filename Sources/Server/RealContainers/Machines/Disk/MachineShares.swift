import Engine
import EngineTypes
import Shell
import SimBase
import SimKernel
import World

/// Mounts other nodes' folders into a running machine, which has no privilege to do so itself (ADR 59).
///
/// The machine is created with spare mounts, each of which shows a `ShareSlot`. The lab fills a slot, and renames its
/// mount point to the wanted path. Linux allows that to the file sidecar, which is in another mount namespace.
///
/// The caller has entered the file store's queue.
@RealContainerActor final class MachineShares {
  /// One of the machine's mounts of a slot.
  private struct Spare {
    let slot: ShareSlot
    /// Its path in a new container.
    let home: String
    /// A rename cannot leave the mount that it begins in, so a spare serves only some paths.
    let serves: (_ target: String) -> Bool
    /// Where it waits, if that is outside the machine's folders.
    var hidingPlace: RealLocation?
    var target: String?
  }

  nonisolated static let spareFolderName: String = ".swarmlab-mounts"
  private static let spareCount: Int = 6
  /// These have no spares, since each costs time at a boot.
  private static let systemFolders: [String] = ["/boot", "/etc", "/run", "/tmp", "/usr"]

  private let storage: MachineStorage
  private unowned let runtime: RealContainerRuntime
  private var spares: [Spare] = []
  /// The folders of the disk whose spares the machine can still see.
  private var foldersWithVisibleSpares: [String] = []

  private var files: RealFileStore { runtime.files }

  init(of storage: MachineStorage, in runtime: RealContainerRuntime) {
    self.storage = storage
    self.runtime = runtime
  }

  // MARK: Booting

  /// Returns the objects of `HostConfig.Mounts` for a new container, which mounts these folders of its disk.
  func prepareForBoot(of world: World, folders: [String]) async throws -> [JSON] {
    let targets: [String] = wantedMounts(in: world).map(\.target)
    let slots: [ShareSlot] = try await ShareSlot.make(2 * Self.spareCount + targets.count, of: storage, in: runtime)
    foldersWithVisibleSpares = folders.filter { !Self.systemFolders.contains($0) }
    spares = zip(targets, slots.suffix(targets.count)).map { target, slot in
      Spare(slot: slot, home: Self.path(beside: target, suffix: "spare")) { $0 == target }
    }
    for number in 0..<Self.spareCount {
      let name: String = "/\(Self.spareFolderName)/\(number)"
      spares.append(
        Spare(slot: slots[number], home: name) { target in !folders.contains { target.hasPrefix($0 + "/") } })
      // The other folders can share slots, since the machine does not see the spares that wait.
      spares += foldersWithVisibleSpares.map { folder in
        Spare(
          slot: slots[Self.spareCount + number], home: folder + name, serves: { $0.hasPrefix(folder + "/") },
          hidingPlace: storage.spares.appending("\(folder)/\(number)"))
      }
    }
    return spares.map { $0.slot.mount(at: $0.home) }
  }

  /// The container has started, so the mount points exist.
  func hideSpares() async throws {
    let requests: [FileSidecarRequest] = exchange(&foldersWithVisibleSpares, with: []).map {
      .rename(storage.disk.appending($0 + "/" + Self.spareFolderName), to: storage.spares.appending($0))
    }
    try await files.sidecar.perform(requests)
  }

  /// The engine makes the mount points anew whenever it copies files of the container.
  func removeRenewedMountPoints() async throws {
    let folders: Set<String> = Set(
      spares.filter { $0.hidingPlace != nil }.map { FileTree.parentDirectory(of: $0.home) })
    let homes: [String] = spares.filter { $0.hidingPlace == nil && $0.target != nil }.map(\.home)
    try await files.sidecar.removeTrees((folders.sorted() + homes).map(entry))
  }

  // MARK: Mounting

  /// The folders that the machine has mounted, by their targets.
  var mountedFolders: [(target: String, location: RealLocation)] {
    spares.compactMap { spare in spare.target.flatMap { target in spare.slot.source.map { (target, $0) } } }
  }

  /// Makes the machine's mounts those of its node. The node gives up one that fails.
  func follow(_ world: World) async throws {
    if spares.isEmpty || !foldersWithVisibleSpares.isEmpty { return }
    let wanted: [FolderMount] = wantedMounts(in: world)
    for (index, spare) in spares.enumerated() {
      guard let target = spare.target, !wanted.contains(where: { $0.target == target }) else { continue }
      try await detach(spare: index, from: target)
    }
    for mount in wanted {
      do { try await attach(mount) } catch {
        _ = try await runtime.lab.run { [node = storage.node] in
          $0.runMachineCommand(["umount", mount.target], onNode: node) { _ in }
        }
        throw RealEngineError("\(mount.folder.path) cannot be mounted at \(mount.target): \(error)")
      }
    }
  }

  /// Unmounts the folders of a volume, until the next call of `follow`.
  func release(foldersOf volume: String) async throws {
    for spare in spares where spare.slot.source?.volume == volume { try await spare.slot.empty() }
  }

  /// The machine has ended.
  func releaseAll() async throws {
    for spare in spares { try await spare.slot.empty() }
    spares = []
  }

  /// What lasts from the boot on is an ordinary mount.
  private func wantedMounts(in world: World) -> [FolderMount] {
    world.folderMounts.filter { $0.host.index == storage.node && !world.isBootMount($0) }
  }

  private func attach(_ mount: FolderMount) async throws {
    let used: [ShareSlot] = spares.filter { $0.target != nil }.map(\.slot)
    let own: Int? = spares.firstIndex { $0.target == mount.target }
    let free: Int? = spares.firstIndex { spare in spare.serves(mount.target) && !used.contains { $0 === spare.slot } }
    guard let index = own ?? free else {
      throw RealEngineError("a running machine has no spare mount left there. Put it into /etc/fstab, and reboot")
    }
    try await files.takeOver(mount.folder)
    if mount.folder.fileSystem == .outsideServers { try await files.createFolder(at: mount.folder) }
    try await spares[index].slot.fill(with: files.location(of: mount.folder))
    if own != nil { return }
    let targets: [String] = spares.compactMap(\.target) + [mount.target]
    let place: RealLocation = entry(mount.target)
    try await files.sidecar.perform([
      .file(at: storage.hiddenList, bytes: Array(targets.map { $0 + "\0" }.joined().utf8)), .folder(at: place),
      .rename(place, to: hidingPlace(ofFolderAt: mount.target)),
      .rename(waitingPlace(of: spares[index]), to: place),
    ])
    spares[index].target = mount.target
  }

  private func detach(spare index: Int, from target: String) async throws {
    spares[index].target = nil
    try await spares[index].slot.empty()
    try await files.sidecar.perform([
      .rename(entry(target), to: waitingPlace(of: spares[index])),
      .rename(hidingPlace(ofFolderAt: target), to: entry(target)),
    ])
  }

  private func waitingPlace(of spare: Spare) -> RealLocation { spare.hidingPlace ?? entry(spare.home) }

  /// A mount hides the folder that it covers. Only one on the disk can be renamed out of the machine's sight.
  private func hidingPlace(ofFolderAt target: String) -> RealLocation {
    let beside: RealLocation = entry(Self.path(beside: target, suffix: "hidden"))
    return beside.volume == storage.disk.volume ? storage.coveredFolder(at: target) : beside
  }

  /// Returns where a path has its name. For one in `/`, that is the container, even if the disk has its files.
  private func entry(_ path: String) -> RealLocation {
    let folder: String = FileTree.parentDirectory(of: path)
    let location: RealLocation = files.location(of: LabPath(folder, in: .disk(node: storage.node)))
    return location.appending(String(path.dropFirst(folder.count)))
  }

  private nonisolated static func path(beside target: String, suffix: String) -> String {
    let name: Substring = target.split(separator: "/").last ?? ""
    return FileTree.normalizedPath("\(FileTree.parentDirectory(of: target))/.swarmlab-\(suffix)-\(name)")
  }

  // MARK: After the machine's end

  /// Takes the mount points off the disk, and puts back the folders that they have hidden.
  static func tidyDisk(of storage: MachineStorage, using sidecar: FileSidecar) async throws {
    let read = FileSidecarRequest(.read, FileSidecar.path(of: storage.hiddenList), limit: 1 << 20)
    let list: String = String(decoding: try await sidecar.send([read])[0].bytes, as: UTF8.self)
    for target in list.split(separator: "\0").map(String.init) {
      let own: RealLocation = storage.disk.appending(target)
      let hidden: RealLocation = storage.disk.appending(path(beside: target, suffix: "hidden"))
      let spare: RealLocation = storage.disk.appending(path(beside: target, suffix: "spare"))
      // Neither a rename nor a removal takes a folder that has files, so each fails where it has nothing to do.
      let removals: [FileSidecarRequest] = [hidden, spare].map { FileSidecarRequest(.remove, FileSidecar.path(of: $0)) }
      _ = try await sidecar.send([hidden, storage.coveredFolder(at: target)].map { .rename($0, to: own) } + removals)
    }
    try await sidecar.removeTrees([storage.spares, storage.hiddenList])
  }
}
