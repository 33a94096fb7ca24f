import SimBase
import SimServers
import Workloads

/// What the lab could not run in a container, and replaced.
struct Substitutions: Sendable {
  /// The first command, option or file that the main process found missing.
  var firstMissingFeature: String?
  /// How many commands of the main process the lab could not run.
  var failedCommandCount = 0
  /// Why the start command was replaced by a server; nil if it was not.
  var startReason: String?
  /// Why the health check was replaced by the state of the server; nil if it was not.
  var healthCheckReason: String?

  var gaps: [String] {
    [
      startReason.map { "its start command cannot run in the lab (\($0)), so a stand-in serves" },
      healthCheckReason.map { "its health check cannot run in the lab (\($0)), so it passes while the server serves" },
    ].compactMap { $0 }
  }
}

/// Keeps a container with a `StandInBehavior` working where its start command or health check needs something that the
/// lab lacks. That is no fault of the stack, so an experiment must not measure it. Other failures stay failures.
extension Engine {
  /// After this many commands that the lab cannot run, a script that has not started its server is taken to be waiting
  /// for one of them to succeed, as in `until pg_isready -h db; do sleep 1; done`.
  private static let failedCommandLimit = 5

  // MARK: Start commands

  /// Resolves a container's command. If the lab lacks it and the container has a behaviour, returns the server that
  /// replaces it, with the reason.
  mutating func resolveCommandOrSubstitute(of containerNumber: ContainerNumber, at now: Instant) throws(EngineError)
    -> (launch: ResolvedCommand, substitutionReason: String?)
  {
    do throws(EngineError) {
      return (try resolveCommand(of: containerNumber, at: now), nil)
    } catch {
      guard case .launch(let refusal) = error, standIn(of: containerNumber) != nil else { throw error }
      return (substituteServer(of: containerNumber), refusal.message)
    }
  }

  /// Records that the lab cannot run a command of a main process or health check. The process may hide the message.
  mutating func recordFailedCommand(_ reason: String, of owner: ContainerProcessKey) {
    switch owner {
    case .main(let number) where standIn(of: number) != nil:
      memory.running.update(number) { run in
        if run.substitutions.firstMissingFeature == nil { run.substitutions.firstMissingFeature = reason }
        run.substitutions.failedCommandCount += 1
      }
    case .probe(let number): memory.running.update(number) { $0.probe?.missingFeature = reason }
    case .main, .exec: break
    }
  }

  /// Looks for a refusal of the lab's in the error output of a main process.
  mutating func recordMissingFeature(inErrorOutput bytes: [UInt8], of containerNumber: ContainerNumber) {
    guard standIn(of: containerNumber) != nil else { return }
    memory.running.update(containerNumber) { run in
      guard run.substitutions.firstMissingFeature == nil else { return }
      run.substitutions.firstMissingFeature = MissingFeatureMessage.firstLine(in: bytes, countsMissingFiles: true)
    }
  }

  /// Replaces a main process that has exited because of the lab with a server. Returns false if the exit stands.
  mutating func trySubstituteMainProcess(of containerNumber: ContainerNumber, exitCode code: Int32, at now: Instant)
    -> Bool
  {
    let isFromSignal = code > 128
    guard !isFromSignal, canSubstituteMainProcess(of: containerNumber) else { return false }
    let commandLine = disk.containers[existing: containerNumber].config.value.commandLine
    let missing = memory.running[existing: containerNumber].substitutions.firstMissingFeature
    guard
      let reason = missing ?? placeholderReason(for: commandLine, in: containerNumber) ?? Self.reason(forExitCode: code)
    else { return false }
    substituteMainProcess(of: containerNumber, reason: reason, at: now)
    return true
  }

  /// Replaces a start script that keeps retrying what the lab cannot run with a server.
  mutating func substituteMainProcessIfStuck(of containerNumber: ContainerNumber, at now: Instant) {
    let count = memory.running.read(containerNumber) { $0.substitutions.failedCommandCount } ?? 0
    guard count >= Self.failedCommandLimit, canSubstituteMainProcess(of: containerNumber),
      let run = memory.running[containerNumber], run.process?.isServing == false, run.process?.isStarting == false,
      let reason = run.substitutions.firstMissingFeature
    else { return }
    substituteMainProcess(of: containerNumber, reason: reason, at: now)
  }

  private func canSubstituteMainProcess(of containerNumber: ContainerNumber) -> Bool {
    guard standIn(of: containerNumber) != nil, let run = memory.running[containerNumber] else { return false }
    return run.phase == .running && !run.isStopRequested && run.substitutions.startReason == nil
  }

  private mutating func substituteMainProcess(of containerNumber: ContainerNumber, reason: String, at now: Instant) {
    endChildCommands(of: .main(containerNumber))
    let container = disk.containers[existing: containerNumber]
    let options = processStartOptions(for: container, containerNumber: containerNumber, tty: false, at: now)
    let server = substituteServer(of: containerNumber)
    memory.running.update(containerNumber) { run in
      run.process = SimulatedProcess(server, options, at: now)
      run.substitutions.startReason = reason
    }
    if !memory.running[existing: containerNumber].hasStartedServices {
      memory.running[existing: containerNumber].hasStartedWorkers = false
      configureServices(of: containerNumber, at: now)
    }
    updateContainerDeadline(containerNumber)
  }

  /// Returns the main program of a container's image if that is a server, and otherwise a generic one.
  private mutating func substituteServer(of containerNumber: ContainerNumber) -> ResolvedCommand {
    let persona = persona(of: containerNumber).value
    if let main = persona.binaries.first?.program, main.value.ending == .serve { return .program(main) }
    let startup = standIn(of: containerNumber)?.startup ?? .zero
    return .program(Shared(SimulatedProgram(prologue: [.pause(startup), .print("started")])))
  }

  // MARK: Health checks

  /// Returns the exit code for a health check that the lab could not run: 0 while the server serves and does not hang.
  /// Returns nil if the check's own result stands.
  mutating func substituteHealthResult(of containerNumber: ContainerNumber, probe: HealthProbe, exitCode code: Int32)
    -> Int32?
  {
    let hasTimedOut = code == -1 && probe.process != nil
    guard standIn(of: containerNumber) != nil, !hasTimedOut else { return nil }
    var reason = probe.missingFeature ?? placeholderReason(for: probe.command, in: containerNumber)
    if reason == nil, code != 0 {
      reason =
        MissingFeatureMessage.firstLine(in: probe.output, countsMissingFiles: false) ?? Self.reason(forExitCode: code)
      if reason == nil, probe.command.contains(where: { $0.includes("https://") }) { reason = "TLS is not modelled" }
    }
    guard let reason else { return nil }
    memory.running[existing: containerNumber].substitutions.healthCheckReason = reason
    let run = memory.running[existing: containerNumber]
    return run.hungAt == nil && run.process?.isStarting == false ? 0 : 1
  }

  // MARK: Reasons

  private static func reason(forExitCode code: Int32) -> String? {
    code == 126 || code == 127 ? "exit code \(code)" : nil
  }

  /// Names the script of a command line for which the experiment has only a placeholder, if there is one.
  private func placeholderReason(for commandLine: [String], in containerNumber: ContainerNumber) -> String? {
    let words = commandLine.flatMap { $0.split(whereSeparator: { $0.isWhitespace || $0 == ";" }).map(String.init) }
    let directory = disk.containers[existing: containerNumber].config.value.workingDirectory
    for (index, word) in words.enumerated() {
      let isRun = index == 0 || word.hasSuffix(".sh") || words[index - 1].hasSuffix("sh") || words[index - 1] == "-c"
      let path = word.hasPrefix("/") ? word : directory + "/" + word
      if isRun, readFile(at: path, in: containerNumber) == PlaceholderFile.contents {
        return "\(word) is a placeholder"
      }
    }
    return nil
  }
}
