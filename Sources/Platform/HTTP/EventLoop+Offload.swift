import NIOCore
import OSSupport

extension EventLoop {
  /// Runs blocking work on its own thread, so that a call that hangs does not block other work.
  package func runOnSeparateThread<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) -> EventLoopFuture<
    Value
  > {
    let promise = makePromise(of: Value.self)
    startThread { promise.completeWith(Result(catching: work)) }
    return promise.futureResult
  }
}
