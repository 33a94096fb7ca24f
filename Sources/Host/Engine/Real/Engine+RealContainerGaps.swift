import EngineTypes
import Shell
import SimBase

/// Lists, for `status`, the models in a lab with real containers, and the settings that real containers do not get.
extension Engine {
  var realContainerGaps: [Gap] {
    disk.containers.flatMap { number, container -> [Gap] in
      guard container.state.isRunning, !isNodeContainer(number) else { return [] }
      let texts: [String] = realContainerGaps(of: container, number: number) + snapshotGaps(of: container)
      return texts.map { Gap(.ignoredSetting, $0, of: container.subject) }
    }
  }

  private func snapshotGaps(of container: Container) -> [String] {
    if container.isReal { return [] }
    return container.mounts.compactMap { mount in
      // The node's index is no part of the shell's path.
      guard !mount.isBindOfEngineFiles, let source = location(of: mount, onNode: 0)?.pathInShell,
        realLab.realPaths.contains(where: { FileTree.pathsOverlap($0, source) })
      else { return nil }
      return "as a model, it has a snapshot of \(mount.target), and may miss what real programs write there"
    }
  }

  private func realContainerGaps(of container: Container, number: ContainerNumber) -> [String] {
    if let reason = reasonForModel(ofRealContainer: container.id) { return [reason] }
    if runsOnRealDocker(number) {
      return ignoredSettings(of: container) + container.mounts.compactMap(gap(ofRealMount:))
    }
    guard config.real == .all else { return [] }
    let isByLabel = container.config.value.labels[RealContainerSelector.label] == "false"
    return [isByLabel ? "runs as a model, as its label asks" : "runs as a model, since its image is simulated"]
  }

  private func ignoredSettings(of container: Container) -> [String] {
    let host = container.host.value
    let limits = host.blockIO
    let rates = [limits.readBytes, limits.writtenBytes, limits.reads, limits.writes]
    let settings: [(name: String, isSet: Bool)] = [
      ("DNS servers", host.dns?.isEmpty == false), ("block I/O limits", rates.contains { $0?.isEmpty == false }),
      ("OOM settings", host.oomScoreAdjustment != 0 || host.isOOMKillDisabled),
    ]
    let texts = settings.filter(\.isSet).map { "its \($0.name) do not reach its real program" }
    let withheld = host.capabilitiesWithheldFromRealContainer.map {
      "runs without the capability \($0), which would act on your machine"
    }
    return texts + withheld + [host.logDriverGap].compactMap(\.self)
  }

  private func gap(ofRealMount mount: Mount) -> String? {
    if mount.isBindOfEngineData, mount.isBindOfContainerLogs || !config.usesRealMachine {
      return "a real container sees an empty folder in place of \(mount.source)"
    }
    if config.usesRealMachine ? mount.isBindOfKernelFiles : mount.isBindOfSketchedPath(in: disk.machineFiles) {
      return "its node has nothing in \(mount.source), so unless you share that, it sees its image's \(mount.target)"
    }
    guard mount.kind == .volume, case .share = storage(ofVolume: mount.source) else { return nil }
    return "its volume \(mount.source) goes on working while the file server is away, where real programs would hang"
  }
}
