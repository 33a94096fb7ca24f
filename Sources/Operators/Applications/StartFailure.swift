/// The first service that keeps a deployed stack from becoming ready.
package struct StartFailure: Sendable, Equatable {
  package enum Kind: Sendable {
    /// No node takes its tasks.
    case unplaced
    case unhealthy
    case tasksEnd
    /// Its tasks run, but its published port does not answer.
    case requestsFail
  }

  package let kind: Kind
  package let service: String
  package let reason: String

  package init(_ kind: Kind, of service: String, reason: String) {
    self.kind = kind
    self.service = service
    self.reason = reason
  }
}
