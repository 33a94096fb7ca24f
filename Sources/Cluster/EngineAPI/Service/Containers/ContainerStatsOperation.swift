import Engine
import EngineTypes
import SimBase
import SwarmNode

/// Handles `docker stats`. A streaming request gets a resource usage sample every second. A non-streaming request gets
/// one sample, plus a baseline sample taken a second earlier.
///
/// A request with `one-shot` is answered immediately. A container that is not running reports no usage.
///
/// Source: moby/moby `daemon/stats.go`, `daemon/stats/collector.go`.
struct ContainerStatsOperation: PendingAPIOperation {
  private let name: String
  private let isStream: Bool
  private let isOneShot: Bool
  private let version: APIVersion
  private var container: ContainerID?
  private var previous: (at: Instant, stats: ContainerStats)?
  private(set) var nextDeadline: Instant?

  init(_ name: String, isStream: Bool, isOneShot: Bool, version: APIVersion) {
    self.version = version
    self.name = name
    self.isStream = isStream
    self.isOneShot = isOneShot
  }

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    do throws(APIError) {
      if isStream && isOneShot {
        throw APIError(.invalidParameter, "cannot have stream=true and one-shot=true")
      }
      let known = try rethrowingAsAPIError { () throws(EngineError) in try node.engine.container(.typed(name)) }
      let isRunning = known.state.isRunning && known.state.status != .restarting
      if !isStream && (isOneShot || !isRunning) {
        let sample = isRunning ? try? node.engine.stats(of: .id(known.id), at: context.now) : nil
        let view = ContainerStatsSample(
          name: isRunning ? nil : known, at: context.now, now: sample, before: nil, cpus: node.engine.config.cpus)
        context.respond(.jsonResponse { $0.writeStats(view, for: version) })
        return
      }
      container = known.id
      context.beginStream(headers: [HTTPHeader("Content-Type", "application/json")])
      takeStatsSample(&context, on: node)
    } catch {
      context.respond(.errorResponse(error))
    }
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    guard let container else { return }
    switch operationEvent {
    case .due: takeStatsSample(&context, on: node)
    case .notice(.removed(container)): context.finishStream()
    default: break
    }
  }

  /// Takes one sample. For a non-streaming request, the first sample serves only as the baseline.
  private mutating func takeStatsSample(_ context: inout APIResponseWriter, on node: SwarmNode) {
    guard let container, let known = node.engine.container(container) else { return context.finishStream() }
    let isRunning = known.state.isRunning && known.state.status != .restarting
    let sample = isRunning ? try? node.engine.stats(of: .id(container), at: context.now) : nil
    if isStream || previous != nil {
      var writer = JSONWriter()
      writer.writeStats(
        ContainerStatsSample(
          name: known, at: context.now, now: sample, before: previous, cpus: node.engine.config.cpus), for: version)
      context.sendBody(writer.line)
      if !isStream { return context.finishStream() }
    }
    previous = sample.map { (context.now, $0) }
    nextDeadline = context.now + .seconds(1)
    if previous == nil && !isStream { context.finishStream() }
  }
}

/// The data of one `docker stats` sample.
struct ContainerStatsSample {
  /// The container whose name and ID appear in the response. Nil for a one-shot response, which omits both.
  let name: Container?
  /// The time of the sample.
  let at: Instant
  /// The current usage; nil if the container is not running.
  let now: ContainerStats?
  /// The previous sample.
  let before: (at: Instant, stats: ContainerStats)?
  /// The number of the machine's processors.
  let cpus: Int
}

extension JSONWriter {
  /// Writes a stats sample, with the counters of cgroup v2.
  ///
  /// Source: moby/moby `api/types/container/stats.go`, `daemon/stats_unix.go` (`statsV2`).
  mutating func writeStats(_ view: ContainerStatsSample, for version: APIVersion) {
    object { writer in
      if let container = view.name {
        writer.field("name", "/" + container.name)
        writer.field("id", container.id.description)
      }
      if version.isAtLeast(minor: 52) { writer.field("os_type", "linux") }
      writer.writeDateOrZeroTime("read", view.now == nil ? nil : view.at)
      writer.writeDateOrZeroTime("preread", view.before?.at)
      writer.object("pids_stats") { writer in
        writer.writeUnlessZero("current", Int64(view.now?.processes ?? 0))
        writer.writeUnlessZero("limit", view.now?.processLimit ?? 0)
      }
      // Only the first list exists on cgroup v2, and it is null until the container has used a block device.
      writer.object("blkio_stats") { writer in
        for key in ContainerStatsJSONKeys.blockDevices { writer.writeNullField(key) }
      }
      writer.field("num_procs", 0)
      writer.object("storage_stats") { _ in }
      writer.object("cpu_stats") { $0.writeCPUStats(view.now, cpus: view.cpus) }
      writer.object("precpu_stats") { $0.writeCPUStats(view.before?.stats, cpus: view.cpus) }
      writer.object("memory_stats") { if let stats = view.now { $0.writeMemoryStats(stats) } }
      guard let interfaces = view.now?.interfaces, !interfaces.isEmpty else { return }
      writer.object("networks") { writer in
        for interface in interfaces {
          writer.field(named: interface.name) { $0.object { $0.writeNetworkStats(interface) } }
        }
      }
    }
  }

  private mutating func writeCPUStats(_ stats: ContainerStats?, cpus: Int) {
    // The kernel counts in microseconds.
    let microseconds = (stats?.cpuNanoseconds ?? 0) / 1_000
    let inKernel = microseconds / 3
    object("cpu_usage") { writer in
      writer.field("total_usage", microseconds * 1_000)
      writer.field("usage_in_kernelmode", inKernel * 1_000)
      writer.field("usage_in_usermode", (microseconds - inKernel) * 1_000)
    }
    if let stats {
      field("system_cpu_usage", stats.systemNanoseconds)
      field("online_cpus", cpus)
    }
    object("throttling_data") { writer in
      for key in ContainerStatsJSONKeys.throttling { writer.field(key, 0) }
    }
  }

  private mutating func writeMemoryStats(_ stats: ContainerStats) {
    field("usage", stats.memory)
    object("stats") { writer in
      let cache = stats.memory / 10
      let resident = stats.memory - cache
      for key in ContainerStatsJSONKeys.memory {
        switch key.description {
        case "file", "active_file": writer.field(key, cache)
        case "anon", "active_anon": writer.field(key, resident)
        case "pgfault": writer.field(key, 1_400 + stats.memory / 4_096)
        default: writer.field(key, 0)
        }
      }
    }
    field("limit", stats.memoryLimit)
  }

  private mutating func writeNetworkStats(_ interface: ContainerStats.InterfaceTraffic) {
    field("rx_bytes", interface.receivedBytes)
    field("rx_packets", interface.receivedPackets)
    field("rx_errors", 0)
    field("rx_dropped", 0)
    field("tx_bytes", interface.sentBytes)
    field("tx_packets", interface.sentPackets)
    field("tx_errors", 0)
    field("tx_dropped", 0)
  }
}

private enum ContainerStatsJSONKeys {
  static let blockDevices: [StaticString] = [
    "io_service_bytes_recursive", "io_serviced_recursive", "io_queue_recursive", "io_service_time_recursive",
    "io_wait_time_recursive", "io_merged_recursive", "io_time_recursive", "sectors_recursive",
  ]
  static let throttling: [StaticString] = ["periods", "throttled_periods", "throttled_time"]
  static let memory: [StaticString] = [
    "active_anon", "active_file", "anon", "anon_thp", "file", "file_dirty", "file_mapped", "file_writeback",
    "inactive_anon", "inactive_file", "kernel_stack", "pgactivate", "pgdeactivate", "pgfault", "pglazyfree",
    "pglazyfreed", "pgmajfault", "pgrefill", "pgscan", "pgsteal", "shmem", "slab", "slab_reclaimable",
    "slab_unreclaimable", "sock", "thp_collapse_alloc", "thp_fault_alloc", "unevictable", "workingset_activate",
    "workingset_nodereclaim", "workingset_refault",
  ]
}
