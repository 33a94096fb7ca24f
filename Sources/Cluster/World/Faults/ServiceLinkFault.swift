import SimBase

/// A fault in the traffic between the tasks of two services, in both directions and wherever they run.
///
/// It names the services, so it also applies to new tasks, and to a service that is removed and created again.
public struct ServiceLinkFault: Sendable, Equatable {
  public enum Effect: Sendable, Equatable {
    case block
    /// Each direction takes this much longer.
    case delay(Duration)
    case loss(percent: Int)
  }

  public let first: String
  public let second: String
  public let effect: Effect

  public var services: [String] { [first, second] }

  /// Returns whether the fault lies between these two services, in either order.
  func isBetween(_ one: String?, and other: String?) -> Bool {
    if one == first { return other == second }
    return one == second && other == first
  }

  public static func == (a: ServiceLinkFault, b: ServiceLinkFault) -> Bool {
    a.effect == b.effect && a.isBetween(b.first, and: b.second)
  }

  var verb: FaultVerb {
    switch effect {
    case .block: .block
    case .delay: .slowLink
    case .loss: .lossyLink
    }
  }
}

/// What all active faults together do to the traffic between two services. Of several delays or losses, the worst counts.
package struct ServiceLinkQuality: Equatable {
  package var isBlocked: Bool = false
  package var addedLatency: Duration = .zero
  package var lossPercent: Int = 0

  package var isHealthy: Bool { self == ServiceLinkQuality() }

  mutating func add(_ effect: ServiceLinkFault.Effect) {
    switch effect {
    case .block: isBlocked = true
    case .delay(let delay): addedLatency = max(addedLatency, delay)
    case .loss(let percent): lossPercent = max(lossPercent, percent)
    }
  }
}
