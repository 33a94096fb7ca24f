import Causes
import ImageCatalog
import ServiceReading
import SimBase
import SwarmModel

/// Rules for data that a running service no longer finds, or will lose with its task.
extension Diagnosis {
  mutating func examineData(of service: ObservedService) {
    guard !service.isJob, !service.runningTasks.isEmpty else { return }
    let volumes = service.container.mounts.filter { $0.kind == .volume && !$0.source.isEmpty }
    for mount in volumes where mount.volumeOptions?.driver?.isLocalDisk ?? true {
      let rules = [unsharedVolumeFinding, movedVolumeFinding, splitVolumeFinding, renamedVolumeFinding]
      if let finding = rules.lazy.compactMap({ $0(mount, service) }).first { add(finding) }
    }
    if let finding = unmountedDataFinding(of: service) { add(finding) }
    if let finding = secondWriterFinding(of: service) { add(finding) }
  }

  /// Finds a single writer of which two slots run on one node, and so have the same files open.
  private func secondWriterFinding(of service: ObservedService) -> Finding? {
    guard service.desiredCount > 1, let use = DataUse(of: service.spec), use.isSingleWriter else { return nil }
    let current = service.runningTasks.filter(\.isCurrent)
    let places = current.map { task in
      DataPlace.all(
        of: use, in: service.container, for: DataPlace.Task(id: task.id, slot: task.name, node: task.node ?? ""))
    }
    let sharing = current.indices.first { one in
      current.indices.contains { other in
        guard other != one, current[other].node == current[one].node else { return false }
        return places[one].contains { places[other].contains(where: $0.isSame) }
      }
    }
    guard let node = sharing.flatMap({ current[$0].node }) else { return nil }
    return Finding(
      .severalWriters, of: .service(service.name, on: [node]), .risk,
      "\(service.name) runs more than once on \(node), on the same files. Its program must have them to itself.",
      quotes: [.docker("service", "ps", "--format", "{{.Node}} {{.CurrentState}}", service.name)],
      remedies: [service.remedy(.replicas(1), "Run one task.")])
  }

  /// Finds a volume that was created with options on one node. The others make a plain one of the same name.
  private func unsharedVolumeFinding(_ mount: Mount, of service: ObservedService) -> Finding? {
    guard let remote = service.volumes.first(where: { $0.name == mount.source && $0.isRemote }) else { return nil }
    let others = service.runningNodes.filter { node in
      !service.volumes.contains { $0.name == mount.source && $0.node == node && $0.isRemote }
    }
    guard let other = others.first else { return nil }
    let isSeen = service.volumes.contains { $0.name == mount.source && $0.node == other }
    let format = "{{.Driver}} {{.Options.type}}"
    return Finding(
      .emptyVolume, of: .service(service.name, on: others), isSeen ? .degraded : .doubt,
      "The volume \(mount.source) of \(service.name) is a remote one on \(remote.node), but the service does not say so. On "
        + "\(others.listed), Docker \(isSeen ? "has" : "may have") made an empty local volume of that name.",
      quotes: [remote.node, other].map { .docker("volume", "inspect", "--format", format, mount.source, on: $0) },
      remedies: [
        .advice(
          "Put the driver and its options into the service's mount, under a new volume name. Save what the local volumes hold."
        )
      ])
  }

  /// Finds a store whose task has moved away from its local volume.
  private func movedVolumeFinding(_ mount: Mount, of service: ObservedService) -> Finding? {
    guard service.desiredCount == 1, !service.spec.mode.isGlobal, let node = service.runningNodes.first,
      service.dataFolders.contains(where: { $0.isInside(mount.target) }),
      !service.volumes.contains(where: { $0.name == mount.source && $0.isRemote }),
      let earlier = service.tasks.last(where: { $0.hasRun && $0.node != node }), let oldNode = earlier.node,
      service.tasks.last(where: \.hasRun)?.node == oldNode
    else { return nil }
    let since = service.runningTasks[0].changedAt
    let hostname = evidence.node(named: oldNode)?.hostname ?? oldNode
    // No command is given, because either volume may by now hold data that the other lacks.
    let advice =
      "Decide which volume is right, and save the other. Then keep the service there with a constraint such as "
      + "node.hostname==\(hostname), or give it shared storage."
    var finding = Finding(
      .emptyVolume, of: .service(service.name, on: [node]), evidence.now - since < .hours(24) ? .risk : .note,
      "\(service.name) has moved from \(oldNode) to \(node). Its volume \(mount.source) is local to each node, so the data that it "
        + "wrote on \(oldNode) has stayed there.",
      quotes: [.docker("service", "ps", "--format", "{{.Node}} {{.CurrentState}}", service.name)],
      remedies: [.advice(advice)])
    finding.isOver = true
    return finding
  }

  /// Finds a single writer that runs on several nodes, each of which has its own volume.
  private func splitVolumeFinding(_ mount: Mount, of service: ObservedService) -> Finding? {
    guard service.desiredCount > 1, service.runningNodes.count > 1,
      DataUse(of: service.spec)?.isSingleWriter == true,
      service.dataFolders.contains(where: { $0.isInside(mount.target) }),
      !service.volumes.contains(where: { $0.name == mount.source && $0.isRemote })
    else { return nil }
    return Finding(
      .unsharedVolume, of: .service(service.name), .note,
      "\(service.name) runs on \(service.runningNodes.listed), and its volume \(mount.source) is local to each. Unless its "
        + "tasks copy their data to each other, callers get different answers.",
      quotes: [.docker("service", "ps", "--format", "{{.Node}} {{.CurrentState}}", service.name)])
  }

  /// Finds a store to which its last update has given another volume.
  private func renamedVolumeFinding(_ mount: Mount, of service: ObservedService) -> Finding? {
    guard let earlier = service.previousMountSources[mount.target], !earlier.isEmpty, earlier != mount.source,
      service.dataFolders.contains(where: { $0.isInside(mount.target) })
    else { return nil }
    return Finding(
      .emptyVolume, of: .service(service.name), .note,
      "The last update has moved \(service.name) from \(earlier) to the volume \(mount.source). Unless its data was copied, that has stayed behind.",
      quotes: [
        .docker(
          "service", "inspect", "--format", "{{json .PreviousSpec.TaskTemplate.ContainerSpec.Mounts}}", service.name)
      ])
  }

  /// Finds a store that has a volume, but not where its data is. The image's own `VOLUME` then gives each task a new one.
  private func unmountedDataFinding(of service: ObservedService) -> Finding? {
    let mounts = service.container.mounts.filter { [.volume, .bind].contains($0.kind) && !$0.readOnly }
    guard let folder = service.dataFolders.first, service.profile?.config.volumes.contains(folder) == true,
      !mounts.contains(where: { $0.target.isInside(folder) }),
      let mount = mounts.first(where: { folder.isInside($0.target) }),
      // A variable or an argument may move the data.
      !(service.container.env + service.container.args).contains(where: { $0.includes(cleanPath(mount.target)) })
    else { return nil }
    let format = "{{range .Mounts}}{{.Name}}:{{.Destination}} {{end}}"
    let task = service.runningTasks[0]
    return Finding(
      .emptyVolume, of: .service(service.name), .risk,
      "\(service.name) mounts \(mount.target), but its data is in \(folder), where the image puts a new anonymous volume for "
        + "each task. So every new task starts empty.",
      quotes: [.docker("inspect", "--format", format, task.shortContainerID, on: task.node)],
      remedies: [
        .advice("Save the data from the running task first. Then mount the volume at \(folder), and restore it.")
      ])
  }
}

extension ObservedService {
  /// The folders in which the catalogue knows the image to keep data that must last.
  fileprivate var dataFolders: [String] {
    guard let application = profile?.application, profile?.match != .similar else { return [] }
    let settings: [String] = container.settings + [(container.command + container.args).joined(separator: " ")]
    let isDurable: Bool = application.durableSettings.contains { pattern in
      settings.contains { $0.matches(wildcard: pattern) }
    }
    return application.state == .data || isDurable ? DataReader(container, known: application).folders : []
  }
}

extension ObservedTask {
  var hasRun: Bool {
    // A manager rejects a running task whose node no longer meets its constraints.
    containerID != nil && state >= .running && (failure?.kind.isAfterStart != false || state == .rejected)
      && !endedWhileStarting
  }
}

extension DriverSpec {
  fileprivate var isLocalDisk: Bool { ["", "local"].contains(name) && options?.isEmpty != false }
}

extension String {
  /// Returns whether this path is a folder, or is below it.
  fileprivate func isInside(_ folder: String) -> Bool { cleanPath(self).isWithin(folder: cleanPath(folder)) }
}
