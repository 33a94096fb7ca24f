import Shell
import SimBase
import Workloads

/// The number of containers in each state, as in `docker info`.
public struct ContainerCountsByState: Sendable, Hashable {
  public var all = 0
  public var running = 0
  public var paused = 0
  public var stopped = 0
}

/// A container's resource usage, as in `docker stats`. Traffic is counted; the other figures are synthetic.
public struct ContainerStats: Sendable, Hashable {
  /// Processor time since the start, in nanoseconds.
  public var cpuNanoseconds: UInt64
  /// Processor time of the whole machine since its boot, in nanoseconds.
  public var systemNanoseconds: UInt64
  /// Memory in use, in bytes.
  public var memory: UInt64
  /// The container's memory limit, or else the machine's memory, in bytes.
  public var memoryLimit: UInt64
  /// The number of processes in the container.
  public var processes: Int
  /// The greatest number of processes that the container may have; `UInt64.max` if it has no limit.
  public var processLimit: UInt64
  /// The traffic counters of each interface, in the order in which the networks were joined.
  public var interfaces: [InterfaceTraffic]

  /// Traffic on an interface.
  public struct InterfaceTraffic: Sendable, Hashable {
    /// The interface name, such as `eth0`.
    public var name: String
    public var receivedBytes: UInt64
    public var receivedPackets: UInt64
    public var sentBytes: UInt64
    public var sentPackets: UInt64
  }
}

/// An engine's disk usage, as in `docker system df`.
public struct DiskUsage: Sendable {
  /// The total size of all distinct layers, in bytes.
  public var layers: UInt64 = 0
  /// Each image, with the number of bytes that it shares with other images and the number of containers that use it.
  public var images: [(image: Image, shared: UInt64, containers: Int)] = []
  /// The disk usage of each container, newest first: the size of its writable layer (`own`) and of its image, in bytes.
  public var containers: [(container: Container, own: UInt64, image: UInt64)] = []
  /// Each volume with its bytes and how many containers use it.
  public var volumes: [(volume: Volume, size: UInt64, users: Int)] = []
}

/// One line of an image's history, newest first.
public struct DockerHistoryRow: Sendable, Hashable {
  public var created: Instant
  /// The Dockerfile instruction or command that created the layer.
  public var createdBy: String
  public var comment: String
  /// The layer's size in bytes.
  public var size: UInt64
  /// The image that the step produced, if it is present on this engine.
  public var image: ImageID?
}

extension Engine {
  /// The number of containers in each state.
  public var counts: ContainerCountsByState {
    var counts = ContainerCountsByState()
    for (_, container) in disk.containers {
      counts.all += 1
      switch container.state.status {
      case .running, .restarting: counts.running += 1
      case .paused: counts.paused += 1
      case .created, .removing, .exited, .dead: counts.stopped += 1
      }
    }
    return counts
  }

  /// Returns a container's current resource usage; zeros if it is not running.
  public func stats(of key: ContainerReference, at now: Instant) throws(EngineError) -> ContainerStats {
    let number = try findContainerNumber(key)
    let container = disk.containers[existing: number]
    let ran = now - (container.state.startedAt ?? now)
    let isUp = container.state.status == .running || container.state.status == .paused
    let limit = container.host.value.memory > 0 ? UInt64(container.host.value.memory) : config.memory
    let processLimit = container.host.value.pidsLimit ?? 0
    var stats = ContainerStats(
      cpuNanoseconds: 0, systemNanoseconds: UInt64(now.nanoseconds) * UInt64(config.cpus), memory: 0,
      memoryLimit: limit, processes: 0, processLimit: processLimit > 0 ? UInt64(processLimit) : .max, interfaces: [])
    if !isUp { return stats }
    let weight = FNV.hash(container.config.value.image)
    let seconds = UInt64(max(0, ran.seconds))
    stats.cpuNanoseconds = 27_000_000 + seconds * (60_000 + weight % 400_000)
    stats.processes = max(1, (try? processes(of: key).count) ?? 1)
    // A sleeping shell takes a third of a megabyte, a server a few.
    let isServer = memory.running[number]?.isServing ?? false
    let base = isServer ? 3_000_000 + weight % 9_000_000 : 340_000
    // Memory held by shell processes is counted in whole mebibytes.
    let held = UInt64(memory.running[number]?.simulated?.process?.lastMeasuredMemory ?? 0) & ~0xF_FFFF
    stats.memory = min(limit, base + held + seconds % 60 * 4_096)
    for index in container.endpoints.indices where container.endpoints[index].address != nil {
      stats.interfaces.append(
        ContainerStats.InterfaceTraffic(
          name: "eth\(index)", receivedBytes: 1_182 + seconds * 3, receivedPackets: 13 + seconds / 20,
          sentBytes: 126 + seconds, sentPackets: 3 + seconds / 60))
    }
    addCarriedTraffic(of: number, to: &stats.interfaces)
    return stats
  }

  /// The disk space used by images, containers and volumes.
  public var diskUsage: DiskUsage {
    var usage = DiskUsage()
    var users: SortedMap<String, Int> = [:]
    // Source: moby/moby `daemon/disk_usage.go` (`imageDiskUsage`), which asks for the top images only.
    let images = images.filter { !isIntermediate($0) }
    for image in images {
      for layer in image.layers {
        if users[layer.digest] == nil { usage.layers += layer.size }
        users[layer.digest, default: 0] += 1
      }
    }
    for image in images {
      let shared = image.layers.filter { users[$0.digest, default: 0] > 1 }.reduce(UInt64(0)) { $0 + $1.size }
      usage.images.append((image, shared, containerCount(usingImage: image.id)))
    }
    for container in containers.reversed() {
      usage.containers.append((container, writableLayerSize(of: container), disk.images[container.image]?.size ?? 0))
    }
    for volume in volumes {
      usage.volumes.append((volume, volume.files.totalSize, self.containerIDs(usingVolume: volume.name).count))
    }
    return usage
  }

  /// Returns the total size in bytes of the container's files that differ from its image.
  public func writableLayerSize(of container: Container) -> UInt64 {
    if container.isReal { return memory.real.layerSizes[container.id] ?? 0 }
    guard let own = container.files, let image = disk.images[container.image] else { return 0 }
    let fresh = initialFileSystem(of: image)
    var size: UInt64 = 0
    for path in own.paths where container.isInWritableLayer(path) {
      guard let entry = own.entryWithoutFollowingLink(path), case .file(let bytes) = entry.content else { continue }
      if fresh.entryWithoutFollowingLink(path)?.content != entry.content { size += UInt64(bytes.count) }
    }
    return size
  }

  /// Returns an image's history, newest first, as in `docker history`.
  public func imageHistory(of nameOrID: String) throws(EngineError) -> [DockerHistoryRow] {
    let image = try findImage(nameOrID)
    var entries: [DockerHistoryRow] = []
    var layers = image.layers[...]
    for step in image.history {
      let size = step.isEmpty ? 0 : layers.popFirst()?.size ?? 0
      entries.append(
        DockerHistoryRow(created: step.created, createdBy: step.createdBy, comment: step.comment, size: size))
    }
    entries.reverse()
    // Parent images that were built locally appear in the history with their IDs.
    for ancestor in sequence(first: image, next: { $0.parent.flatMap { disk.images[$0] } }) {
      let row = entries.count - ancestor.history.count
      if entries.indices.contains(row) { entries[row].image = ancestor.id }
    }
    return entries
  }

  /// Updates a container's host config, such as its limits or restart policy.
  public mutating func updateHostConfig(
    _ key: ContainerReference, at now: Instant, into out: inout Outbox<EngineClientNotification>,
    _ change: (inout HostConfig) -> Void
  ) throws(EngineError) {
    let number = try findContainerNumber(key)
    var host = disk.containers[existing: number].host.value
    change(&host)
    do { try host.validate(hostCPUCount: config.cpus) } catch { throw .invalidConfig(error) }
    disk.containers[existing: number].host = Shared(host)
    if host.restartPolicy.name == .no { memory.restarts[number] = nil }
    recordEvent(
      EngineEvent("update", container: disk.containers[existing: number], attributes: [], at: now), into: &out)
  }
}

extension FileTree {
  fileprivate var totalSize: UInt64 {
    paths.reduce(0) { sum, path in
      guard let entry = entryWithoutFollowingLink(path), case .file(let bytes) = entry.content else { return sum }
      return sum + UInt64(bytes.count)
    }
  }
}
