import Engine
import Shell
import SimBase
import SimKernel
import World

/// Prepares the files that containers bind on nodes with a real machine.
extension RealContainerRuntime {
  /// A node has nothing worth the name in these folders until it has a machine.
  private static let systemFolders: [String] = [
    "/bin", "/etc", "/lib", "/run", "/sbin", "/usr", "/var/log", "/var/run", Engine.dataRoot,
  ]

  /// Starts a node's machine if it has one, or if these paths need one.
  func startMachine(ofNode node: Int, toBind paths: [String]) async throws {
    guard let machine = machines[node], !paths.isEmpty else { return }
    let isNeeded: Bool = paths.contains { path in
      Self.systemFolders.contains { FileTree.pathsOverlap($0, cleanPath(path)) }
    }
    let exists: Bool = try await lab.run { $0.currentWorld.hasRealMachine(HostID(node)) }
    if isNeeded || exists { _ = try await machine.start() }
  }

  /// Lets the simulation have snapshots of what a simulated container mounts from real machines.
  func takeOverFilesOfMachines(mountedBy container: ContainerID, onNode node: Int) async {
    do {
      for (path, isCreated) in try await lab.run({
        $0.currentWorld.pathsOnRealMachines(mountedBy: container, on: HostID(node))
      }) {
        if path.fileSystem.node == node { try await startMachine(ofNode: node, toBind: [path.path]) }
        try await files.queue.perform { [self] in
          let world: World = try await files.synchronize()
          if isCreated { try await files.createFolder(at: path) }
          try await files.recordTakeover(of: [path], uploadedFrom: world)
        }
      }
    } catch { log("a simulated container may not see the files of its node's machine: \(error)") }
  }
}
