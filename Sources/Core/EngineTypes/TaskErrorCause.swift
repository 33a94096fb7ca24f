import SimBase

/// A cause that Docker names in a task's error message. The Engine API gives only that text, so it is parsed here.
///
/// The cases are in order of precedence: a caller that suggests one remedy takes the first cause that has one.
package enum TaskErrorCause: CaseIterable, Sendable {
  case insufficientResources
  case maxReplicasPerNode
  case hostPortInUse
  case missingPlugin
  case unsatisfiedConstraints
  /// The scheduler found no node. The cases above are its reasons.
  case noSuitableNode
  case missingImage
  case diskFull
  case missingBindSource
  case unhealthy
  case loggingDriver
  /// Exit code 137: the program got SIGKILL, for example at its memory limit.
  case killed
  case nonZeroExit

  /// Returns every cause that a message names, in order of precedence. The scheduler names one for each group of nodes.
  package static func parseAll(in message: String) -> [TaskErrorCause] {
    allCases.filter { $0.isNamed(in: message) }
  }

  private func isNamed(in message: String) -> Bool {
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
