import EngineTypes
import Shell
import SimBase
import SimServers
import Workloads

/// What a start script or a health check has met that the real image has and the lab lacks.
struct ScriptGaps: Sendable {
  /// The first such thing. It is reported.
  var first: String?
  /// The first such thing whose output or status the script got to see.
  var examined: String?
  /// Whether it was a script's last command, which might have run for ever.
  var endedScript = false
  /// How often it was part of a loop's condition, as in `until TOOL; do sleep 1; done`.
  var loopConditionCount = 0
  /// Whether the script has also run a command that the real image lacks. Its failure is then the user's.
  var hasRunAbsentCommand = false

  /// The reason for which a failure of the script does not count; nil if it counts.
  var reasonToIgnoreFailure: String? { hasRunAbsentCommand ? nil : examined ?? first }
}

/// Keeps a gap of the lab from looking like a fault of the user's start script or health check.
///
/// A start script goes on without a program that the lab lacks, and a stand-in serves if the script then fails. A health
/// check that a gap may have failed passes while the server serves. All of this is reported.
extension Engine {
  /// Returns whether a command's first word names a program that the lab does not model, and that the real image has or
  /// may have. A node answers such a command with a hint instead. A user at `docker exec` gets Docker's answer, unless
  /// the program is certainly there.
  mutating func isUnmodelledTool(_ word: String, in containerNumber: ContainerNumber, isExec: Bool) -> Bool {
    if isNodeContainer(containerNumber) { return false }
    if persona(of: containerNumber).value.hasUnmodelledTool(invokedAs: word) { return true }
    return !isExec && mayBeInstalled(word, in: containerNumber)
  }

  /// Ends a command whose program the lab knows by its name only.
  mutating func answerUnmodelledCommand(
    _ command: ExternalCommand, named name: String, processID: ExternalProcessID, for owner: ContainerProcessKey,
    in containerNumber: ContainerNumber
  ) -> [ProcessInput] {
    let persona: Persona = persona(of: containerNumber).value
    let isCertain: Bool =
      persona.canRunAsExternalCommand(command.arguments) || persona.hasUnmodelledTool(invokedAs: command.arguments[0])
    let reason: String = isCertain ? "\(name) is not modelled" : "the lab does not know whether it has \(name)"
    recordMissingTool(
      reason, of: owner, in: containerNumber, isResultExamined: command.isResultExamined,
      isInLoopCondition: command.isInLoopCondition)
    memory.buildSteps.update(containerNumber) { $0.append(SkippedCommand(command.arguments)) }
    if owner == .probe(containerNumber) { return [.ended(processID, seemsHealthy(containerNumber) ? 0 : 1)] }
    if owner == .main(containerNumber) {
      if command.isLast { updateScriptGaps(of: owner) { $0.endedScript = true } }
      let isJob: Bool = disk.containers[existing: containerNumber].task?.value.isJob == true
      if isJob && !isCertain || goesOn(without: command, in: containerNumber) {
        let text = Persona.skippedStepMessage(tool: name) + "\n"
        return [.wrote(processID, .error, Array(text.utf8)), .ended(processID, 0)]
      }
    }
    let advice: String = conversionAdvice(in: containerNumber)
    guard isCertain else {
      let text: String = "\(name): not found, but a step that the lab has skipped may have installed it\(advice)\n"
      return [.wrote(processID, .error, Array(text.utf8)), .ended(processID, 127)]
    }
    let text =
      ["nano", "vi", "vim"].contains(name)
      ? "\(name): editors are not simulated here; use `cat >FILE <<EOF` or `sed -i`, or edit the file outside and `docker cp` it\n"
      : "\(name): the lab knows this program by its name only, and cannot do what it does\(advice)\n"
    return [.wrote(processID, .error, Array(text.utf8)), .ended(processID, 1)]
  }

  /// Ends an interpreter without arguments, which would read its program from standard input.
  mutating func skipInterpreter(
    _ command: ExternalCommand, named name: String, processID: ExternalProcessID, for owner: ContainerProcessKey,
    in containerNumber: ContainerNumber
  ) -> [ProcessInput] {
    recordUnrunnableCommand(reason: "\(name) is not modelled", of: owner)
    let settings: ContainerConfig = disk.containers[existing: containerNumber].config.value
    let isContainersCommand: Bool =
      owner == .main(containerNumber) && settings.commandLine.last == command.arguments.first
    // Without input, the real one ends at once too.
    if isContainersCommand, !settings.openStdin { return [.ended(processID, 0)] }
    report(Gap(.skippedStep, "the lab has skipped \(name)"), of: owner, in: containerNumber)
    let text: String = Persona.skippedStepMessage(tool: name) + conversionAdvice(in: containerNumber) + "\n"
    return [.wrote(processID, .error, Array(text.utf8)), .ended(processID, 0)]
  }

  /// A node's own programs stay simulated in a converted lab.
  func conversionAdvice(in containerNumber: ContainerNumber) -> String {
    config.real == nil && !isNodeContainer(containerNumber) ? RealContainerAdvice.clause : ""
  }

  private mutating func goesOn(without command: ExternalCommand, in containerNumber: ContainerNumber) -> Bool {
    if memory.buildSteps.contains(containerNumber) { return true }
    return !command.isLast && standInBehavior(of: containerNumber) == nil && isMeantToKeepRunning(containerNumber)
  }

  /// Returns whether a container is a service, as opposed to a job or a command whose user waits for its result.
  func isMeantToKeepRunning(_ containerNumber: ContainerNumber) -> Bool {
    let container = disk.containers[existing: containerNumber]
    if let task = container.task { return !task.value.isJob }
    return container.host.value.restartPolicy.name != .no || container.config.value.healthCheck?.command != nil
      || container.config.value.labels["com.docker.compose.oneoff"] == "False"
      || !container.boundPorts.isEmpty && hasUnreadProgram(containerNumber)
  }

  private func hasUnreadProgram(_ containerNumber: ContainerNumber) -> Bool {
    hasGuessedImage(containerNumber) || lookUpPersonaReadOnly(of: containerNumber).mayStartUnreadProgram
  }

  /// Returns the gap for which a service's start script may have ended; nil if its exit counts.
  func gapThatEndedStartScript(of containerNumber: ContainerNumber, exitCode: Int32) -> String? {
    guard let gaps = memory.running[existing: containerNumber].simulated?.substitutions.startScript, gaps.first != nil,
      isMeantToKeepRunning(containerNumber)
    else { return nil }
    let container = disk.containers[existing: containerNumber]
    // A script that ends in `exit 1` fails with or without its skipped steps, unless one of them chose its path.
    let script = container.config.value.commandLine.last ?? ""
    if gaps.examined == nil, ScriptOutline.finalExitStatus(of: script) == exitCode { return nil }
    let wouldRestart =
      container.task?.value.restartsAfterSuccess
      ?? [.always, .unlessStopped].contains(container.host.value.restartPolicy.name)
    return exitCode != 0 || gaps.endedScript && wouldRestart ? gaps.reasonToIgnoreFailure : nil
  }

  /// Records that a command has failed on something that the real tool can do. `message` may end with a remedy.
  mutating func recordMissingTool(
    _ message: String, of owner: ContainerProcessKey, in containerNumber: ContainerNumber,
    isResultExamined: Bool = true,
    isInLoopCondition: Bool = false
  ) {
    let reason: String = Gap(refusal: message).text
    report(
      Gap(isNodeContainer(containerNumber) ? .missingMachineTool : .missingTool, reason), of: owner, in: containerNumber
    )
    recordUnrunnableCommand(reason: reason, of: owner)
    updateScriptGaps(of: owner) { gaps in
      gaps.first = gaps.first ?? reason
      if isResultExamined { gaps.examined = gaps.examined ?? reason }
      if isInLoopCondition { gaps.loopConditionCount += 1 }
    }
  }

  /// Records a command that is not found. That is a gap if the real image may have it.
  mutating func recordAbsentCommand(_ word: String, of owner: ContainerProcessKey, in containerNumber: ContainerNumber)
  {
    let name: String = word.split(separator: "/").last.map(String.init) ?? ""
    if owner != .probe(containerNumber), realImageMayHave(command: word, in: containerNumber) {
      return recordMissingTool(
        "the lab does not know whether it has \(name)", of: owner, in: containerNumber, isResultExamined: false)
    }
    recordUnrunnableCommand(reason: "\(name): not found", of: owner)
    updateScriptGaps(of: owner) { $0.hasRunAbsentCommand = true }
  }

  mutating func updateScriptGaps(of owner: ContainerProcessKey, _ change: (inout ScriptGaps) -> Void) {
    switch owner {
    case .main(let number):
      memory.running.update(number) { run in
        guard var gaps = run.simulated?.substitutions.startScript else { return }
        change(&gaps)
        run.simulated?.substitutions.startScript = gaps
      }
    case .probe(let number):
      memory.running.update(number) { run in
        guard var gaps = run.probe?.gaps else { return }
        change(&gaps)
        run.probe?.gaps = gaps
      }
    case .exec: break
    }
  }

  /// Returns the gap for which a health check may have failed; nil if its failure counts.
  func gapThatFailedHealthCheck(_ probe: HealthProbe, of containerNumber: ContainerNumber) -> String? {
    if probe.gaps.hasRunAbsentCommand || probe.process == nil { return nil }
    // Unless a check examines a gap's result, that gap cannot be what makes it fail.
    if let examined = probe.gaps.examined { return examined }
    if memory.running[existing: containerNumber].simulated?.substitutions.startReason != nil,
      standInBehavior(of: containerNumber) == nil
    {
      return "it checks a program for which a stand-in serves"
    }
    guard runsModelledServer(containerNumber) else { return nil }
    let words = probe.command.flatMap { $0.split { $0.isWhitespace || "\"'()<;|&".contains($0) } }.map(String.init)
    let runtimeFile = words.first { word in
      ["/run/", "/var/"].contains(where: word.hasPrefix) && [".pid", ".sock"].contains(where: word.hasSuffix)
        && readFile(at: word, in: containerNumber) == nil
    }
    if let runtimeFile { return "a server's \(runtimeFile) is not modelled" }
    let listsSockets = words.contains { ["netstat", "ss"].contains($0) || $0.hasPrefix("/proc/net/") }
    let hasUnknownPorts = lookUpPersonaReadOnly(of: containerNumber).usesGenericServer
    return listsSockets && hasUnknownPorts ? "the ports of an unknown program are not modelled" : nil
  }

  /// Returns the verdict of a health check that the lab cannot run: the container is not hung, and any server that its
  /// command names has started.
  func seemsHealthy(_ containerNumber: ContainerNumber) -> Bool {
    guard let run = memory.running[containerNumber], run.hungAt == nil, let process = run.simulated?.process else {
      return false
    }
    if process.isServing || process.isStarting { return process.isServing }
    let commandLine = disk.containers[existing: containerNumber].config.value.commandLine
    let words = commandLine.flatMap { $0.split { $0.isWhitespace || $0 == ";" } }.map(String.init)
    let servers = lookUpPersonaReadOnly(of: containerNumber).binaries.filter { $0.program.value.ending == .serve }
    return !servers.contains { $0.names.contains(where: words.contains) }
  }

  /// Returns whether the model of a server runs in a container. The real server has processes and files of its own.
  func runsModelledServer(_ containerNumber: ContainerNumber) -> Bool {
    memory.running[containerNumber]?.simulated?.process?.isServing == true
      && !serversAndWorkers(of: containerNumber).isEmpty
  }
}
