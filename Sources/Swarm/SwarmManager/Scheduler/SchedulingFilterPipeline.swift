import SimBase
import SwarmModel

/// Checks nodes against one task's scheduling filters, and counts how many nodes each filter rejected.
///
/// A node is counted only under the first filter that it fails. **A node that passes resets all counts**, so the "no
/// suitable node" message covers only the nodes checked since then.
///
/// **Differs from Docker**: no storage plugin exists here, so no node can ever reach a cluster volume.
///
/// Source: moby/swarmkit `manager/scheduler/pipeline.go`, `filter.go`.
struct SchedulingFilterPipeline: Sendable {
  private let nanoCPUs: Int64
  private let memoryBytes: Int64
  private let reserves: Bool
  private let maxReplicas: Int32
  private let mountsClusterVolume: Bool
  /// The requirements beyond CPU and memory; nil if the task has none.
  private let nodeRequirements: TaskPlacementRequirements?
  private var failures: SIMD8<Int32> = .zero

  /// Sets up the filters that a task needs.
  init(for task: SwarmTask) {
    let spec = task.spec
    let wanted = spec.resources?.reservations ?? Resources()
    nanoCPUs = wanted.nanoCPUs
    memoryBytes = wanted.memoryBytes
    reserves = wanted.nanoCPUs != 0 || wanted.memoryBytes != 0 || !wanted.generic.isEmpty
    maxReplicas = Int32(clamping: spec.placement?.maxReplicas ?? 0)
    mountsClusterVolume = spec.container?.mounts.contains { $0.kind == .cluster } ?? false
    nodeRequirements = TaskPlacementRequirements(of: task, spec: spec)
  }

  /// Returns whether a node passes all scheduling filters. A failure is counted for the "no suitable node" message.
  /// `serviceTaskCount` is the number of the service's active tasks on the node.
  mutating func passesFiltersCountingRejections(
    nodeSet nodes: SchedulerNodeSet, nodeIndex position: Int, serviceTaskCount: Int32
  )
    -> Bool
  {
    if let failed = firstFailedFilter(nodeSet: nodes, nodeIndex: position, serviceTaskCount: serviceTaskCount) {
      failures[failed.rawValue] &+= 1
      return false
    }
    failures = .zero
    return true
  }

  /// The first filter that a node fails; nil if it passes all.
  func firstFailedFilter(nodeSet nodes: SchedulerNodeSet, nodeIndex position: Int, serviceTaskCount: Int32)
    -> SchedulingFilter?
  {
    let load = nodes.loads[position]
    if !load.isReady { return .ready }
    if reserves && (nanoCPUs > load.nanoCPUs || memoryBytes > load.memoryBytes) { return .resource }
    if let needs = nodeRequirements, let failed = needs.firstFailedFilter(on: nodes.infos[position]) { return failed }
    if maxReplicas > 0 && serviceTaskCount >= maxReplicas { return .maxReplicas }
    if mountsClusterVolume { return .volumes }
    return nil
  }

  /// The reasons why nodes were rejected, most frequent first; empty if none was rejected.
  var explanation: String {
    SchedulingFilter.allCases.filter { failures[$0.rawValue] > 0 }
      .sorted { a, b in
        let ofA = failures[a.rawValue]
        let ofB = failures[b.rawValue]
        return ofA != ofB ? ofA > ofB : a.rawValue < b.rawValue
      }
      .map { $0.explanation(failedNodeCount: Int(failures[$0.rawValue])) }
      .joined(separator: "; ")
  }
}

/// A task's requirements beyond CPU and memory: generic resources, plugins, constraints, platforms and host ports.
private struct TaskPlacementRequirements: Sendable {
  private var generic: [GenericResource]
  private var volumeDrivers: [String] = []
  private var networkDrivers: [String] = []
  private var logDriver: String?
  private var constraints: [PlacementConstraint]
  private var platforms: [Platform]
  private var hostPorts: [HostPort]

  /// Collects a task's requirements; nil if it has none.
  init?(of task: SwarmTask, spec: TaskSpec) {
    generic = spec.resources?.reservations?.generic ?? []
    constraints = PlacementConstraint.parseIgnoringErrors(spec.placement)
    platforms = spec.placement?.platforms ?? []
    hostPorts = task.endpoint.map(HostPort.fixedHostPorts) ?? []
    for mount in spec.container?.mounts ?? [] where mount.kind == .volume {
      if let name = mount.volumeOptions?.driver?.name, !name.isEmpty && name != "local" { volumeDrivers.append(name) }
    }
    for attachment in task.networks {
      if let name = attachment.network.value.driverState?.name, !name.isEmpty, !networkDrivers.contains(name) {
        networkDrivers.append(name)
      }
    }
    if let name = spec.logDriver?.name, !name.isEmpty && name != "none" { logDriver = name }
    let asksNothing =
      generic.isEmpty && constraints.isEmpty && platforms.isEmpty && hostPorts.isEmpty && volumeDrivers.isEmpty
      && networkDrivers.isEmpty && logDriver == nil
    if asksNothing { return nil }
  }

  /// Returns the first scheduling filter that a node fails; nil if it meets all requirements.
  func firstFailedFilter(on node: SchedulerNodeState) -> SchedulingFilter? {
    if !generic.allSatisfy(node.generic.hasEnoughResources) { return .resource }
    if !areRequiredPluginsInstalled(on: node.node.value.description) { return .plugin }
    if !constraints.isEmpty && !constraints.areAllSatisfied(by: node.node.value) { return .constraint }
    if !platforms.isEmpty && !supportsPlatform(of: node.node.value.description) { return .platform }
    if !hostPorts.isEmpty && node.hostPorts.contains(where: hostPorts.contains) { return .hostPort }
    return nil
  }

  /// Returns whether a node has the plugins that the task requires. A node that has not reported a description is
  /// assumed to have them. A node that lists no log plugins is assumed to have the task's log plugin.
  private func areRequiredPluginsInstalled(on node: NodeDescription?) -> Bool {
    guard let plugins = node?.plugins else { return true }
    for name in volumeDrivers where !hasPlugin(in: plugins, type: "Volume", name: name) { return false }
    for name in networkDrivers where !hasPlugin(in: plugins, type: "Network", name: name) { return false }
    if let logDriver, !hasPlugin(in: plugins, type: "Log", name: logDriver),
      plugins.contains(where: { $0.type == "Log" })
    {
      return false
    }
    return true
  }

  private func hasPlugin(in plugins: [EnginePlugin], type: String, name: String) -> Bool {
    plugins.contains { $0.type == type && ($0.name == name || $0.name == name + ":latest") }
  }

  private func supportsPlatform(of node: NodeDescription?) -> Bool {
    guard let node else { return false }
    let architecture = canonicalArchitecture(node.architecture)
    return platforms.contains { platform in
      (platform.architecture.isEmpty || canonicalArchitecture(platform.architecture) == architecture)
        && (platform.os.isEmpty || platform.os == node.os)
    }
  }

  private func canonicalArchitecture(_ architecture: String) -> String {
    switch architecture {
    case "x86_64": "amd64"
    case "aarch64": "arm64"
    default: architecture
    }
  }
}
