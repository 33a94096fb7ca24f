import DockerCLI
import EngineTypes
import SimBase

/// Stops and removes containers, several at the same time, and shows how that goes.
///
/// Source: docker/compose `pkg/compose/down.go`.
struct StoppingContainers {
  let engine: DaemonClient
  let progress: Progress
  /// Seconds until a container is killed; nil leaves it to the container.
  var timeout: String?

  /// Stops containers; one that does not run is as good as stopped.
  func stop(_ replicas: [Replica]) throws(Failure) {
    if replicas.isEmpty { return }
    progress.begin(replicas.map(\.name), "Stopping")
    let query: Query = timeout.map { ["t": $0] } ?? [:]
    try each(replicas, "POST", "/stop", query, done: "Stopped", failed: "Error while Stopping")
  }

  /// Removes containers.
  func remove(_ replicas: [Replica], query: Query) throws(Failure) {
    if replicas.isEmpty { return }
    progress.begin(replicas.map(\.name), "Removing")
    try each(replicas, "DELETE", "", query, done: "Removed", failed: "Error while Removing")
  }

  /// Asks the same of each container, and says what became of it; what is gone already is no trouble.
  func each(
    _ replicas: [Replica], _ method: String, _ deed: String, _ query: Query, done: String, failed: String
  ) throws(Failure) {
    let answers = engine.send(together: replicas.map { (method, "/containers/\($0.id)\(deed)", query) })
    var trouble: Failure?
    for (replica, answer) in zip(replicas, answers) {
      if case .failure(let error) = answer, !error.isNotFound, !(method == "DELETE" && error.httpStatus == 409) {
        progress.container(replica.name, failed, .failed)
        trouble = trouble ?? error
      } else {
        progress.container(replica.name, done, .done)
      }
    }
    if let trouble { throw trouble }
  }
}

extension ComposeCall {
  /// Asks a question; only yes confirms.
  func confirms(_ question: String) -> Bool {
    session.write(session.host.isTerminal(.output) ? "? \(question) (y/N) " : question)
    return ["y", "yes"].contains(session.readLine().trimmed().lowercased())
  }
}
