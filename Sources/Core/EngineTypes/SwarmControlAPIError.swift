/// An error from Swarm's control plane: a gRPC status code and a message.
///
/// Each component defines its errors in one extension, with a static function per message, so that call sites read
/// `throw .serviceNotFound(name)`. Source: moby/swarmkit `manager/controlapi`.
public struct SwarmControlAPIError: Error, Sendable, Equatable {
  /// The gRPC status codes that the control plane uses.
  public enum Code: String, Sendable {
    /// An error without a code: most plain Go errors.
    case unknown = "Unknown"
    /// The request is invalid.
    case invalidArgument = "InvalidArgument"
    /// No such object.
    case notFound = "NotFound"
    /// The name is taken.
    case alreadyExists = "AlreadyExists"
    /// The caller is not allowed to do this.
    case permissionDenied = "PermissionDenied"
    /// The operation is not possible in the current state.
    case failedPrecondition = "FailedPrecondition"
    /// The operation was aborted and may be retried.
    case aborted = "Aborted"
    /// A value in the request is outside the valid range.
    case outOfRange = "OutOfRange"
    /// Docker does not implement the operation.
    case unimplemented = "Unimplemented"
    /// An internal error.
    case `internal` = "Internal"
    /// The service is currently unreachable.
    case unavailable = "Unavailable"
    /// The operation timed out.
    case deadlineExceeded = "DeadlineExceeded"
    /// A limit was exceeded.
    case resourceExhausted = "ResourceExhausted"
    /// The caller cancelled the operation.
    case canceled = "Canceled"
    /// The caller has no valid credentials.
    case unauthenticated = "Unauthenticated"
  }

  /// The status code.
  public var code: Code
  /// The error's description, which follows `desc = ` in gRPC's text form.
  public var text: String

  public init(_ code: Code, _ text: String) {
    self.code = code
    self.text = text
  }

  /// The error in gRPC's text form, which the engine returns to clients.
  public var rpcText: String { "rpc error: code = \(code.rawValue) desc = \(text)" }
}

extension SwarmControlAPIError {
  /// Creates an error for a plain Go error, which gRPC reports with the code `Unknown`.
  public static func unknownCodeError(_ text: String) -> SwarmControlAPIError { SwarmControlAPIError(.unknown, text) }
  /// A required part of the request is missing.
  public static let invalidArgument = SwarmControlAPIError(.invalidArgument, "invalid argument")
  /// The request's object version differs from the stored version.
  public static let updateOutOfSequence = SwarmControlAPIError.unknownCodeError("update out of sequence")
}
