/// An error that a swarm component writes to the Docker daemon's log at `level=error`.
public struct DaemonLogError: Sendable, Equatable {
  public let message: String
  public let cause: String
  /// Extra fields that are logged between the message and the cause. The text starts with a space, as in ` backoff=8s`.
  public let fields: String

  public init(_ message: String, cause: String, fields: String = "") {
    self.message = message
    self.cause = cause
    self.fields = fields
  }
}
