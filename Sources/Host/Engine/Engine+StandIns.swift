import SimBase
import SimServers
import SimSockets
import Workloads

/// Applies the `StandInBehavior` of a swarm service to its containers.
extension Engine {
  /// The key of the server on `StandInBehavior.dependencyPort` in `RunningContainer.servers`. That server is not among
  /// the container's services, so no list of ports shows it.
  static let dependencyServerIndex = -1

  /// Returns the behaviour of a container's swarm service; nil if it has none, or the container is real.
  func standIn(of containerNumber: ContainerNumber) -> StandInBehavior? {
    if config.library.value.standIns.isEmpty || runsOnRealDocker(containerNumber) { return nil }
    return disk.containers[existing: containerNumber].task.flatMap {
      config.library.value.standIns[$0.value.serviceName]
    }
  }

  /// Returns whether `port` is the port on which this container answers other stand-ins.
  func isDependencyPort(_ port: ContainerPort, of containerNumber: ContainerNumber) -> Bool {
    port == ContainerPort(StandInBehavior.dependencyPort) && standIn(of: containerNumber) != nil
  }

  /// Returns whether a container accepts connections from other stand-ins, which it does while its task serves. A hung
  /// or paused container accepts them too, as its kernel would, and never answers.
  func listensOnDependencyPort(_ containerNumber: ContainerNumber) -> Bool {
    let isUp = memory.running.read(containerNumber) {
      $0.phase == .running && !$0.isStopRequested && $0.process?.isStarting == false
    }
    let health = disk.containers[existing: containerNumber].health?.status
    return isUp == true && health != .starting && health != .unhealthy
  }

  /// Returns the definition of one of a container's servers, with the behaviour of its service.
  func serverDefinition(at index: Int, of containerNumber: ContainerNumber) -> SimulatedServerDefinition {
    let behavior = standIn(of: containerNumber)
    if index == Self.dependencyServerIndex { return behavior?.dependencyServer ?? .opaque }
    let server = serversAndWorkers(of: containerNumber)[index].server
    guard let behavior, case .site(var site) = server else { return server }
    site.standIn = behavior
    return .site(site)
  }

  /// Returns an image's persona with the start-up time of a container's service, if that has one.
  func applyingStandInStartup(to persona: Shared<Persona>, of containerNumber: ContainerNumber) -> Shared<Persona> {
    guard let startup = standIn(of: containerNumber)?.startup else { return persona }
    var changed = persona.value
    changed.startup = startup
    return Shared(changed)
  }
}
