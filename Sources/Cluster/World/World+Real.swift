import Engine
import EngineTypes
import SimBase
import SimKernel
import SwarmNode

/// Connects the simulation to a real Docker engine.
///
/// A node's request to that engine is a simulation output. The engine's reply is a simulation input
/// (`SimulationInput.real`). A run that used real containers can therefore be replayed without the real engine.
extension World {
  /// Removes and returns the nodes' pending actions for the real engine, in order.
  public mutating func drainRequestsToRealDocker() -> [(host: HostID, order: RealDockerEngineRequest)] {
    defer { realActions = [] }
    return realActions
  }

  /// Returns whether a `cut` fault disconnects the node from the network.
  public func isDisconnectedByFault(_ host: HostID) -> Bool { faults.contains(.cut(host)) }

  mutating func collectRequestsToRealDocker(from host: HostID) {
    realActions += nodeSlots[host].node.drainRealDockerEngineRequests().map { (host, $0) }
  }

  mutating func handleRealDockerEvent(_ report: RealDockerEngineEvent, at host: HostID) {
    guard self[host].isUp else { return }
    mutateNodeAndScheduleEffects(host, cause: 0) { slot, now, _ in
      slot.node.mutateEngineAndDeliverEvents(at: now) { engine, out in
        engine.handleRealDockerEvent(report, at: now, into: &out)
      }
    }
  }

  /// Asks the real Docker engine to fetch an image that is in none of the lab's registries. Returns false, without
  /// asking, if the image is simulated.
  mutating func tryFetchImageViaRealDocker(_ call: RegistryRequest, from host: HostID) -> Bool {
    let config = self[host].engine.config
    let reference = call.reference
    guard config.real?.includes(reference) ?? false, call.image == nil,
      reference.tag != nil || reference.digest != nil
    else { return false }
    realActions.append((host, .fetch(call: call.id.number, reference, login: call.login)))
    return true
  }
}
