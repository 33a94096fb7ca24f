import EngineTypes
import Shell
import SimBase
import SimServers
import Workloads

/// Records which of a container's commands the simulator could not run, and why it used a fallback instead.
struct ContainerFallbackState: Sendable {
  /// The first error that showed that the main process needs a command, option or file that the simulator lacks.
  var firstMissingFeature: String?
  /// The number of times that the main process tried to run a command that the simulator does not support.
  var failedCommandCount = 0
  /// The reason why the container's start command was replaced by a simulated server; nil if the command was not
  /// replaced.
  var startReason: String?
  /// The reason why the health check was skipped and the server's readiness was reported instead; nil if the check was
  /// not skipped.
  var healthCheckReason: String?
  /// Other ways in which the start differed from the real image's.
  var notes: [String] = []
  var startScript = ScriptGaps()

  var gaps: [Gap] {
    let start: String? =
      startReason.map { "its start command cannot run in the lab (\($0)), so a stand-in serves" }
      ?? startScript.first.map { "a part of its command cannot run in the lab (\($0))" }
    var gaps: [Gap] = ([start].compactMap(\.self) + notes).map { Gap(.skippedStep, $0) }
    if let healthCheckReason {
      let text = "its health check cannot run in the lab (\(healthCheckReason)), so it passes while the server serves"
      gaps.append(Gap(.skippedStep, text).onlyHidingFailure)
    }
    return gaps
  }
}

/// Fallbacks for containers whose start command or health check needs a feature that the simulator lacks. With a
/// `StandInBehavior` or a guessed image they apply to anything that is missing, and otherwise only to a known gap (see
/// `ScriptGaps`).
///
/// Such a failure is the simulator's fault, not the user's, so an experiment must not measure it. All other failures
/// are left unchanged.
extension Engine {
  /// The number of unsupported commands after which a start script that has not started its server counts as stuck.
  /// Such a script is probably retrying forever, as in `until pg_isready -h db; do sleep 1; done`.
  private static let failedCommandLimit = 5

  // MARK: Start commands

  /// Resolves a container's command to the program to run. If the simulator lacks that command and the container has a
  /// `StandInBehavior` or a guessed image, returns a fallback server instead, with the reason for the replacement.
  mutating func resolveCommandOrFallbackServer(of containerNumber: ContainerNumber, at now: Instant) throws(EngineError)
    -> (launch: ResolvedCommand, substitutionReason: String?)
  {
    if let ending = capturedEnding(of: containerNumber) { return (ending, nil) }
    if let reason = hiddenCommandReason(of: containerNumber) {
      return (fallbackServerCommand(for: containerNumber), reason)
    }
    do throws(EngineError) {
      return (try resolveCommand(of: containerNumber, at: now), nil)
    } catch {
      guard case .launch(let refusal) = error,
        standInBehavior(of: containerNumber) != nil || hasGuessedImage(containerNumber)
      else { throw error }
      return (fallbackServerCommand(for: containerNumber), refusal.message)
    }
  }

  /// Lets a start script go on without a step such as `pip install`. The packages that it names become known tools.
  mutating func skipPreparation(
    _ command: ExternalCommand, named name: String, processID: ExternalProcessID, in containerNumber: ContainerNumber,
    at now: Instant
  ) -> [ProcessInput] {
    let note = "its start script goes on without `\(name)`, which the lab cannot run"
    memory.running.update(containerNumber) { run in
      if run.simulated?.substitutions.notes.contains(note) == false { run.simulated?.substitutions.notes.append(note) }
    }
    var text = Persona.skippedStepMessage(tool: name) + "\n"
    var files = checkOutFiles(of: containerNumber, at: now)
    let packages = SimulatedPackageManager.parsePackageNames(in: command.arguments)
    do { try SimulatedPackageManager.install(packages, on: &files, at: now) } catch {
      text += "swarmlab: its packages cannot be recorded: \(error.message)\n"
    }
    checkInFiles(files, of: containerNumber, at: now)
    return [.wrote(processID, .error, Array(text.utf8)), .ended(processID, 0)]
  }

  /// Records that a main process or health check tried to run a command that the simulator does not support. It is
  /// recorded directly because the process may discard the error message.
  mutating func recordUnrunnableCommand(reason: String, of owner: ContainerProcessKey) {
    switch owner {
    case .main(let number) where excusesMissingFeatures(number):
      memory.running.update(number) { run in
        if run.simulated?.substitutions.firstMissingFeature == nil {
          run.simulated?.substitutions.firstMissingFeature = reason
        }
        run.simulated?.substitutions.failedCommandCount += 1
      }
    case .probe(let number): memory.running.update(number) { $0.probe?.missingFeature = reason }
    case .main, .exec: break
    }
  }

  /// Records a file that a command has missed, as a gap if the real image may have it.
  mutating func recordMissedFile(
    _ path: String, isTested: Bool, of owner: ContainerProcessKey, in containerNumber: ContainerNumber
  ) {
    let reason = "the lab does not know whether its image has \(path)"
    let isInStartScript: Bool = owner == .main(containerNumber) && !isTested
    if isInStartScript, excusesMissingFeatures(containerNumber) {
      memory.running.update(containerNumber) { run in
        guard run.simulated?.substitutions.firstMissingFeature == nil else { return }
        run.simulated?.substitutions.firstMissingFeature = reason
      }
    }
    // A script's or a health check's question about a file has an answer either way.
    guard !isTested || owner.isExec, realImageMayHave(path, in: containerNumber) else { return }
    report(Gap(.unknownFiles, reason), of: owner, in: containerNumber)
    updateScriptGaps(of: owner) { gaps in
      gaps.first = gaps.first ?? reason
      if owner == .probe(containerNumber) { gaps.examined = gaps.examined ?? reason }
    }
  }

  /// Starts a simulated server in place of a main process that exited because the simulator lacks a feature. Returns
  /// false if the process was not replaced, so that its exit must be handled normally.
  mutating func tryReplaceExitedProcessWithServer(
    of containerNumber: ContainerNumber, exitCode code: Int32, at now: Instant
  )
    -> Bool
  {
    let isFromSignal = code > 128
    guard !isFromSignal, canReplaceMainProcessWithServer(of: containerNumber) else { return false }
    let commandLine = disk.containers[existing: containerNumber].config.value.commandLine
    if !excusesMissingFeatures(containerNumber) {
      guard let gap = gapThatEndedStartScript(of: containerNumber, exitCode: code) else { return false }
      replaceMainProcessWithServer(of: containerNumber, reason: gap, at: now)
      return true
    }
    let missing: String? = memory.running[existing: containerNumber].simulated?.substitutions.firstMissingFeature
    guard
      let reason = missing ?? placeholderScriptMessage(for: commandLine, in: containerNumber)
        ?? Self.launchFailureReason(forExitCode: code) ?? capturedRunningReason(of: containerNumber)
        ?? guessThatEndedCommand(of: containerNumber, exitCode: code)
    else { return false }
    replaceMainProcessWithServer(of: containerNumber, reason: reason, at: now)
    return true
  }

  /// Replaces the main process with a simulated server if it is a start script that keeps retrying an unsupported
  /// command.
  mutating func replaceStuckMainProcessWithServer(of containerNumber: ContainerNumber, at now: Instant) {
    let count = memory.running.read(containerNumber) {
      max(
        $0.simulated?.substitutions.failedCommandCount ?? 0,
        $0.simulated?.substitutions.startScript.loopConditionCount ?? 0)
    }
    guard count ?? 0 >= Self.failedCommandLimit, canReplaceMainProcessWithServer(of: containerNumber),
      standInBehavior(of: containerNumber) != nil || listeningPorts(of: containerNumber).isEmpty,
      let run = memory.running[containerNumber]?.simulated, run.process?.isServing == false,
      run.process?.isStarting == false,
      let reason = run.substitutions.firstMissingFeature ?? run.substitutions.startScript.reasonToIgnoreFailure
    else { return }
    replaceMainProcessWithServer(of: containerNumber, reason: reason, at: now)
  }

  /// Returns whether the real image may have the commands and files that a container's start command finds missing.
  private func excusesMissingFeatures(_ containerNumber: ContainerNumber) -> Bool {
    standInBehavior(of: containerNumber) != nil
      || hasGuessedImage(containerNumber) && isMeantToKeepRunning(containerNumber)
  }

  private func canReplaceMainProcessWithServer(of containerNumber: ContainerNumber) -> Bool {
    guard let run = memory.running[containerNumber],
      standInBehavior(of: containerNumber) != nil || isMeantToKeepRunning(containerNumber)
    else { return false }
    return run.phase == .running && !run.isStopRequested && run.simulated?.substitutions.startReason == nil
  }

  private mutating func replaceMainProcessWithServer(
    of containerNumber: ContainerNumber, reason: String, at now: Instant
  ) {
    endChildCommands(of: .main(containerNumber))
    let container = disk.containers[existing: containerNumber]
    let options = processStartOptions(for: container, containerNumber: containerNumber, tty: false, at: now)
    let server = fallbackServerCommand(for: containerNumber)
    memory.running.update(containerNumber) { run in
      run.simulated?.process = SimulatedProcess(server, options, at: now)
      run.simulated?.substitutions.startReason = reason
    }
    if memory.running[existing: containerNumber].simulated?.hasStartedServices == false {
      memory.running[existing: containerNumber].simulated?.hasStartedWorkers = false
      decideBehavior(of: containerNumber)
      determineServersToRun(of: containerNumber, at: now)
    }
    rescheduleContainerTimer(containerNumber)
  }

  /// Returns the server to run in place of a start command that cannot be simulated. This is the image's main program
  /// if that program is a server, and otherwise a generic server.
  private mutating func fallbackServerCommand(for containerNumber: ContainerNumber) -> ResolvedCommand {
    let persona = persona(of: containerNumber).value
    if let main = persona.binaries.first?.program, main.value.ending == .serve { return .program(main) }
    let startup = standInBehavior(of: containerNumber)?.startup ?? .zero
    return .program(Shared(SimulatedProgram(prologue: [.pause(startup), .print("started")])))
  }

  /// Lets a job end whose program the lab does not know. A stand-in would serve for ever.
  func endStandInsOfJob(in launch: inout ResolvedCommand, and persona: inout Persona) {
    let text = "nothing ran, because the lab does not know the program of this job"
    let steps: [SimulatedProgramStep] = [
      .gap(Gap(.skippedStep, text)), .writeError("swarmlab: " + text), .pause(.seconds(1)),
    ]
    let ending = Shared(SimulatedProgram(prologue: steps, ending: .exit(0), onStop: .none))
    if case .program(let program) = launch {
      let isGeneric: Bool = persona.usesGenericServer && persona.isServerProgram(program)
      if isGeneric || program == persona.fallbackProgram { launch = .program(ending) }
    }
    if persona.usesGenericServer { persona = persona.replacingServers(with: ending) }
    persona.fallbackProgram = ending
  }

  // MARK: Health checks

  /// Returns the exit code to report for a health check that the simulator could not run. The code is 0 if the
  /// container's server is responsive. Returns nil if the check's actual exit code should be used.
  mutating func exitCodeForUnrunnableProbe(
    of containerNumber: ContainerNumber, probe: HealthProbe, actualExitCode code: Int32
  )
    -> Int32?
  {
    let hasTimedOut = code == -1 && probe.hasBegun
    switch disk.containers[existing: containerNumber].kind {
    case .real: return nil
    case .simulated: if hasTimedOut { return nil }
    }
    var reason = code == 0 ? nil : gapThatFailedHealthCheck(probe, of: containerNumber)
    if standInBehavior(of: containerNumber) != nil {
      reason = probe.missingFeature ?? placeholderScriptMessage(for: probe.command, in: containerNumber) ?? reason
      if reason == nil, code != 0 {
        reason = Self.launchFailureReason(forExitCode: code)
        if reason == nil, probe.command.contains(where: { $0.includes("https://") }) { reason = "TLS is not modelled" }
        if reason == nil, lookUpPersonaReadOnly(of: containerNumber).runsAnything, Self.examinesOutput(probe.command) {
          reason = "it examines an answer, and a stand-in's answers are made up"
        }
      }
    } else if code == 0, let gap = probe.gaps.first {
      memory.running[existing: containerNumber].simulated?.substitutions.healthCheckReason = gap
    }
    if reason == nil, code != 0 { reason = guessThatFailedHealthCheck(probe, of: containerNumber, exitCode: code) }
    guard let reason else { return nil }
    let shownReason = capturedHealthCheckReason(for: probe.command) ?? reason
    memory.running[existing: containerNumber].simulated?.substitutions.healthCheckReason = shownReason
    if standInBehavior(of: containerNumber) == nil { return seemsHealthy(containerNumber) ? 0 : 1 }
    let run = memory.running[existing: containerNumber]
    return run.hungAt == nil && run.hasFinishedStarting ? 0 : 1
  }

  // MARK: Reasons

  private static func examinesOutput(_ commandLine: [String]) -> Bool {
    let script = commandLine.joined(separator: " ")
    let words = script.split { !$0.isLetter }
    let filters: [Substring] = ["grep", "egrep", "fgrep", "jq", "awk", "cmp", "diff"]
    return script.includes("$(") || script.contains("`") || words.contains(where: filters.contains)
  }

  private static func launchFailureReason(forExitCode code: Int32) -> String? {
    code == 126 || code == 127 ? "exit code \(code)" : nil
  }

  /// Returns an error message if the command line runs a script whose file is only a placeholder, because the
  /// experiment lacks the real script. Otherwise returns nil.
  private func placeholderScriptMessage(for commandLine: [String], in containerNumber: ContainerNumber) -> String? {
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
