import Engine
import EngineTypes
import Shell
import SimBase
import SimKernel
import SwarmNode
import World

/// Keeps a machine's `/var/lib/docker/swarm` in step with its node's swarm, so that backups and restores work.
///
/// The caller has entered the file store's queue.
@RealContainerActor final class MachineSwarmFolder {
  private static let path: String = Engine.dataRoot + "/swarm"

  private let node: Int
  private unowned let runtime: RealContainerRuntime
  /// The folder as the machine last had it from the lab, or the lab from the machine. Nil before its first boot.
  private var lastFiles: FileTree?

  private var files: RealFileStore { runtime.files }
  private var folder: LabPath { LabPath(Self.path, in: .disk(node: node)) }

  init(ofNode node: Int, in runtime: RealContainerRuntime) {
    self.node = node
    self.runtime = runtime
  }

  func writeAnew(from world: World) async throws {
    try await files.sidecar.removeTrees([files.lastingLocation(of: folder)])
    lastFiles = FileTree()
    try await exportState(of: world)
  }

  /// Gives the lab the user's changes.
  func importChanges() async throws {
    guard let last = lastFiles, try await files.synchronize().hasRealMachine(HostID(node)),
      let changes = try await files.snapshots(of: [folder]).first?.changes(to: last), !changes.isEmpty
    else { return }
    try await runtime.lab.run { [folder] lab in
      lab.apply(.changedFiles(folder.fileSystem, changes))
      try lab.persist()
    }
    lastFiles?.apply(changes)
  }

  /// Gives the machine the swarm's present state.
  func exportState(of world: World) async throws {
    guard world.hasRealMachine(HostID(node)), let last = lastFiles else { return }
    let present: FileTree = world.node(HostID(node)).filesWithSwarmDirectory
    let writes = RealFileWrite.writes(in: LabPath("/", in: folder.fileSystem), from: last, to: present)
    // The user may be removing the folder just now. The next import finds that out.
    try await files.send(writes.filter { folder.contains($0.path) }, to: folder.fileSystem)
    lastFiles = present
  }
}
