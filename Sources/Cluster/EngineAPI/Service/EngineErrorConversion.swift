import Engine
import EngineTypes
import SimBase
import SwarmNode

extension APIError {
  /// Converts an engine error to the API error that clients see.
  init(_ error: EngineError) {
    let cause: Cause =
      switch error.kind {
      case .notModified: .notModified
      case .invalid: .invalidParameter
      case .forbidden: .forbidden
      case .notFound: .notFound
      case .conflict: .conflict
      case .system: .system
      }
    self.init(cause, error.message)
  }
}

/// Runs `body` and converts any `EngineError` that it throws to an `APIError`.
func rethrowingAsAPIError<Result>(_ body: () throws(EngineError) -> Result) throws(APIError) -> Result {
  do { return try body() } catch { throw APIError(error) }
}

extension SwarmNode {
  /// Runs a mutating engine call for a request, and converts its error to an `APIError`.
  mutating func mutateEngineThrowingAPIError<Result>(
    at now: Instant,
    _ change: (inout Engine, inout Outbox<EngineClientNotification>) throws(EngineError) -> Result
  ) throws(APIError) -> Result {
    do { return try mutateEngineAndDeliverEvents(at: now, change) } catch { throw APIError(error) }
  }

  /// Runs a mutating engine call that cannot fail.
  mutating func mutateEngine(
    at now: Instant, _ change: (inout Engine, inout Outbox<EngineClientNotification>) -> Void
  ) {
    mutateEngineAndDeliverEvents(at: now, change)
  }
}

extension ResponseOrPendingOperation {
  /// Returns the result of `body`, or an error response if it throws.
  static func catchingErrorsAsResponse(_ body: () throws(APIError) -> ResponseOrPendingOperation)
    -> ResponseOrPendingOperation
  {
    do { return try body() } catch { return .errorResponse(error) }
  }
}
