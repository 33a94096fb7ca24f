import SimBase
import Workloads

/// The settings of a simulated engine that runs as its own `dockerd` process on the user's machine. Several such
/// daemons can run side by side.
public struct StandaloneDaemonSettings: Sendable, Equatable {
  /// The engine's UUID.
  public var id = ""
  /// The directory that holds the engine's persistent state.
  public var dataRoot = ""
  /// The address of each of the machine's interfaces, by name.
  public var interfaces: SortedMap<String, String> = [:]
  /// The address or interface that a new swarm advertises if none is specified.
  public var defaultAdvertiseAddress = "lo"
  /// Whether tasks use the local image instead of pulling it.
  public var prefersOfflineImages = false

  public init() {}
}

/// A plugin running on the user's machine that the engine discovered through its spec file.
public enum LegacyDockerPlugin: Sendable, Hashable {
  /// A plugin that provides a volume driver.
  case volumes(String)
  /// A plugin that provides a network driver with global scope.
  case globalNetworks(String)
}

extension Engine {
  /// The highest possible PID on Linux. Source: `PID_MAX_LIMIT`.
  private static let lastRealPID = 1 << 22

  /// The offset added to simulated PIDs so that they never match a real process on the user's machine.
  var pidOffset: Int { config.daemon.hosted == nil ? 0 : Engine.lastRealPID }

  /// The PID of a real operating system process, which the next container to start will report as its own PID. That
  /// start resets the value to nil.
  public var sparePID: Int? {
    get { memory.sparePID }
    set { memory.sparePID = newValue }
  }

  /// The plugins that the engine has discovered since it started.
  public var plugins: [LegacyDockerPlugin] {
    get { memory.plugins }
    set { memory.plugins = newValue }
  }

  /// The names of the available volume drivers, sorted.
  public var volumeDrivers: [String] {
    (["local"] + plugins.compactMap { if case .volumes(let name) = $0 { name } else { nil } }).sorted()
  }

  /// Returns whether a container runs an init process as PID 1.
  func usesInitProcess(_ container: Container) -> Bool {
    container.host.value.usesInit ?? config.daemon.settings.isFlagEnabled("init")
  }

  /// Delivers a signal sent from the host to a container's process. This bypasses the engine's API, so restart
  /// policies still apply.
  public mutating func sendHostSignal(
    named name: String, toPID pid: Int, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    guard let signal = Signal(name),
      let number = memory.running.keys.first(where: { disk.containers[$0]?.state.pid == pid })
    else { return }
    deliverSignal(signal, to: number, at: now, into: &out)
    rescheduleContainerTimer(number)
  }
}
