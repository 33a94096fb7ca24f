import NIOCore
import OSSupport

extension EventLoop {
  /// Runs blocking work on a thread of its own, so that work which hangs holds up no other.
  package func offload<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) -> EventLoopFuture<Value> {
    let promise = makePromise(of: Value.self)
    startThread { promise.completeWith(Result(catching: work)) }
    return promise.futureResult
  }
}
