import SimBase

/// A known cause of a task failure. The Engine API reports only an error message, so the cause is recognized from that
/// text.
///
/// The cases are in order of precedence. A caller that suggests a single fix uses the first cause for which it knows
/// one.
package enum TaskErrorCause: CaseIterable, Sendable {
  case insufficientResources
  case maxReplicasPerNode
  case hostPortInUse
  case missingPlugin
  case unsatisfiedConstraints
  /// The scheduler found no node that can run the task. This is the general cause, used when no more specific one
  /// applies.
  case noSuitableNode
  case missingImage
  case diskFull
  case missingBindSource
  case unhealthy
  case loggingDriver
  /// Exit code 137: the program got SIGKILL, for example at its memory limit.
  case killed
  case nonZeroExit

  /// Returns every cause that a task's error message mentions, in order of precedence. A scheduler error can mention
  /// several, one for each group of rejected nodes.
  package static func parseAll(in message: String) -> [TaskErrorCause] {
    allCases.filter { $0.isMentioned(in: message) }
  }

  private func isMentioned(in message: String) -> Bool {
    switch self {
    case .insufficientResources: message.includes("insufficient resources")
    case .maxReplicasPerNode: message.includes("max replicas")
    case .hostPortInUse: message.includes("host-mode port")
    case .missingPlugin: message.includes("missing plugin")
    case .unsatisfiedConstraints: message.includes("constraints not satisfied")
    case .noSuitableNode: message.hasPrefix("no suitable node")
    case .missingImage: message.includes("No such image")
    case .diskFull: message.includes("no space left")
    case .missingBindSource: message.includes("bind source path does not exist")
    case .unhealthy: message.includes("unhealthy")
    case .loggingDriver: message.includes("logging driver")
    case .killed: message.includes("(137)")
    case .nonZeroExit: message.includes("non-zero exit")
    }
  }
}
