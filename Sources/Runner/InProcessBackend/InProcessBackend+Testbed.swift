import Engine
import EngineTypes
import Experiment
import Explain
import SimBase
import SimKernel
import Simulation
import SwarmModel
import SwarmNode
import SwarmStore
import World

extension InProcessBackend: ExperimentBackend {
  /// Creates the simulated swarm for an experiment. The simulator's invariants are not checked, because an experiment
  /// tests the user's stack rather than the simulator.
  package convenience init(_ plan: ExperimentPlan, seed: UInt64, recorder: TraceRecorder? = nil) throws(SwarmSetupError)
  {
    try self.init(
      plan.cluster.machines, managers: plan.cluster.managers, seed: seed, catalog: plan.images.catalog,
      recorder: recorder)
  }

  package var faultContext: any FaultInjectableCluster { simulation.world }
  package var samplingInterval: Duration { .milliseconds(200) }

  package var unmodelled: [String] { simulation.world.unmodelled }

  package func missingReplicaCauses(of service: String) -> [String] {
    Explanation.causes(of: service, in: simulation.world)
  }

  package func testedRecoveryCommands(of service: String) -> String? {
    let steps = (try? Explanation(of: service, in: simulation))?.json["steps"].array ?? []
    let commands = steps.map { step in
      let words = (step["words"].array ?? []).compactMap(\.string).joined(separator: " ")
      return step["node"].string.map { "`\(words)` on \($0)" } ?? "`swarmlab \(words)`"
    }
    return commands.isEmpty ? nil : "In a trial, this restored the service: \(commands.joined(separator: ", then "))."
  }

  package var haveFaultsHadEffect: Bool {
    simulation.world.effectiveFaults > 0
      || simulation.world.faults.active.contains { simulation.world.describeImpactSoFar(of: $0).isAny }
  }

  package func injectFault(_ timedFault: FaultParser.TimedFault) {
    simulation.acceptInput(.fault(timedFault.fault, for: timedFault.duration, selectors: timedFault.selectors))
  }

  package func makeRestorePoint() -> (() -> Void)? { { [self, simulation] in reset(to: simulation) } }

  package func countReplicas(of services: [String], from observer: HostID) -> ReplicaCounts {
    simulation.world.countReplicas(of: services, from: observer)
  }

  package func startProbe(_ probe: AvailabilityProbe, at entryNode: HostID) -> any RunningProbe {
    let url =
      "\(probe.onlyConnects == true ? "tcp" : "http")://\(simulation.world.plan.nodes[entryNode.index].ip):\(probe.port)\(probe.path)"
    let arguments =
      [
        "load", url, "--list-losses", "--rate=\(probe.rate)", "--timeout=\(probe.timeout)",
      ] + (probe.needsSuccess ? ["--needs-success"] : [])
    return SimulatedAvailabilityProbe(
      simulation.startCommand(arguments + (probe.hostHeader.map { ["--host=\($0)"] } ?? []), at: .outside), on: self)
  }
}

private final class SimulatedAvailabilityProbe: RunningProbe {
  private let id: RequestID
  private let backend: InProcessBackend

  init(_ id: RequestID, on backend: InProcessBackend) {
    self.id = id
    self.backend = backend
  }

  func takeLostRequests() -> [(number: Int, outcome: ProbeFailure)] {
    if backend.simulation[response: id].report.output.isEmpty { return [] }
    return exchange(&backend.simulation[response: id].report.output, with: []).compactMap { _, line in
      let digits = line.prefix { $0 != UInt8(ascii: " ") }
      let text = String(decoding: line.dropFirst(digits.count + 1).dropLast(), as: UTF8.self)
      return Int(String(decoding: digits, as: UTF8.self)).map { ($0, ProbeFailure(parsing: text)) }
    }
  }

  func stop() { backend.simulation.closeRequest(id) }
}

extension World {
  fileprivate func countReplicas(of services: [String], from observer: HostID) -> ReplicaCounts {
    func isResponsive(_ host: HostID, from observerHost: HostID) -> Bool {
      self[host].isUp && !isFrozen(host) && canExchangePackets(between: observerHost, and: host)
    }
    var replicaCounts = ReplicaCounts(services: services.count)
    for host in hosts where isResponsive(host, from: observer) {
      self[host].engine.forEachRunningTask { service, readiness in
        guard let index = services.firstIndex(of: service) else { return }
        switch readiness {
        case .serving: replicaCounts.services[index].serving += 1
        case .notListening: replicaCounts.services[index].notListening += 1
        case .awaitingHealth: replicaCounts.services[index].awaitingHealth += 1
        }
      }
    }
    replicaCounts.leader = leaders.first { leader in
      hosts.count { self[$0].isManager && isResponsive($0, from: leader) } > self[leader].raftMemberCount / 2
        && isResponsive(leader, from: observer)
    }
    guard let store = replicaCounts.leader.flatMap({ self[$0].store }) else { return replicaCounts }
    for (index, name) in services.enumerated() {
      let service = store.service(named: name)
      replicaCounts.services[index].desired = service.map { store.desiredReplicas(of: $0.value) } ?? 0
      if [.updating, .rollbackStarted].contains(service?.value.updateStatus?.state) { replicaCounts.isUpdating = true }
    }
    return replicaCounts
  }
}

extension Store {
  /// Returns a service's desired replica count. For a global service, it is the number of nodes with a
  /// task, at least 1.
  fileprivate func desiredReplicas(of service: Service) -> Int {
    if case .replicated(let replicas) = service.spec.value.mode { return Int(replicas) }
    return max(1, Set(tasks(of: service.id).filter { $0.value.desiredState <= .running }.map(\.value.nodeID)).count)
  }
}
