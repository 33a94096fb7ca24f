import Engine
import EngineTypes
import SimBase
import SimKernel
import SwarmNode

/// The seam to a real engine: what nodes order is an output of the world, and what is reported an input (`Input.real`).
/// So a history with real containers repeats without them.
extension World {
  /// Takes out what nodes want of the real engine, in order.
  public mutating func drainRealOrders() -> [(host: HostID, order: RealOrder)] {
    defer { realOrders = [] }
    return realOrders
  }

  /// Whether a node's cable is out.
  public func isCut(_ host: HostID) -> Bool { faults.contains(.cut(host)) }

  mutating func takeRealOrders(of host: HostID) {
    realOrders += sites[host].node.drainRealOrders().map { (host, $0) }
  }

  mutating func take(_ report: RealReport, at host: HostID) {
    guard self[host].isUp else { return }
    touch(host, cause: 0) { site, now, _ in
      site.node.changeEngine(at: now) { engine, out in engine.take(report, at: now, into: &out) }
    }
  }

  /// Leaves it to the real engine to find an image that no registry of the lab has; false where the image is simulated.
  mutating func orderFetch(_ call: RegistryCall, from host: HostID) -> Bool {
    let (config, reference) = (self[host].engine.config, call.reference)
    guard config.real?.includes(reference) ?? false, call.image == nil,
      reference.tag != nil || reference.digest != nil
    else { return false }
    realOrders.append((host, .fetch(call: call.id.number, reference, login: call.login)))
    return true
  }
}
