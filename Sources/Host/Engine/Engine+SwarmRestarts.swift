import SimBase

/// Restarts of standalone containers on swarm networks after the engine has started. Each needs a manager, and is
/// tried only once, whatever the container's restart policy.
///
/// Source: moby/moby `daemon/daemon.go` (`restartSwarmContainers`).
extension Engine {
  /// Holds these restarts back. They fail at `deadline`, with the message for their network, unless they are resumed.
  public mutating func holdSwarmRestarts(until deadline: Instant, message: (EngineNetworkID) -> String) {
    guard !config.behavesAsInFormat1 else { return }
    for (number, restart) in memory.restarts where restart.due != nil {
      let networks = disk.containers[existing: number].endpoints.map(\.network)
      guard let network = networks.first(where: { if case .swarm = $0 { true } else { false } }) else { continue }
      memory.restarts[number] = RestartBackoffState(due: deadline, attachFailure: message(network))
      rescheduleContainerTimer(number)
    }
  }

  /// Starts the containers that have waited for a manager.
  public mutating func resumeSwarmRestarts(at now: Instant, into out: inout Outbox<EngineClientNotification>) {
    for (number, restart) in memory.restarts where restart.attachFailure != nil {
      memory.restarts[number] = RestartBackoffState()
      restartContainerByPolicy(number, at: now, into: &out)
    }
  }

  mutating func failSwarmRestart(
    of containerNumber: ContainerNumber, message: String, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) {
    cancelRestart(of: containerNumber, at: now)
    _ = recordStartFailure(
      of: containerNumber, error: .networking(.system(message)), exitCode: 128, at: now, into: &out)
  }
}
