import SimBase
import SimServers
import SimSockets
import Workloads

/// Applies each swarm service's `StandInBehavior` to its containers. In an experiment, that behaviour sets which other
/// services a container depends on and how long it takes to start.
extension Engine {
  /// The key in `SimulatedRun.servers` of the server that answers dependent services on
  /// `StandInBehavior.dependencyPort`. That server is not in `SimulatedRun.services`, so its port is never listed.
  static let dependencyServerIndex = -1

  /// Returns the simulated behaviour that an experiment defined for the container's swarm service. Returns nil if there
  /// is none, or if the container runs on the real Docker engine. A task that is the model of a real container
  /// is a stand-in without dependencies.
  func standInBehavior(of containerNumber: ContainerNumber) -> StandInBehavior? {
    if config.real != nil, isModelOfRealContainer(containerNumber) {
      return disk.containers[existing: containerNumber].task == nil ? nil : StandInBehavior()
    }
    if config.library.value.standIns.isEmpty && config.captured == nil || runsOnRealDocker(containerNumber) {
      return nil
    }
    return disk.containers[existing: containerNumber].task.flatMap {
      // What is deployed on a restored swarm later is written for real images too.
      config.library.value.standIns[$0.value.serviceName] ?? config.captured.map { _ in StandInBehavior() }
    }
  }

  /// Returns whether `port` is the reserved port on which this container answers the simulated services (stand-ins)
  /// that depend on it.
  func isStandInDependencyPort(_ port: ContainerPort, of containerNumber: ContainerNumber) -> Bool {
    port == ContainerPort(StandInBehavior.dependencyPort) && standInBehavior(of: containerNumber) != nil
  }

  /// Returns whether a container accepts connections from the simulated services (stand-ins) that depend on it. It
  /// accepts them while it is running and ready.
  ///
  /// A hung or paused container also accepts connections, as a real kernel would, but never answers.
  func acceptsStandInConnections(_ containerNumber: ContainerNumber) -> Bool {
    let isUp = memory.running.read(containerNumber) {
      $0.phase == .running && !$0.isStopRequested && $0.hasFinishedStarting
    }
    let health = disk.containers[existing: containerNumber].health?.status
    return isUp == true && health != .starting && health != .unhealthy
  }

  /// Returns the definition of the container's simulated server at `index`. An HTTP server also gets the
  /// container's identity, and the `StandInBehavior` of its swarm service if there is one.
  func serverDefinition(at index: Int, of containerNumber: ContainerNumber) -> SimulatedServerDefinition {
    let behavior = standInBehavior(of: containerNumber)
    if index == Self.dependencyServerIndex { return behavior?.dependencyServer ?? .opaque }
    let server = serversAndWorkers(of: containerNumber)[index].server
    guard case .site(var site) = server else { return server }
    site.standIn = behavior ?? site.standIn
    site.container = identity(of: containerNumber)
    if let metrics = metricsRoute(of: containerNumber) { site.routes.insert(metrics, at: 0) }
    return .site(site)
  }

  /// Returns `persona` with its startup delay replaced by the one in the container's `StandInBehavior`. Returns it
  /// unchanged if no such delay is set.
  func applyingStandInStartupDelay(to persona: Shared<Persona>, of containerNumber: ContainerNumber) -> Shared<Persona>
  {
    guard let startup = standInBehavior(of: containerNumber)?.startup else { return persona }
    var changed = persona.value
    changed.startup = startup
    return Shared(changed)
  }
}
