import Applications
import EngineTypes
import ExperimentPlanning
import Harm
import SimBase
import SwarmModel

/// Gathers what the real programs of one plan do, over all its runs, and decides which of their tasks serve.
///
/// A task of a server serves once it listens on a port that is published or called, or on any port if none is known.
/// Other services, such as workers, serve as soon as they run.
package final class RealProgramObserver {
  private(set) var connections: Set<ObservedConnection> = []
  /// The services that ran as models.
  private(set) var models: Set<String> = []
  private(set) var runningTasks: [RunningTaskSample] = []
  /// The watched services of which no task has been seen running.
  package private(set) var servicesNeverStarted: Set<String>
  /// The services that are expected to listen, each with the ports that its clients use.
  private var serverPorts: [String: Set<UInt16>] = [:]
  /// The services that were expected to listen, and have not done so within `firstListenTimeout`.
  private var silentServices: Set<String> = []
  /// The listen delays of every real container so far, by service and container ID.
  private var listenDelays: [String: [String: SortedMap<UInt16, Duration>]] = [:]

  private static let firstListenTimeout: Duration = .minutes(2)
  /// A task that is this much slower to listen than all before it is stuck, for example on a lost database.
  private static let stuckMargin: Duration = .minutes(1)
  private static let connectionLimit: Int = 1_000

  package init(of plan: ExperimentPlan) {
    servicesNeverStarted = Set(plan.services)
    for name in plan.probes.flatMap(plan.requiredServices) { serverPorts[name] = [] }
    for probe in plan.probes {
      let ports = plan.application.facts[probe.service]?.service.ports ?? []
      let targets = ports.filter { $0.publishedPort == probe.port }.map(\.targetPort)
      serverPorts[probe.service, default: []].formUnion(targets.compactMap { UInt16(exactly: $0) })
    }
  }

  package func record(_ tasks: [RunningTaskSample]) {
    runningTasks = tasks
    for task in tasks {
      servicesNeverStarted.remove(task.service)
      guard task.isReal else {
        models.insert(task.service)
        continue
      }
      listenDelays[task.service, default: [:]][task.containerID] = task.listenDelays
      for connection in task.connections where connections.count < Self.connectionLimit {
        connections.insert(connection)
        if !connection.isUDP { serverPorts[connection.target, default: []].insert(connection.port) }
      }
      if task.uptime > Self.firstListenTimeout, startupTimes(of: task.service).isEmpty {
        silentServices.insert(task.service)
      }
    }
  }

  /// Takes the tasks of the last sample that do not listen yet out of the lab's count of serving tasks.
  package func subtractTasksNotListening(from counts: inout ReplicaCounts, of services: [String]) {
    for task in runningTasks where task.isReal && task.isCountedAsServing {
      guard serverPorts[task.service] != nil, !silentServices.contains(task.service),
        startupTime(of: task.service, given: task.listenDelays) == nil,
        let index = services.firstIndex(of: task.service), counts.services[index].serving > 0
      else { continue }
      counts.services[index].serving -= 1
      let isStuck = startupTimes(of: task.service).last.map { task.uptime > $0 + Self.stuckMargin } ?? false
      if !isStuck { counts.services[index].notListening += 1 }
    }
  }

  /// Returns how long each container of a service took to listen, shortest first.
  func startupTimes(of service: String) -> [Duration] {
    (listenDelays[service] ?? [:]).values.compactMap { startupTime(of: service, given: $0) }.sorted()
  }

  func listeningPorts(of service: String) -> [UInt16] {
    Set((listenDelays[service] ?? [:]).values.flatMap(\.keys)).sorted()
  }

  private func startupTime(of service: String, given delays: SortedMap<UInt16, Duration>) -> Duration? {
    let used = serverPorts[service] ?? []
    return delays.filter { used.isEmpty || used.contains($0.key) }.map(\.value).min()
  }
}
