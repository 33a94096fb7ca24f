import Shell
import SimBase
import SimSockets
import Workloads

/// A run of a read-only health check, recorded so that later runs can be replayed instead of simulated.
struct RecordedHealthCheck: Sendable {
  /// What the container's servers received from the check.
  var serverEvents: [(program: NetworkProgramID, event: NetworkProgramEvent)] = []
  /// The output with which the check passed; nil while it is running.
  var output: String?
}

/// Lets a passing health check sleep until its container changes.
///
/// A check is *read-only* if its commands only read the container's files and ask its own servers. Such a check takes no
/// virtual time beyond the start of its process. Once it has passed, every later run would do the same, so it gets no
/// timer. Its skipped runs are replayed, with their events, log lines and results, before anything reads or changes the
/// engine. A check stays awake while a client follows the events or the container's output.
extension Engine {
  /// The maximum number of intervals for which a check sleeps. It limits the work of one replay.
  private static let longestSleepInIntervals: Int64 = 100

  public var hasSleepingHealthChecks: Bool { memory.sleepingChecks.nextDeadline != nil }

  /// Returns whether a read-only health check runs at this instant. Its connections within its container take no time.
  public func runsReadOnlyHealthCheck(at now: Instant) -> Bool { memory.latestReadOnlyCheck?.instant == now }

  /// Replays the skipped runs of all sleeping health checks, up to and including `now`. This changes no timer, so the
  /// simulation goes on in the same way whenever it is called.
  public mutating func replaySkippedHealthChecks(upTo now: Instant) {
    while let (instant, number) = memory.sleepingChecks.popFirst(upTo: now) {
      // Nobody follows the events or the log of a sleeping check, so nothing is posted.
      var unused = Outbox<EngineClientNotification>()
      if memory.running[existing: number].nextProbe != nil {
        createHealthProbe(for: number, at: instant, into: &unused)
      } else if let recorded = memory.running[existing: number].simulated?.recordedCheck {
        for (program, event) in recorded.serverEvents { replayServerEvent(event, for: program, at: instant) }
        finishHealthProbe(of: number, exitCode: 0, output: recorded.output ?? "", at: instant, into: &unused)
      }
      if let next = memory.running[existing: number].nextHealthCheckStep { memory.sleepingChecks.set(number, to: next) }
    }
  }

  /// Makes every health check run again, because something outside the engine is about to affect the containers.
  public mutating func wakeHealthChecks(at now: Instant) {
    replaySkippedHealthChecks(upTo: now)
    for number in memory.running.keys { recordChange(of: number) }
  }

  /// Sets the timer of a container's health check, or lets the check sleep.
  mutating func rescheduleHealthCheck(of containerNumber: ContainerNumber) {
    guard let next = memory.running.read(containerNumber, { $0.nextHealthCheckStep }) else {
      memory.sleepingChecks.cancel(containerNumber)
      return deadlines.cancel(.healthCheck(containerNumber))
    }
    guard canHealthCheckSleep(in: containerNumber) else {
      memory.sleepingChecks.cancel(containerNumber)
      return deadlines.set(.healthCheck(containerNumber), to: next)
    }
    let interval = disk.containers[existing: containerNumber].config.value.healthCheck?.effectiveInterval ?? .zero
    let longestSleep = min(interval, .hours(1)) * Self.longestSleepInIntervals
    memory.sleepingChecks.set(containerNumber, to: next)
    deadlines.set(.healthCheck(containerNumber), to: next + longestSleep)
  }

  private func canHealthCheckSleep(in containerNumber: ContainerNumber) -> Bool {
    guard config.skipsDecidedWork, memory.eventFollowers == 0,
      memory.running[existing: containerNumber].simulated?.recordedCheck?.output != nil
    else { return false }
    return memory.watches[containerNumber].map { $0.logs + $0.outputs == 0 } ?? true
  }

  // MARK: Recording

  /// Begins to record a health check whose process starts now, if the check is read-only.
  mutating func beginRecordingHealthCheck(_ command: [String], of containerNumber: ContainerNumber, at now: Instant) {
    guard isReadOnlyHealthCheck(command, of: containerNumber) else { return }
    memory.latestReadOnlyCheck = (containerNumber, now)
    memory.running[existing: containerNumber].simulated?.recordedCheck = RecordedHealthCheck()
  }

  /// Records an event that a server gets from the health check that is running.
  mutating func recordServerEventOfHealthCheck(
    _ event: NetworkProgramEvent, for program: NetworkProgramID, in containerNumber: ContainerNumber, at now: Instant
  ) {
    guard let (checked, instant) = memory.latestReadOnlyCheck, instant == now, event != .started else { return }
    if checked == containerNumber {
      memory.running.update(checked) { $0.simulated?.recordedCheck?.serverEvents.append((program, event)) }
    } else {
      // The check has reached a container that shares its network namespace.
      discardRecordedHealthCheck(of: checked)
    }
  }

  /// Keeps the recording of a health check that has ended, if the next run would end in the same way.
  mutating func endRecordingHealthCheck(
    of containerNumber: ContainerNumber, hasPassed: Bool, output: String, at now: Instant
  ) {
    // Two kinds of passing run are not kept. One that took time has waited for something outside its container. One whose
    // output contains the current year has probably printed a date, such as a `Date` header, which would change.
    let year = VirtualTimeEpoch.fixed.date(at: now).calendar.year
    if hasPassed, runsReadOnlyHealthCheck(at: now), !output.includes(String(year)) {
      memory.running[existing: containerNumber].simulated?.recordedCheck?.output = output
    } else {
      memory.running[existing: containerNumber].simulated?.recordedCheck = nil
    }
  }

  /// Makes a container's health check run again. Its skipped runs must have been replayed.
  mutating func discardRecordedHealthCheck(of containerNumber: ContainerNumber) {
    memory.running.update(containerNumber) { $0.simulated?.recordedCheck = nil }
    rescheduleHealthCheck(of: containerNumber)
  }

  // MARK: Read-only checks

  /// The commands whose result depends only on files and on the answers of servers. A file that `curl` or `wget` saves
  /// counts as a change of the container.
  private static let readOnlyCommands: [Substring] = [
    ":", "[", "cat", "curl", "echo", "egrep", "exit", "false", "grep", "head", "hostname", "mariadb", "mariadb-admin",
    "mongo", "mongosh", "mysql", "mysqladmin", "nc", "pg_isready", "printf", "psql", "rabbitmq-diagnostics",
    "rabbitmqctl", "redis-cli", "tail", "test", "traefik", "true", "valkey-cli", "wget",
  ]
  /// The directories with files that change by themselves.
  private static let changingPaths: [String] = ["/proc", "/sys", "/dev/random", "/dev/urandom"]

  private func isReadOnlyHealthCheck(_ command: [String], of containerNumber: ContainerNumber) -> Bool {
    guard config.isConnectedToLab, !config.behavesAsInFormat1, !config.hostsMachines,
      !runsOnRealDocker(containerNumber),
      disk.containers[existing: containerNumber].sharedNamespace == nil,
      disk.containers[existing: containerNumber].host.value.effectiveNetworkMode != "host",
      startDependencies(of: containerNumber)?.shares.isEmpty ?? true
    else { return false }
    let isScript = command.count == 3 && command[0].hasSuffix("sh") && command[1] == "-c"
    let commands = isScript ? LoopFreeScript(command[2])?.commands : [command]
    return commands?.allSatisfy { isReadOnlyCommand($0, in: containerNumber) } ?? false
  }

  private func isReadOnlyCommand(_ words: [String], in containerNumber: ContainerNumber) -> Bool {
    guard let program = words.first, !program.contains("$"),
      !words.contains(where: { word in Self.changingPaths.contains(where: word.hasPrefix) })
    else { return false }
    if Self.readOnlyCommands.contains(program.split(separator: "/").last ?? "") { return true }
    // A program that only the real image has is replaced by the state of the server.
    let isMissing = program.hasPrefix("/") && readFile(at: program, in: containerNumber) == nil
    return standInBehavior(of: containerNumber) != nil
      && (isMissing || ["node", "php", "python", "python3", "ruby"].contains(program))
  }
}
