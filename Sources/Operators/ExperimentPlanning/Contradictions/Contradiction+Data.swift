import Applications
import Causes
import ImageCatalog
import ServiceReading
import SimBase
import SwarmModel

/// Finds volumes that do not hold what the stack expects of them.
extension ExperimentPlan {
  /// Reports a store that has a named volume, but keeps its data elsewhere.
  func dataOutsideVolume(of facts: CatalogedService) -> [Contradiction] {
    let service = facts.service
    let description = application[service.name]
    guard description.role.isStore, description.state == .data, description.storage == .task,
      let folder = description.paths.first, let volume = service.namedVolumes.first(where: { !$0.readOnly })
    else { return [] }
    return [
      contradiction(
        .emptyVolume, in: service, at: ["volumes"], isCertain: description.evidence[.paths]?.kind != .guessed,
        "\(service.name) loses its data with each task: it is in \(folder), and the volume is at \(volume.target).",
        remedy: "Back the data up first, as changing the service replaces its task. Then mount a volume at \(folder).")
    ]
  }

  /// Reports a read-only service whose `tmpfs:` a swarm ignores. Whether the program needs those folders is unknown.
  func ignoredTmpfs(of facts: CatalogedService) -> [Contradiction] {
    let service = facts.service
    guard service.container.readOnly, stackFileEntries(of: service.name).contains(where: { $0.field["tmpfs"] != nil })
    else { return [] }
    return [
      contradiction(
        .startError, in: service, at: ["tmpfs"], isCertain: false,
        "\(service.name) is read-only, and cannot write to the folders under `tmpfs`, as a swarm ignores that key.",
        remedy: "Write them under `volumes`, with `type: tmpfs`.")
    ]
  }

  /// Reports a local volume that a service shares with another one, which may run on another node.
  func unsharedVolumes(of facts: CatalogedService) -> [Contradiction] {
    let service = facts.service
    if service.spec.mode == .global { return [] }
    let others = services.filter { $0 < service.name }.compactMap { application.facts[$0]?.service }
    return service.namedVolumes.filter { $0.scope == .node }.compactMap { volume in
      let sharing = others.first { other in
        other.spec.mode != .global
          && other.namedVolumes.contains { $0.source == volume.source && !($0.readOnly && volume.readOnly) }
          && Set([service, other].flatMap(cluster.eligibleNodeNames)).count > 1
      }
      guard let other = sharing else { return nil }
      // The same constraints may match only one node of the real swarm, and an existing volume may be a network's.
      let constraints = [service, other].map { $0.spec.task.placement?.constraints ?? [] }
      let isCertain =
        constraints.contains([]) && volume.source.hasPrefix(service.stackName + "_")
        && application[other.name].isCritical
      return contradiction(
        .unsharedVolume, in: service, at: ["volumes"], isCertain: isCertain,
        "\(other.name) and \(service.name) share the local volume \(volume.source), but may run on different nodes.",
        remedy: "Pin both to the node that has the volume's files, or copy those to shared storage.")
    }
  }
}

extension StackService {
  fileprivate var namedVolumes: [Mount] { mounts.filter { $0.kind == .volume && !$0.source.isEmpty } }
}
