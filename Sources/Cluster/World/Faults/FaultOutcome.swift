import SimBase
import SimKernel
import SimSockets

/// Whether a fault command changes anything, and if not, why.
public enum FaultOutcome: Sendable, Equatable {
  case effective
  /// A remedy found nothing to heal; the cluster is already in the requested state.
  case needless(String)
  /// The command changed nothing, and did not achieve what the user intended.
  case moot(String)

  /// Predicts the outcome of faults before they are applied.
  public init(of actions: [FaultParser.TimedFault], in cluster: any FaultContext) {
    let faults = actions.map(\.fault)
    let lasting = cluster.activeFaults
    if faults.contains(where: { Self.wouldChange(cluster, $0) }) {
      self = .effective
    } else if let obstacle = lasting.first(where: { active in faults.contains { Self.preventsRemedy(active.fault, $0) }
    }) {
      let words = FaultParser.commandText(for: obstacle.fault, in: cluster)
      self = .moot("the cause is \(obstacle.id), `\(words)`, which `chaos heal \(obstacle.id)` ends")
    } else if case .restart? = faults.first {
      self = .needless("nothing there is down. To reboot a node: `chaos stop NODE --for 5s`")
    } else {
      self =
        faults.allSatisfy(\.isRemedy) ? .needless("there is no such fault to end") : .moot("that is already the case")
    }
  }

  /// Why nothing changed; nil if the command is effective.
  public var reason: String? {
    switch self {
    case .effective: nil
    case .needless(let reason), .moot(let reason): reason
    }
  }

  public var isMoot: Bool { if case .moot = self { true } else { false } }

  private static func wouldChange(_ cluster: any FaultContext, _ fault: Fault) -> Bool {
    let isNew = !cluster.activeFaults.contains { $0.fault == fault }
    return switch fault {
    case .wipe: true
    case .kill(let host), .powerCut(let host), .stop(let host), .freeze(let host): isNew && cluster.isUp(host)
    case .restart(let host) where !cluster.isUp(host): true
    default: fault.isRemedy ? cluster.activeFaults.contains(where: fault.ends) : isNew
    }
  }

  /// Returns whether an active fault would keep the remedy from working, because that fault breaks the same thing.
  private static func preventsRemedy(_ lasting: Fault, _ remedy: Fault) -> Bool {
    switch remedy {
    case .unblock(let a, let b): lasting.separates(a, b) || [.cut(a), .cut(b), .blockOneWay(b, a)].contains(lasting)
    case .unblockPort(let host, let port, let transport): lasting.closes(port, of: host, over: transport ?? .tcp)
    default: false
    }
  }
}
