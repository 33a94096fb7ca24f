import Applications
import EngineTypes
import ImageCatalog
import ServiceReading
import SimBase
import SwarmModel
import SwarmStore

/// Data of a service on one node, which none of its tasks uses after a command.
package struct DataLeftBehind: Sendable, Hashable {
  package let service: String
  package let node: String
  /// The local volume or bind mount, such as `volume shop_data`; nil for data that only its task can reach.
  package let location: String?

  /// The folders of a node that hold no data of an application.
  private static let systemFolders: [String] = [
    "/dev", "/etc", "/proc", "/run", "/sys", "/var/lib/docker", "/var/log", "/var/run",
  ]

  package static func find(
    in comparison: ServiceTaskComparison, changes: [TaskChange], application: ApplicationDescription
  )
    -> [DataLeftBehind]
  {
    guard let service = changes.first?.service else { return [] }
    let description = application[service]
    let mounts = application.facts[service]?.service.mounts ?? []
    let shared = Set(mounts.filter { $0.scope == .shared }.map(\.source))
    func localData(in store: Store) -> [DataLeftBehind] {
      if !store.services.contains(comparison.id) { return [] }
      let placed = store.tasks(of: comparison.id).map(\.value).filter {
        $0.isWanted && !$0.isUnplaced && $0.status.state <= .running
      }
      return placed.flatMap { task -> [DataLeftBehind] in
        let node = task.nodeID.flatMap { store.nodes[$0]?.value.description?.hostname } ?? ""
        return localMounts(of: task, except: shared).map { DataLeftBehind(service: service, node: node, location: $0) }
      }
    }
    let used = Set(localData(in: comparison.after))
    var found = localData(in: comparison.before).filter { !used.contains($0) }
    if description.state == .data, description.storage == .task {
      found += changes.compactMap(\.oldNode).map { DataLeftBehind(service: service, node: $0, location: nil) }
    }
    return found
  }

  private static func localMounts(of task: SwarmTask, except sharedSources: Set<String>) -> [String] {
    (task.serviceSpec.value.task.container?.mounts ?? []).compactMap { mount in
      if mount.readOnly || mount.source.isEmpty || sharedSources.contains(mount.source) { return nil }
      if mount.kind == .volume { return "volume \(mount.source)" }
      let isData = mount.kind == .bind && !systemFolders.contains(where: mount.source.isWithin) && mount.source != "/"
      return isData ? "bind source \(mount.source)" : nil
    }
  }

  package var text: String {
    location.map { "\(service): \($0) stays on \(node)" }
      ?? "\(service): its data on \(node) is on no named volume, and goes with the task"
  }
}
