import SimBase
import SimServers
import Workloads

/// A health check run that is in progress.
struct HealthProbe: Sendable {
  let began: Instant
  let execID: ExecID
  let command: [String]
  /// The time at which the probe's command starts. It includes a delay that simulates containerd starting an exec.
  let runsAt: Instant
  /// The time at which the probe times out: `runsAt` plus the health check's timeout.
  let timeoutAt: Instant
  var hasBegun: Bool = false
  /// Nil in a real container.
  var process: SimulatedProcess?
  var output: [UInt8] = []
  /// A command that this health probe tried to run but the simulator does not support; nil if there was none.
  var missingFeature: String?
  var gaps = ScriptGaps()
  /// The maximum number of output bytes reported. Source: moby/moby `daemon/health.go` (`maxOutputLen`).
  static let outputLimit = 4_096

  var nextDeadline: Instant? { hasBegun ? earliest(process?.nextDeadline, timeoutAt) : runsAt }
}

/// Scheduling and running container health checks.
///
/// The first probe runs one interval after the container starts, and each later one an interval after the previous one
/// ends. A success always makes the container healthy. A failure counts unless the probe began within the start period
/// of a container that has never been healthy.
///
/// Source: moby/moby `daemon/health.go`, checked by measurement.
extension Engine {
  /// Schedules the next health probe of a running container, if it has a health check.
  mutating func scheduleHealthProbe(for containerNumber: ContainerNumber, after now: Instant) {
    let container = disk.containers[existing: containerNumber]
    guard let check = container.config.value.healthCheck, check.command != nil else { return }
    let sinceStart = now - (container.state.startedAt ?? now)
    let isEarly = sinceStart < check.startPeriod && container.health?.status == .starting
    let wait =
      if isEarly {
        check.startInterval == .zero ? .seconds(5) : check.startInterval
      } else {
        check.effectiveInterval
      }
    memory.running[existing: containerNumber].nextProbe = now + wait
  }

  /// Performs the next step of a container's health check if that step is due. A step starts, continues or finishes a
  /// probe.
  mutating func runDueHealthProbeStep(
    of containerNumber: ContainerNumber, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    defer { rescheduleHealthCheck(of: containerNumber) }
    guard let due = memory.running.read(containerNumber, { $0.nextHealthCheckStep }), due <= now else { return }
    if memory.running[existing: containerNumber].nextProbe != nil {
      createHealthProbe(for: containerNumber, at: now, into: &out)
    }
    guard let probe = memory.running[existing: containerNumber].probe, let due = probe.nextDeadline, due <= now else {
      return
    }
    if !probe.hasBegun { beginHealthProbe(probe, in: containerNumber, at: now, into: &out) }
    stepProcess(.probe(containerNumber), input: .wake, at: now, into: &out)
    if let probe = memory.running[existing: containerNumber].probe, probe.timeoutAt <= now {
      let limit = probe.timeoutAt - probe.runsAt
      endHealthProbe(
        of: containerNumber, exitCode: -1, outputPrefix: "Health check exceeded timeout (\(limit))", at: now, into: &out
      )
    }
  }

  mutating func createHealthProbe(
    for containerNumber: ContainerNumber, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    memory.running[existing: containerNumber].nextProbe = nil
    let container = disk.containers[existing: containerNumber]
    guard let check = container.config.value.healthCheck, let command = check.command else { return }
    // Each run has a random stream of its own, so it makes no difference when a skipped run is replayed.
    var rng = SeededRNG(seed: container.id.leadingNumber &+ UInt64(bitPattern: now.nanoseconds), label: "health")
    let runsAt =
      now + (config.behavesAsInFormat1 ? randomDelay(config.costs.exec) : rng.duration(in: config.costs.exec))
    let timeout = check.timeout == .zero ? .seconds(30) : check.timeout
    let id: ExecID = config.behavesAsInFormat1 ? randomID() : HexID(drawnFrom: &rng)
    memory.running[existing: containerNumber].probe = HealthProbe(
      began: now, execID: id, command: command, runsAt: runsAt, timeoutAt: runsAt + timeout)
    let commandText = Engine.formatExecCommand(command)
    for action in ["exec_create: ", "exec_start: "] {
      let attributes = [("execID", id.description)]
      recordEvent(EngineEvent(action + commandText, container: container, attributes: attributes, at: now), into: &out)
    }
  }

  private mutating func beginHealthProbe(
    _ probe: HealthProbe, in containerNumber: ContainerNumber, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) {
    switch disk.containers[existing: containerNumber].kind {
    case .simulated: runHealthProbeCommand(in: containerNumber, probe: probe, at: now, into: &out)
    case .real:
      memory.running[existing: containerNumber].probe?.hasBegun = true
      requestExecOnRealDocker(
        probe.execID, spec: ExecSpec(probe.command), for: .probe(containerNumber), in: containerNumber)
    }
  }

  private mutating func runHealthProbeCommand(
    in containerNumber: ContainerNumber, probe: HealthProbe, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) {
    beginRecordingHealthCheck(probe.command, of: containerNumber, at: now)
    do {
      var setting = processStartOptions(
        for: disk.containers[existing: containerNumber], containerNumber: containerNumber, tty: false, at: now)
      var launch = try resolveCommandLine(
        probe.command, in: containerNumber, workingDirectory: setting.directory, at: now)
      if standInBehavior(of: containerNumber) != nil, setting.persona.value.runsAnything {
        // An unknown image would let any command succeed, even while its server hangs.
        var persona = setting.persona.value
        persona.runsAnything = false
        setting.persona = Shared(persona)
        if (try? persona.resolveCommand(probe.command, isMainProcess: false)) == nil {
          recordUnrunnableCommand(reason: "\(probe.command.first ?? ""): not found", of: .probe(containerNumber))
        }
      }
      if !config.behavesAsInFormat1 {
        // A server binary used as a health check, such as `traefik healthcheck`, must report and exit rather than
        // serve.
        let verdict = Shared(SimulatedProgram(ending: .exit(isServingRequests(containerNumber) ? 0 : 1)))
        if case .program(let program) = launch, setting.persona.value.isServerProgram(program) {
          launch = .program(verdict)
        }
        setting.persona = Shared(setting.persona.value.replacingServers(with: verdict))
      }
      setting.isInit = false
      setting.isMain = false
      // Far from the IDs of the main process's children, which the check may be looking for.
      setting.processID = 31_000
      memory.running[existing: containerNumber].probe?.process = SimulatedProcess(launch, setting, at: now)
      memory.running[existing: containerNumber].probe?.hasBegun = true
      stepProcess(.probe(containerNumber), input: .endOfInput, at: now, into: &out)
    } catch {
      let text = "OCI runtime exec failed: exec failed: unable to start container process: \(error.message)"
      recordUnrunnableCommand(reason: error.message, of: .probe(containerNumber))
      endHealthProbe(of: containerNumber, exitCode: -1, outputPrefix: text, at: now, into: &out)
    }
  }

  mutating func endHealthProbe(
    of containerNumber: ContainerNumber, exitCode code: Int32, outputPrefix note: String?, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) {
    guard let probe = memory.running[existing: containerNumber].probe else { return }
    let substitute = exitCodeForUnrunnableProbe(of: containerNumber, probe: probe, actualExitCode: code)
    // The check may have failed on a 501 from the simulated proxy where the real proxy would have succeeded.
    let isExcused =
      substitute == nil && code > 0
      && loadedReverseProxyConfig(of: containerNumber)?.unmodelledFeatures.isEmpty == false
    let note = isExcused ? "swarmlab: taken as passed, as this proxy is not fully modelled" : note
    var code = substitute ?? code
    if code == 0 || isExcused { code = memory.running[existing: containerNumber].failsProbes ? 1 : 0 }
    endChildCommands(of: .probe(containerNumber))
    var printed = Array(probe.output.prefix(HealthProbe.outputLimit))
    if probe.output.count > HealthProbe.outputLimit { printed += Array("...".utf8) }
    var text = String(decoding: printed, as: UTF8.self)
    if let note { text = text.isEmpty ? note : "\(note): \(text)" }
    endRecordingHealthCheck(of: containerNumber, hasPassed: code == 0, output: text, at: now)
    finishHealthProbe(of: containerNumber, exitCode: code, output: text, at: now, into: &out)
  }

  /// Reports the result of a container's health probe, and schedules the next probe.
  mutating func finishHealthProbe(
    of containerNumber: ContainerNumber, exitCode code: Int32, output: String, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) {
    guard let probe = memory.running[existing: containerNumber].probe.take() else { return }
    let result = Health.Result(start: probe.began, end: now, exitCode: code, output: output)
    let container = disk.containers[existing: containerNumber]
    recordEvent(
      EngineEvent(
        "exec_die", container: container,
        attributes: [("execID", probe.execID.description), ("exitCode", String(code == -1 ? 137 : code))], at: now),
      into: &out)
    recordProbeResult(result, of: containerNumber, at: now, into: &out)
    scheduleHealthProbe(for: containerNumber, after: now)
  }

  /// Adds a probe result to a container's health log and updates the health status.
  ///
  /// Source: moby/moby `daemon/health.go` (`handleProbeResult`).
  private mutating func recordProbeResult(
    _ result: Health.Result, of containerNumber: ContainerNumber, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) {
    let container = disk.containers[existing: containerNumber]
    guard let check = container.config.value.healthCheck else { return }
    var health = container.health ?? Health()
    let before = health.status
    health.log = health.log.suffix(4) + [result]
    if result.exitCode == 0 {
      health.failingStreak = 0
      health.status = .healthy
    } else {
      let sinceStart = result.start - (container.state.startedAt ?? result.start)
      if health.status != .starting || sinceStart >= check.startPeriod {
        health.failingStreak += 1
        if health.failingStreak >= (check.retries > 0 ? check.retries : 3) { health.status = .unhealthy }
      }
    }
    disk.containers[existing: containerNumber].health = health
    if health.status == before { return }
    publishChange(of: containerNumber)
    let action = "health_status: \(health.status.text)"
    recordEvent(EngineEvent(action, container: container, attributes: [], at: now), into: &out)
    out.post(.healthChanged(container.id, health.status))
  }
}
