import Applications
import ClusterControl
import ExperimentPlanning
import Harm
import SimBase
import SimKernel

/// The steady state of a captured swarm, in which a service may lack replicas from the start.
extension SteadyState {
  /// Waits until no update is in progress and the replica counts have stopped changing.
  static func awaitEndOfDeployment(of plan: ExperimentPlan, on backend: any ExperimentBackend) throws(ExperimentError) {
    // The update of a service whose tasks cannot run never ends.
    let idle = plan.restore?.idleServices ?? []
    let services = plan.services.filter { !idle.contains($0) }
    let deadline = backend.now + ExperimentSpec.maxDuration
    var calmSince = backend.now
    var previous = backend.countReplicas(of: services, from: manager)
    var lastUpdate = backend.now
    while backend.now - calmSince < stablePeriod * 3 {
      try backend.advanceTime(until: backend.now + .seconds(1))
      let counts = backend.countReplicas(of: services, from: manager)
      let isStarting = counts.services.contains { $0.notListening + $0.awaitingHealth > 0 }
      if counts != previous || counts.isUpdating || isStarting { calmSince = backend.now }
      if counts.isUpdating { lastUpdate = backend.now }
      previous = counts
      if backend.now - lastUpdate > timeout || backend.now > deadline {
        let problem = counts.isUpdating ? "an update does not end" : "replicas keep coming and going"
        throw .cannotTell("no steady state after the deployment: \(problem). `swarmlab plan stack deploy` shows why")
      }
    }
  }

  /// Removes the probes that fail because a service behind them is down, and returns a report line for each. A planned
  /// command cannot make such an entry point worse.
  func takeFailuresOfDownServices(from trials: inout [ProbePreflightResult], of plan: ExperimentPlan) -> [String] {
    let down = Set(plan.services.filter { !replicas.contains($0) }).union(plan.restore?.failingServices ?? [])
    var lines: [String] = []
    trials.removeAll { trial in
      if trial.loss == nil { return false }
      var behind: [String] = [trial.probe.service] + [trial.probe.routedTo].compactMap { $0 }
      var index = 0
      while index < behind.count {
        behind += plan.application[behind[index]].needs.filter { !behind.contains($0) }
        index += 1
      }
      guard let culprit = behind.first(where: down.contains) else { return false }
      lines.append("\(trial.probe.name) is not probed, as \(culprit) is already down")
      return true
    }
    return lines
  }

  /// Returns how many replicas serve, for each service that has any, and a report line for each that lacks some.
  static func servingReplicas(of plan: ExperimentPlan, on backend: any ExperimentBackend, from manager: HostID)
    throws(ExperimentError) -> (replicas: SortedMap<String, Int>, notes: [String])
  {
    let view = try SwarmStateSnapshot(on: backend, at: manager, nodeNames: [:])
    let ending = (plan.restore?.endingServices ?? []) + plan.services.filter(view.runsPeriodically)
    var replicas = SortedMap<String, Int>()
    var notes: [String] = []
    for (name, count) in zip(plan.services, backend.countReplicas(of: plan.services, from: manager).services) {
      if count.serving == 0 || ending.contains(name) {
        notes.append("\(name) has no lasting task at the start, and is not watched")
        continue
      }
      replicas[name] = count.serving
      if let desired = count.desired, count.serving < desired {
        notes.append("\(name) has \(count.serving) of \(desired) replicas at the start; only a further loss counts")
      }
    }
    return (replicas, notes)
  }
}
