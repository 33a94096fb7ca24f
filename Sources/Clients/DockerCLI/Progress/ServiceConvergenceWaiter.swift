import EngineTypes
import SimBase

/// Waits until a service has converged, and shows its progress.
///
/// The service, its up-to-date tasks and the nodes are polled every 200 ms. The wait ends when all tasks have run for
/// the update monitor period, when the update is completed or paused, or when the user interrupts.
///
/// Source: docker/cli `cli/command/service/progress/progress.go`.
struct ServiceConvergenceWaiter {
  private let session: CLISession
  private let engine: DaemonClient
  /// The service's name or ID as the user typed it. It is shown in the message that ends the wait.
  private let service: String
  private var printer: ProgressPrinter
  private var updater: (any TaskProgressDisplay)?
  private var isConverged = false
  private var convergedAt: Timestamp?
  private var monitor = Duration.seconds(5)
  private var isRollingBack = false
  /// The message to print once a rollback has converged.
  private var rollbackMessage: String?

  init(of service: String, in session: CLISession, isQuiet: Bool) {
    self.service = service
    self.session = session
    engine = session.daemonClient()
    printer = ProgressPrinter(session: session, isQuiet: isQuiet)
  }

  /// Waits until the service has converged. Throws if its update or rollback is paused.
  mutating func waitUntilConverged() throws(CLIError) {
    while true {
      let path = "/services/\(pathEscaped(service))"
      let object = try engine.get(path, query: ["insertDefaults": "false"])
      if let duration = object["Spec"]["UpdateConfig"]["Monitor"].int, duration != 0 {
        monitor = .nanoseconds(duration)
      }
      if updater == nil { updater = try makeTaskProgressDisplay(forService: object) }
      if try trackUpdateReturningIsComplete(object["UpdateStatus"]) { return }
      if isConverged, let since = convergedAt, engine.now - since >= monitor {
        printer.showStatus(id: "verify", status: "Service \(service) converged")
        if let rollbackMessage { printer.printLine(id: "rollback", status: rollbackMessage) }
        return
      }
      isConverged = try showProgressAndCheckConvergence(ofService: object)
      if isConverged, !object["JobStatus"].isNull {
        printer.printLine(id: "", status: "job complete")
        return
      }
      showVerificationCountdown()
      if session.host.isInterrupted {
        if !isConverged {
          printer.printLine(id: "", status: "Operation continuing in background.")
          printer.printLine(id: "", status: "Use `docker service ps \(service)` to check progress.")
        }
        return
      }
      engine.sleep(.milliseconds(200))
    }
  }

  /// Records whether the service is rolling back, according to its `UpdateStatus`. Returns true if the update has
  /// completed and the wait should end. Throws if the update or rollback is paused.
  private mutating func trackUpdateReturningIsComplete(_ status: JSON) throws(CLIError) -> Bool {
    let message = status["Message"].string ?? ""
    switch status["State"].string ?? "" {
    case "updating": isRollingBack = false
    case "completed": return !isConverged
    case "paused": throw CLIError("service update paused: \(message)")
    case "rollback_started":
      if !isRollingBack, !message.isEmpty { printer.showStatus(id: "rollback", status: message) }
      isRollingBack = true
    case "rollback_paused": throw CLIError("service rollback paused: \(message)")
    case "rollback_completed":
      if !isConverged { rollbackMessage = message }
      isRollingBack = true
    default: break
    }
    return false
  }

  /// Fetches tasks and nodes and shows their progress. Returns whether the service has converged.
  private mutating func showProgressAndCheckConvergence(ofService object: JSON) throws(CLIError) -> Bool {
    let filters = APIListFilters(("service", object["ID"].string ?? service), ("_up-to-date", "true"))
    let tasks = try engine.get("/tasks", query: filters.query).array ?? []
    var activeNodes = Set<String>()
    for node in try engine.get("/nodes").array ?? [] where node["Status"]["State"].string != "down" {
      activeNodes.insert(node["ID"].string ?? "")
    }
    let states = tasks.map(DisplayedTaskStatus.init)
    return try updater?.showProgressAndCheckConvergence(
      service: object, tasks: states, activeNodes: activeNodes, isRollingBack: isRollingBack, printer: &printer) ?? true
  }

  /// Shows how much longer the service's tasks must keep running to count as stable, or reports that a task failed
  /// during that period.
  private mutating func showVerificationCountdown() {
    guard isConverged else {
      if convergedAt != nil { printer.showStatus(id: "verify", status: "Detected task failure") }
      convergedAt = nil
      return
    }
    let since = convergedAt ?? engine.now
    convergedAt = since
    // Subtracts 1 ns, as a real clock always advances between reads, so that the first line says 5 seconds and not 6.
    let left = monitor - (engine.now - since) - .nanoseconds(1)
    if left >= .zero {
      printer.showStatus(id: "verify", status: "Waiting \(left.seconds + 1) seconds to verify that tasks are stable...")
    }
  }
}
