import Engine
import EngineTypes
import SimBase
import SwarmNode

/// Handles `docker wait`. Sends the response headers immediately, and the exit code once the container meets the wait
/// condition.
///
/// `docker run` sends this request first, and waits for the headers before it starts the container.
///
/// Source: moby/moby `daemon/server/router/container/container_routes.go` (`postContainersWait`).
struct ContainerWaitOperation: PendingAPIOperation {
  private let name: String
  private let condition: WaitCondition
  private var container: ContainerID?
  private var exitCode: Int32 = 0

  init(_ name: String, _ condition: WaitCondition) {
    self.name = name
    self.condition = condition
  }

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    let known: Container
    do throws(APIError) {
      known = try rethrowingAsAPIError { () throws(EngineError) in try node.engine.container(.typed(name)) }
    } catch {
      context.respond(.errorResponse(error))
      return
    }
    container = known.id
    exitCode = known.state.exitCode
    context.beginStream(headers: [HTTPHeader("Content-Type", "application/json")])
    if condition == .notRunning && !known.state.isRunning { sendExitCode(&context) }
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    guard case .notice(let notice) = operationEvent, let container else { return }
    switch notice {
    case .died(container, let code):
      exitCode = code
      if condition != .removed { sendExitCode(&context) }
    case .removed(container): sendExitCode(&context)
    default: break
    }
  }

  private func sendExitCode(_ context: inout APIResponseWriter) {
    var writer = JSONWriter()
    writer.object { $0.field("StatusCode", Int(exitCode)) }
    context.sendBody(writer.line)
    context.finishStream()
  }
}

extension JSONWriter {
  /// The JSON written so far, followed by a newline.
  var line: DatePlaceholderBuffer {
    var line = content
    line.append(UInt8(ascii: "\n"))
    return line
  }
}
