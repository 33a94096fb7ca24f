import Engine
import Shell
import SimBase
import SimKernel
import SwarmNode

/// A node has one file system. Its engine stores it and mounts from it; its container on the laptop's Docker, where
/// `docker exec` and `docker cp` go, works on a copy that is exchanged after each change.
extension World {
  /// A node's files, also while it is down.
  public func files(of host: HostID) -> FileTree { self[host].engine.filesForShell }

  mutating func apply(_ changes: FileChanges, to host: HostID) {
    var files = self[host].engine.machineFiles
    files.apply(changes)
    setFiles(files, of: host)
    exchangeFiles(after: host)
  }

  /// Passes on what was written at a node, or through the laptop's Docker.
  mutating func exchangeFiles(after host: HostID) {
    if host == laptop { return takeWrittenFiles() }
    guard let shared = sites[host].sharedFiles, !shared.isCopy(of: self[host].engine.machineFiles),
      let container = fleet.container(of: host)
    else { return }
    shareFiles(of: host, with: container)
  }

  /// Gives a container the files of its node; nil where the node is gone.
  mutating func shareFiles(of host: HostID?, with container: ContainerID) {
    let (files, now) = (host.map { self[$0].engine.machineFiles }, now)
    if let host { sites[host].sharedFiles = files }
    sites[laptop].node.changeFiles { $0.setNodeFiles(files, of: container, at: now) }
    takeWrittenFiles()
  }

  private mutating func takeWrittenFiles() {
    for (container, files) in sites[laptop].node.changeFiles({ $0.drainWrittenNodeFiles() }) {
      guard let host = fleet.machines[container] else { continue }
      setFiles(files, of: host)
      sites[host].sharedFiles = files
    }
  }

  private mutating func setFiles(_ files: FileTree, of host: HostID) {
    sites[host].node.changeFiles { $0.machineFiles = files }
  }
}
