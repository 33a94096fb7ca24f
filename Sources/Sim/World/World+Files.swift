import Engine
import EngineTypes
import Shell
import SimBase
import SimKernel
import SwarmNode

/// A node has one file system. Its engine stores it and mounts from it; its container on the laptop's Docker, where
/// `docker exec` and `docker cp` go, works on a copy that is exchanged after each change.
///
/// What `/var/lib/docker` shows of the swarm and of volumes is costly to make, so it is added only while somebody may look.
extension World {
  /// A node's files, also while it is down. It is the same copy for as long as they do not change.
  public mutating func files(of host: HostID) -> FileTree {
    let disk = self[host].kept
    if let known = shownFiles[host], disk.showsSameFiles(as: known.disk) { return known.files }
    let files = self[host].filesForShell
    shownFiles[host] = (files, disk)
    return files
  }

  mutating func apply(_ changes: FileChanges, to host: HostID) {
    changeFiles(of: host) { $0.apply(changes) }
  }

  mutating func changeFiles(of host: HostID, _ change: (inout FileTree) -> Void) {
    let shown = files(of: host)
    var written = shown
    change(&written)
    sites[host].node.store(written, shown: shown)
    exchangeFiles(after: host)
  }

  /// Passes on what was written at a node, or through the laptop's Docker.
  mutating func exchangeFiles(after host: HostID) {
    if host == laptop { return takeWrittenFiles() }
    guard let stored = sites[host].sharedFiles?.stored, !stored.isCopy(of: self[host].engine.machineFiles),
      let container = fleet.container(of: host)
    else { return }
    shareFiles(of: host, with: container)
  }

  /// Gives a container the files of its node; nil where the node is gone.
  mutating func shareFiles(of host: HostID?, with container: ContainerID, as shown: FileTree? = nil) {
    let (stored, now) = (host.map { self[$0].engine.machineFiles }, now)
    if let host, let stored { sites[host].sharedFiles = (shown ?? stored, stored) }
    sites[laptop].node.changeFiles { $0.setNodeFiles(shown ?? stored, of: container, at: now) }
    takeWrittenFiles()
  }

  mutating func showDataRoot(in container: ContainerID) {
    guard let host = fleet.machines[container] else { return }
    let shown = files(of: host)
    if sites[host].sharedFiles?.shown.isCopy(of: shown) != true { shareFiles(of: host, with: container, as: shown) }
  }

  /// Does that for the container of a `docker cp`.
  mutating func showDataRoot(copiedBy request: EngineRequest) {
    let parts = request.target.prefix { $0 != "?" }.split(separator: "/").suffix(2)
    guard parts.last == "archive", let name = parts.first,
      let container = try? self[laptop].engine.container(.typed(String(name)))
    else { return }
    showDataRoot(in: container.id)
  }

  private mutating func takeWrittenFiles() {
    for (container, files) in sites[laptop].node.changeFiles({ $0.drainWrittenNodeFiles() }) {
      guard let host = fleet.machines[container], let shown = sites[host].sharedFiles?.shown else { continue }
      sites[host].node.store(files, shown: shown)
      sites[host].sharedFiles = (files, self[host].engine.machineFiles)
    }
  }
}
