import DockerCLI
import EngineTypes
import SimBase

/// Waits until services are healthy, completed or running, polling all of them every half second.
///
/// Source: docker/compose `pkg/compose/convergence.go` (`waitDependencies`).
struct ServiceDependencyWaiter {
  let call: ComposeInvocation
  let project: ComposeProject
  let progress: ComposeProgressDisplay
  var onPoll: () throws(CLIError) -> Void = {}
  var timeout: Duration?
  /// Whether the wait is for all of the project's services (`--wait`), instead of one service's dependencies. This
  /// selects the timeout message.
  var isForAll = false

  private struct PendingDependency {
    var name: String
    var dependency: ServiceDependency
    var replicas: [ComposeContainer]
  }

  private enum ConditionStatus { case waiting, done(String), failed(String, skips: String) }

  init(
    call: ComposeInvocation, project: ComposeProject, progress: ComposeProgressDisplay,
    meanwhile: @escaping () throws(CLIError) -> Void = {}
  ) {
    self.call = call
    self.project = project
    self.progress = progress
    self.onPoll = meanwhile
  }

  /// Waits until every dependency meets its condition. Throws at the first required dependency that fails.
  func waitForDependencies(
    _ dependencies: SortedMap<String, ServiceDependency>, ofService dependant: String,
    amongContainers replicas: [ComposeContainer]
  ) throws(CLIError) {
    var waits: [PendingDependency] = []
    for (name, dependency) in dependencies where dependency.condition != "service_started" {
      guard let service = project.services[name], service.scale > 0 else { continue }
      let own = replicas.filter { $0.service == name && !$0.isOneOff }
      for replica in own { progress.reportContainer(named: replica.name, status: "Waiting") }
      if own.isEmpty {
        let text = "\(dependant) is missing dependency \(name)"
        if dependency.isRequired { throw CLIError(text) }
        call.notices.warn(text)
      } else {
        waits.append(PendingDependency(name: name, dependency: dependency, replicas: own))
      }
    }
    let end = timeout.map { call.session.now + $0 }
    while !waits.isEmpty {
      for _ in 0..<5 {
        call.engine.sleep(.milliseconds(100))
        progress.redrawElapsedTimes()
      }
      try onPoll()
      if call.session.host.isInterrupted { throw CLIError("", status: 130) }
      var left: [PendingDependency] = []
      for wait in waits { if try !checkAndReportIfConditionIsMet(of: wait) { left.append(wait) } }
      waits = left
      if let end, !waits.isEmpty, call.session.now > end {
        throw CLIError(
          isForAll ? "application not healthy after \(timeout ?? .zero)" : "timeout waiting for dependencies")
      }
    }
  }

  private func checkAndReportIfConditionIsMet(of wait: PendingDependency) throws(CLIError) -> Bool {
    func reportStatus(_ status: String, state: ComposeProgressDisplay.ResourceProgressState) {
      for replica in wait.replicas { progress.reportContainer(named: replica.name, status: status, state: state) }
    }
    switch try checkCondition(of: wait) {
    case .waiting: return false
    case .done(let status): reportStatus(status, state: .done)
    case .failed(let message, let skips):
      if wait.dependency.isRequired {
        reportStatus(wait.dependency.condition == "service_completed_successfully" ? message : "Error", state: .failed)
        throw CLIError(message)
      }
      reportStatus("Skipped: optional dependency \(skips)", state: .warning)
      call.notices.warn("optional dependency \(skips)")
    }
    return true
  }

  private func checkCondition(of wait: PendingDependency) throws(CLIError) -> ConditionStatus {
    let name = wait.name.goQuoted
    for replica in wait.replicas {
      let container = try call.engine.get("/containers/\(replica.id)/json")
      let state = container["State"]
      let status = state["Status"].string ?? ""
      let code = state["ExitCode"].int ?? 0
      if wait.dependency.condition == "service_completed_successfully" {
        if status != "exited" { continue }
        let message = "\(name) didn't complete successfully: exit \(code)"
        return code == 0 ? .done("Exited") : .failed("service \(message)", skips: message)
      }
      let isLenient = wait.dependency.condition == "running_or_healthy"
      func makeFailedStatus(reason: String) -> ConditionStatus {
        let message = "container \(replica.name) \(reason)"
        return .failed(
          isLenient ? message : "dependency failed to start: \(message)", skips: "\(name) failed to start: \(message)")
      }
      if status == "exited" { return makeFailedStatus(reason: "exited (\(code))") }
      if isLenient, container["Config"]["Healthcheck"]["Test"].isNull {
        if status != "running" { return .waiting }
        continue
      }
      switch state["Health"]["Status"].string {
      case "healthy": continue
      case "unhealthy": return makeFailedStatus(reason: "is unhealthy")
      case "starting": return .waiting
      case nil: return makeFailedStatus(reason: "has no healthcheck configured")
      case let other?: return makeFailedStatus(reason: "had unexpected health status \(other.goQuoted)")
      }
    }
    return wait.dependency.condition == "service_completed_successfully" ? .waiting : .done("Healthy")
  }
}
