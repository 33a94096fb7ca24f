import DockerCLI
import EngineTypes
import SimBase

/// Stops and removes containers concurrently, and shows their progress.
///
/// Source: docker/compose `pkg/compose/down.go`.
struct ContainerStopperAndRemover {
  let engine: DaemonClient
  let progress: ComposeProgressDisplay
  /// Seconds until a container is killed; nil uses the container's own stop timeout.
  var timeout: String?

  /// Stops containers. A container that is not running counts as stopped.
  func stop(_ replicas: [ComposeContainer]) throws(CLIError) {
    if replicas.isEmpty { return }
    progress.reportInitialStatus(ofContainers: replicas.map(\.name), status: "Stopping")
    let query: URLQueryParameters = timeout.map { ["t": $0] } ?? [:]
    try sendRequestForEachContainer(
      replicas, method: "POST", pathSuffix: "/stop", query: query, doneStatus: "Stopped",
      failedStatus: "Error while Stopping")
  }

  func remove(_ replicas: [ComposeContainer], query: URLQueryParameters) throws(CLIError) {
    if replicas.isEmpty { return }
    progress.reportInitialStatus(ofContainers: replicas.map(\.name), status: "Removing")
    try sendRequestForEachContainer(
      replicas, method: "DELETE", pathSuffix: "", query: query, doneStatus: "Removed",
      failedStatus: "Error while Removing")
  }

  /// Sends the same request for each container and shows the result. A missing container is not an error.
  func sendRequestForEachContainer(
    _ replicas: [ComposeContainer], method: String, pathSuffix action: String, query: URLQueryParameters,
    doneStatus done: String,
    failedStatus failed: String
  ) throws(CLIError) {
    let answers = engine.sendConcurrently(replicas.map { (method, "/containers/\($0.id)\(action)", query) })
    var failure: CLIError?
    for (replica, answer) in zip(replicas, answers) {
      if case .failure(let error) = answer, !error.isNotFound, !(method == "DELETE" && error.httpStatus == 409) {
        progress.reportContainer(named: replica.name, status: failed, state: .failed)
        failure = failure ?? error
      } else {
        progress.reportContainer(named: replica.name, status: done, state: .done)
      }
    }
    if let failure { throw failure }
  }
}

extension ComposeInvocation {
  /// Prompts the user and returns true only if the answer is `y` or `yes`.
  func askForConfirmation(_ question: String) -> Bool {
    session.write(session.host.isTerminal(.output) ? "? \(question) (y/N) " : question)
    return ["y", "yes"].contains(session.readLine().trimmed().lowercased())
  }
}
