/// An Engine API error as a client sees it: an HTTP status and a message.
///
/// There are two kinds. Errors from swarmkit's control API are gRPC errors, and their messages keep that form. Errors
/// from the engine itself (lookups, conversions, node state) are plain text. This type alone maps both to a message
/// and a status.
///
/// Source: moby/moby `daemon/server/httpstatus/status.go`, `daemon/cluster/errors.go`.
public struct APIError: Error, Sendable, Equatable {
  /// The origin and category of the error.
  public enum Cause: Sendable, Equatable {
    /// The error came from Swarm's control API, with this gRPC status code.
    case control(SwarmControlAPIError.Code)
    /// Nothing to do: the container is already started or already stopped.
    case notModified
    /// The request is invalid.
    case invalidParameter
    /// Wrong credentials or key.
    case unauthorized
    /// The operation is not permitted.
    case forbidden
    /// The object does not exist.
    case notFound
    /// The object is in the wrong state, or its name is taken.
    case conflict
    /// Docker does not implement the operation.
    case notImplemented
    /// The node is not in a state to answer.
    case unavailable
    /// An internal error, or any error that the engine does not classify.
    case system
  }

  public var cause: Cause
  /// The error's description, without the `rpc error: …` prefix that control API errors get in `message`.
  public var text: String

  public init(_ cause: Cause, _ text: String) {
    self.cause = cause
    self.text = text
  }

  /// Wraps a control API error for an Engine API client.
  public init(_ error: SwarmControlAPIError) { self.init(.control(error.code), error.text) }

  /// The `message` field of the response body.
  public var message: String {
    if case .control(let code) = cause { SwarmControlAPIError(code, text).rpcText } else { text }
  }

  /// The HTTP status.
  public var status: Int {
    switch cause {
    case .control(let code): code.httpStatus
    case .notModified: 304
    case .invalidParameter: 400
    case .unauthorized: 401
    case .forbidden: 403
    case .notFound: 404
    case .conflict: 409
    case .system: 500
    case .notImplemented: 501
    case .unavailable: 503
    }
  }
}

extension APIError {
  /// The error for a feature that needs the daemon's experimental mode.
  public static let onlyExperimental = APIError(
    .notImplemented,
    "This experimental feature is disabled by default. Start the Docker daemon in experimental mode in order to "
      + "enable it.")

  /// The error when no cluster object exists yet, or when a node outside a swarm is asked to leave one.
  public static let notInSwarm = APIError(.unavailable, "This node is not part of a swarm")
}

extension SwarmControlAPIError.Code {
  /// The HTTP status that an engine answers a control API error of this code with.
  public var httpStatus: Int {
    switch self {
    case .invalidArgument, .failedPrecondition, .outOfRange: 400
    case .unauthenticated: 401
    case .permissionDenied: 403
    case .notFound: 404
    case .alreadyExists: 409
    case .unimplemented: 501
    case .unavailable: 503
    case .unknown, .aborted, .internal, .deadlineExceeded, .resourceExhausted, .canceled: 500
    }
  }
}
