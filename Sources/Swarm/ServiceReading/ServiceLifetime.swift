import EngineTypes
import SimBase
import SwarmModel

/// Whether a service's program is meant to end.
package enum ServiceLifetime: Sendable {
  /// It publishes a port, or runs a server that the catalogue knows.
  case serving
  /// It is a job, or its restart policy leaves it alone after a success.
  case once
  /// Its restart delay serves as a timer.
  case periodic
  case unknown

  /// A shorter delay is a back-off.
  private static let shortestPeriod: Duration = .minutes(1)

  package init(of spec: ServiceSpec) {
    if spec.mode.isJob {
      self = .once
    } else if spec.endpoint?.ports.isEmpty == false || spec.task.container?.profileOfServer != nil {
      self = .serving
    } else if spec.task.restart?.condition ?? .any != .any {
      self = .once
    } else {
      self = spec.task.restartDelay >= Self.shortestPeriod ? .periodic : .unknown
    }
  }

  package var isMeantToEnd: Bool { self == .once || self == .periodic }
}

extension ServiceSpec {
  /// Whether Swarm replaces every task that ends.
  package var restartsForEver: Bool { task.restart?.condition ?? .any == .any && !countsAllRestarts }

  /// Whether every restart counts towards a limit. With a window, Swarm forgets earlier ones.
  package var countsAllRestarts: Bool {
    guard let policy = task.restart else { return false }
    return policy.maxAttempts ?? 0 > 0 && policy.window ?? .zero == .zero
  }
}
