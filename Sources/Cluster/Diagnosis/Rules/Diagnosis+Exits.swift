import Causes
import EngineTypes
import ServiceReading
import SimBase
import SwarmModel

/// Rules for programs that started and ended: health checks, kills, and exits with their last log lines.
extension Diagnosis {
  func describeExit(_ group: FailureGroup) -> Finding {
    let service = group.service
    if group.failure.kind == .unhealthy || wasStoppedForHealth(group) { return describeUnhealthy(group) }
    if group.failure.kind == .killed || group.tasks.contains(where: { $0.container?.isOOMKilled == true }) {
      return describeKill(group)
    }
    if group.failure.kind == .containerLost {
      return group.finding(
        .tasksFail, "\(group.phrase) lost the container: the engine has restarted, or someone removed it.")
    }
    let lines = Self.tellingLines(of: group.sample.log)
    let quotes =
      group.sample.log.isEmpty && evidence.source != .capture ? [] : [service.quoteLog(lines, of: group.sample)]
    guard let code = group.failure.exitCode, code != 0 else {
      var message = "\(group.phrase) ended with exit code 0"
      let run = longestRun(of: group.tasks, in: service)
      if service.lifetime == .unknown, !service.limitsRestarts, run > Self.shortestWork {
        message +=
          " after up to \(run.inWords). That is fine for a worker that ends at a limit, and Swarm starts it again."
        var finding = group.finding(.programEnds, message, quotes: quotes)
        finding.ownSeverity = .doubt
        return finding
      }
      message +=
        service.limitsRestarts
        ? "." : ", and Swarm starts it again and again. A service's program must stay in the foreground."
      if service.imageConfig.isNull, group.tasks.allSatisfy({ $0.container == nil }),
        longestRun(of: group.tasks, in: service) > .seconds(2)
      {
        message += " If the image has a health check, a failing one can also end a task with code 0."
      }
      let advice = Remedy.advice("Run the program in the foreground. For work that ends, use --mode replicated-job.")
      return group.finding(.programEnds, message, quotes: quotes, remedies: [advice])
    }
    var message =
      "\(group.phrase) ended with exit code \(code)\(Self.exitCodeMeanings.first { $0.key == code }.map { ", " + $0.value } ?? "")."
    if let deadlock = nameDeadlock(of: service) {
      let advice = Remedy.advice("Let the program retry the name, and let the check pass without it.")
      return group.finding(
        .unhealthy, "\(message) \(deadlock)", quotes: quotes, remedies: [advice, service.uncheckedRemedy])
    }
    let dataHint: LogHint? = LogHint.misplacedDataHint(group.sample.log.map(\.text))
    guard let hint = dataHint ?? LogHint(Self.lastError(in: group.sample.log), of: service) else {
      if !lines.isEmpty { message += " Its last log lines should say why." }
      return group.finding(.nonZeroExit, message, quotes: quotes)
    }
    return group.finding(hint.kind, "\(message) \(hint.message)", quotes: quotes, remedies: hint.remedies)
  }

  /// Source: the shell's convention of 126, 127, and 128 plus the signal's number.
  private static let exitCodeMeanings: KeyValuePairs<Int, String> = [
    126: "for a command that cannot be executed", 127: "for a command that was not found",
    132: "for an illegal instruction (SIGILL): the program needs another CPU", 134: "for an abort (SIGABRT)",
    139: "for a segmentation fault (SIGSEGV)", 143: "for SIGTERM, which Swarm did not send",
  ]

  /// A program that ends sooner has probably gone into the background, or had nothing to run.
  private static let shortestWork: Duration = .seconds(15)

  private static let errorWords: [String] = [
    "error", "fatal", "panic", "exception", "emerg", "fail", "denied", "cannot", "can't", "must ", "not ",
  ]

  /// Returns the last error with the lines after it, or else the last line. A program has survived its earlier errors.
  private static func lastError(in log: [ObservedLine]) -> [String] {
    let lines = log.map(\.text)
    let start = lines.lastIndex { line in
      // An indented line continues a message or a stack trace.
      let text = line.lowercased()
      let words = text.split { !$0.isLetter }
      return text.first?.isWhitespace == false && text.includes(anyOf: errorWords)
        && !words.contains { ["info", "notice", "warn", "warning"].contains($0) }
    }
    return Array(lines.suffix(start.map { lines.count - $0 } ?? 1))
  }

  /// Returns the last lines, and before them the last ones that look like errors.
  static func tellingLines(of log: [ObservedLine]) -> [String] {
    let errors = log.indices.filter { log[$0].text.lowercased().includes(anyOf: errorWords) }
    let chosen = Set(errors.prefix(2) + errors.suffix(1) + log.indices.suffix(errors.isEmpty ? 3 : 1))
    return chosen.sorted().map { log[$0].text }
  }

  // MARK: Kills

  private func describeKill(_ group: FailureGroup) -> Finding {
    let service = group.service
    let limit = service.spec.task.resources?.limits?.memoryBytes ?? 0
    let inspected = group.tasks.filter { $0.container != nil }
    let proof = inspected.first { $0.container?.isOOMKilled == true }
    let task = proof ?? inspected.first ?? group.tasks[0]
    let check = Finding.Quote.docker(
      "inspect", "--format", "{{.State.OOMKilled}}", task.shortContainerID, on: task.node,
      prints: task.container.map { ["\($0.isOOMKilled)"] } ?? [])
    let killed = "\(group.phrase) \(group.tasks.count == 1 ? "was" : "were") killed"
    if proof == nil, !inspected.isEmpty {
      let message = "\(killed) with SIGKILL by someone or something on the node, or ended with the code 137."
      return group.finding(.killed, message, quotes: [check])
    }
    guard service.isSpecKnown else {
      return group.finding(
        .killed, "\(killed) with SIGKILL, perhaps at a memory limit of that version.", quotes: [check])
    }
    guard limit > 0 else {
      let message = "\(killed)\(proof == nil ? " with SIGKILL, perhaps" : "") because the node ran out of memory."
      let advice = Remedy.advice(
        "Give the services on that node memory limits and reservations, or give it more memory.")
      return group.finding(.killed, message, quotes: [check], remedies: [advice])
    }
    let mebibytes = min(limit >> 20, 1 << 30)
    let raises = [2, 4, 16].map { factor in
      service.remedy(.limitMemory(mebibytes: mebibytes * factor), "Raise the limit.")
        .costing("Each task may take more of its node's memory; a leak only lasts longer.")
    }
    let message = "\(killed)\(proof == nil ? ", most likely" : "") at the memory limit of \(mebibytes) MiB."
    let advice = Remedy.advice("If its use of memory grows without end, no limit helps: the program must be corrected.")
    return group.finding(.killed, message, quotes: [check], remedies: raises + [advice])
  }

  // MARK: Health checks

  /// A program that shuts down cleanly on SIGTERM ends with code 0 after its health check has failed, and its task then
  /// says nothing of the check. Only the container does, or else the time for which it ran.
  ///
  /// Source: moby/moby `daemon/cluster/executor/container/controller.go`.
  private func wasStoppedForHealth(_ group: FailureGroup) -> Bool {
    guard group.failure.kind == .programEnded else { return false }
    let inspected = group.tasks.compactMap(\.container)
    // A container that has stopped counts as unhealthy, so its last check must have failed too.
    if !inspected.isEmpty { return inspected.contains { $0.isUnhealthy && $0.healthOutput != nil } }
    guard let check = group.service.healthCheck else { return false }
    let retries = check.retries > 0 ? check.retries : 3
    let shortest = (check.interval > .zero ? check.interval : .seconds(30)) * retries
    return longestRun(of: group.tasks, in: group.service) >= shortest
  }

  private func describeUnhealthy(_ group: FailureGroup) -> Finding {
    let service = group.service
    let endedCleanly = group.failure.kind == .programEnded
    let neverPassed = group.tasks.allSatisfy(\.endedWhileStarting) || endedCleanly || evidence.source == .capture
    let isInferred = endedCleanly && group.tasks.allSatisfy { $0.container == nil }
    var message =
      group.phrase + (isInferred ? " ended with code 0, and" : "") + (group.tasks.count == 1 ? " was" : " were")
    message += "\(isInferred ? " most likely" : "") stopped as unhealthy: the health check "
    if let command = service.printableHealthCommand, command.count <= 80 { message += "`\(command)` " }
    message += neverPassed ? "fails." : "passed at first, and then began to fail."
    let (reason, quotes, cures) = examineHealthCheck(of: service)
    var remedies = cures
    if let reason {
      message += " " + reason
    } else if neverPassed {
      let period = service.healthCheck?.startPeriod ?? .zero
      message +=
        " The check is wrong, or the program needs longer to start than its start period of \(period) and its retries allow."
      let longer = max(.minutes(5), period * 2)
      remedies.append(
        service.remedy(.healthStartPeriod(longer), "Give the program time to start.")
          .costing("A task that hangs at its start is noticed only after \(longer)."))
    }
    remedies.append(service.uncheckedRemedy)
    let lines = Self.tellingLines(of: group.sample.log).suffix(reason == nil ? 2 : 0)
    let log = lines.isEmpty ? [] : [service.quoteLog(Array(lines), of: group.sample)]
    var finding = group.finding(.unhealthy, message, quotes: quotes + log, remedies: remedies)
    finding.settlingTime = .minutes(6)
    return finding
  }

  /// Looks for what is wrong with the check itself, in its output and in the ports that the program has opened.
  func examineHealthCheck(of service: ObservedService) -> (reason: String?, quotes: [Finding.Quote], remedies: [Remedy])
  {
    let mask = CredentialMask(service)
    let command = service.printableHealthCommand ?? ""
    let tasks = service.tasks.filter(\.isCurrent)
    guard
      let task = tasks.first(where: { $0.container?.healthOutput != nil })
        ?? tasks.first(where: { $0.containerID != nil })
    else { return (nil, [], []) }
    let output = task.container?.healthOutput ?? ""
    let format = "{{range .State.Health.Log}}{{.Output}}{{end}}"
    let lines = output.split(separator: "\n").suffix(2).map { mask.masking(String($0)) }
    let quotes = [
      Finding.Quote.docker("inspect", "--format", format, task.shortContainerID, on: task.node, prints: lines)
    ]
    func correct(_ old: String, to new: String) -> [Remedy] {
      guard command.includes(old) else { return [] }
      return [service.remedy(.healthCommand(command.replacing(old, with: new)), "Correct the check.")]
    }
    if let deadlock = nameDeadlock(of: service) {
      return (
        deadlock, quotes,
        [.advice("Let the check test only its own container, at 127.0.0.1, and let the program retry names.")]
      )
    }
    if let needed = missingDependencies(of: service).first {
      return ("It needs \(needed), which has no running task.", quotes, [])
    }
    if output.includes(anyOf: [
      ": not found", "command not found", "executable file not found", "no such file or directory",
    ]) {
      let url = command.split(separator: " ").first {
        $0.hasPrefix("http") || $0.hasPrefix("localhost") || $0.hasPrefix("127.")
      }
      let cures = command.hasPrefix("curl") ? url.map { correct(command, to: "wget -q -O /dev/null \($0)") } : nil
      return (
        "The image lacks the program that the check runs.", quotes,
        (cures ?? []) + [.advice("Use a program that the image has.")]
      )
    }
    let listening = tasks.lazy.compactMap(\.listeningPorts).first { !$0.isEmpty } ?? []
    let address = ["localhost", "127.0.0.1"].lazy.compactMap { host in command.suffix(after: host).map { (host, $0) } }
      .first
    if let (host, rest) = address, let right = listening.first.map(UInt32.init) ?? service.exposedPorts.first {
      let given = rest.hasPrefix(":") ? String(rest.dropFirst().prefix(while: \.isNumber)) : nil
      let asked = UInt32(
        given ?? (command.includes(anyOf: ["wget", "curl"]) && !command.includes("https") ? "80" : ""))
      let cures = correct(host + (given.map { ":" + $0 } ?? ""), to: "\(host):\(right)")
      if let asked, !listening.isEmpty, !listening.contains(where: { $0 == asked }) {
        return ("It asks port \(asked), and the program listens on \(right).", quotes, cures)
      }
      if let asked, listening.isEmpty, !service.exposedPorts.contains(asked), !service.mayChoose(asked) {
        return ("It asks port \(asked), and the image declares port \(right).", quotes, cures)
      }
    }
    if command.includes("localhost"),
      output.includes("[::1]") || command.includes("wget") && !listening.isEmpty && output.includes("refused")
    {
      return (
        "It takes localhost for ::1, and the program listens only on IPv4.", quotes,
        correct("localhost", to: "127.0.0.1")
      )
    }
    if output.includes("exceeded timeout") {
      return (
        "The check gets no answer within its timeout.", quotes,
        [.advice("Find out why the program hangs, or raise --health-timeout.")]
      )
    }
    return (nil, quotes, [])
  }
}

extension ObservedService {
  /// The command of its health check; nil if there is none, or if it may hold a credential.
  fileprivate var printableHealthCommand: String? {
    guard let command = healthCheck?.test.dropFirst().joined(separator: " ") else { return nil }
    let isHarmless =
      CredentialMask(self).masking(command) == command
      && !command.includes(anyOf: [" -a", " -p", " -P", " -u", " -H", "--user", "--header", "[hidden-"])
    return isHarmless ? command : nil
  }

  fileprivate var uncheckedRemedy: Remedy {
    remedy(.removeHealthCheck, "Switch the check off until it is corrected.", cost: .lastResort)
      .costing("Tasks get requests before they are ready, and one that hangs is not replaced.")
  }
}

extension Finding {
  /// Takes in what a cure has shown about the cause.
  package mutating func learn(from cure: [Remedy]) {
    guard cause.kind == .unhealthy, cure.contains(where: \.change.setsHealthStartPeriod) else { return }
    cause.kind = .slowStart
    cause.evidence += " It is a slow start: given time, the check passes."
  }
}
