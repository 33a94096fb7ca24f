import Engine
import EngineTypes
import SimBase
import SimKernel
import SwarmNode

extension World {
  /// Tells an engine that is about to list an image's platforms whether the lab has an arm64 machine.
  mutating func announceArchitectures(to host: HostID) {
    guard plan.nodes.contains(where: { $0.daemon.architecture == .arm64 }) else { return }
    let now = now
    withNodeThenFlushSocketOperations(host) { slot in
      slot.node.mutateEngineAndDeliverEvents(at: now) { engine, _ in engine.labHasArmMachine = true }
    }
  }
}
