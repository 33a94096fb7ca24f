import Engine
import EngineTypes
import SimBase
import SwarmNode

/// Handles `POST /containers/{id}/exec`.
///
/// If the container is still starting, the request waits instead of failing, because Docker locks a container while it
/// starts. Clients rely on this when they exec into a task's container as soon as the task is STARTING.
///
/// Source: moby/moby `daemon/exec.go` (`getActiveContainer`), `daemon/start.go` (`containerStart`).
struct ExecCreateOperation: PendingAPIOperation {
  let container: String
  let spec: ExecSpec

  func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    if node.engine.isContainerStarting(.typed(container)) { return }
    let now = context.now
    do throws(APIError) {
      let id = try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
        try engine.createExec(in: .typed(container), spec: spec, at: now, into: &out)
      }
      context.respond(.jsonResponse(201) { $0.object { $0.field("Id", id.description) } })
    } catch {
      context.respond(.errorResponse(error))
    }
  }

  func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    begin(&context, on: &node)
  }
}
