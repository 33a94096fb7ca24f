import SimBase
import Workloads

/// What an engine knows that was started as a process of the user's machine, `dockerd`, and shares that machine with others.
public struct HostedDaemon: Sendable, Equatable {
  /// The engine's UUID.
  public var id = ""
  /// The folder that holds its disk.
  public var dataRoot = ""
  /// The address of each of the machine's interfaces, by name.
  public var interfaces: Table<String, String> = [:]
  /// The address or interface that a new swarm advertises where it is given none.
  public var defaultAdvertiseAddress = "lo"
  /// Whether tasks take the image that is here, and pull none.
  public var prefersOfflineImages = false

  /// A daemon with the defaults.
  public init() {}
}

/// A plugin that runs on the user's machine, and that an engine has found by its spec file.
public enum LegacyPlugin: Sendable, Hashable {
  /// A driver of volumes.
  case volumes(String)
  /// A driver of networks that span machines.
  case globalNetworks(String)
}

extension Engine {
  /// Linux gives no process a number above this. Source: `PID_MAX_LIMIT`.
  private static let lastRealPID = 1 << 22

  /// What is added to the numbers of simulated processes: on the user's machine they must be nobody's.
  var pidOffset: Int { config.daemon.hosted == nil ? 0 : Engine.lastRealPID }

  /// The number of a real process that the next container to start takes for its own; nil once one has.
  public var sparePID: Int? {
    get { memory.sparePID }
    set { memory.sparePID = newValue }
  }

  /// The plugins that it has found since it started.
  public var plugins: [LegacyPlugin] {
    get { memory.plugins }
    set { memory.plugins = newValue }
  }

  /// The drivers of volumes that it has, by name.
  public var volumeDrivers: [String] {
    (["local"] + plugins.compactMap { if case .volumes(let name) = $0 { name } else { nil } }).sorted()
  }

  /// Whether a container's first process is an init.
  func hasInit(_ container: Container) -> Bool {
    container.host.value.usesInit ?? config.daemon.settings.has("init")
  }

  /// Somebody on the machine signals a container's process. The engine is not asked, so restart policies stay at work.
  public mutating func signal(_ name: String, process pid: Int, at now: Instant, into out: inout Outbox<EngineNotice>) {
    guard let signal = Signal(name),
      let number = memory.running.keys.first(where: { disk.containers[$0]?.state.pid == pid })
    else { return }
    deliver(signal, to: number, at: now, into: &out)
    reschedule(number)
  }
}
