import SimBase
import SimSockets
import Workloads

/// The in-memory state of a container that is starting, running or exiting. It is lost if the engine crashes.
///
/// The container goes through three phases. It is *starting* until its main process runs, and *running* until that
/// process exits. It is then *ending* until the engine reports the exit. Signals sent while it is starting are queued
/// in `pendingSignals`.
struct RunningContainer: Sendable {
  enum Phase: Sendable, Hashable {
    case starting(Instant)
    case running
    case ending(code: Int32, reportedAt: Instant)
  }

  var phase: Phase
  /// The program that the main process will run.
  var launch: ResolvedCommand
  var process: SimulatedProcess?
  /// Signals received while the container was starting.
  var pendingSignals: [Signal] = []
  /// The error message with which the pending start will fail.
  var startFailure: String?
  /// When the stop timeout expires and SIGKILL is sent.
  var killAt: Instant?
  var isStopRequested = false
  /// Whether the container starts again right after it exits, as for `docker restart`.
  var restartsAfter = false
  /// Whether this start is part of a `docker restart`. If so, the engine posts the `.restarted` notification once the
  /// container is running.
  var isRestart = false
  /// Set if the container must be removed after it exits.
  var removal: RemoveOnExitOptions?
  var pausedAt: Instant?
  var hungAt: Instant?
  var failsProbes: Bool = false
  var terminal = SimulatedTerminal()
  /// Whether the generated files in `/etc` are out of date because the container's networks changed.
  var hasStaleFiles = true
  /// When the process ended.
  var endedAt: Instant?
  var probe: HealthProbe?
  var nextProbe: Instant?
  /// The last run of a read-only health check, unless it has failed or the container has changed since it began.
  var recordedCheck: RecordedHealthCheck?
  /// The servers that the container provides while its main process is up.
  var services: [ContainerServiceDefinition] = []
  /// The server programs, keyed by their index in `services`. Each is created on first use.
  var servers: SortedMap<Int, NetworkProgramID> = [:]
  var hasStartedWorkers = false
  /// The commands that the simulator could not run in this container, and the fallbacks that it used.
  var substitutions = ContainerFallbackState()
  /// Network events queued while the container is paused or hung.
  var heldEvents: [(program: NetworkProgramID, event: NetworkProgramEvent)] = []
  /// Stdout data after the last newline.
  var unfinishedOutput: [UInt8] = []
  var unfinishedError: [UInt8] = []

  struct RemoveOnExitOptions: Sendable, Hashable {
    var withVolumes: Bool
  }

  init(startingUntil instant: Instant, launch: ResolvedCommand) {
    phase = .starting(instant)
    self.launch = launch
  }

  /// Whether any of the simulated servers in `services` has been started.
  var hasStartedServices: Bool { servers.contains { $0.key != Engine.dependencyServerIndex } }

  /// The time of the container's next timer, if any. Its health check has a timer of its own.
  var nextDeadline: Instant? {
    switch phase {
    case .starting(let instant): instant == .distantFuture ? nil : instant
    case .ending(_, let instant): instant
    case .running:
      earliest(pausedAt == nil && hungAt == nil ? process?.nextDeadline : nil, killAt)
    }
  }

  /// The time at which the health check is next started or continued, if there is one.
  var nextHealthCheckStep: Instant? {
    phase == .running && pausedAt == nil ? earliest(nextProbe, probe?.nextDeadline) : nil
  }
}

/// The backoff state of a container's restart policy.
struct RestartBackoffState: Sendable {
  /// The most recent restart delay, which doubles with each restart.
  var wait = Duration.zero
  /// When the container restarts; nil while it is running.
  var due: Instant?
  /// The error with which the restart fails at `due`; nil unless the container is waiting for a manager.
  var attachFailure: String?

  /// Returns the delay before the next restart. The delay starts at 100 ms and doubles each time, up to one minute. It
  /// returns to 100 ms once the container has run for ten seconds.
  ///
  /// Source: moby/moby `daemon/internal/restartmanager/restartmanager.go`.
  mutating func nextRestartDelay(afterRunOf duration: Duration) -> Duration {
    if duration >= .seconds(10) { wait = .zero }
    wait = wait == .zero ? .milliseconds(100) : min(wait * 2, .minutes(1))
    return wait
  }
}

/// A TCP, UDP or SCTP port on the host.
struct HostPort: Hashable, Comparable, Sendable {
  var transport: ContainerPort.Transport
  var number: UInt16

  static func < (a: HostPort, b: HostPort) -> Bool { (a.transport, a.number) < (b.transport, b.number) }
}

/// The owner of a bound host port: the container, and the host IP address on which it bound the port.
struct HostPortOwner: Sendable {
  var container: ContainerNumber
  var address: IPv4Address
}
