import SimBase
import World

/// Adds to a run's measurements what follows from the application's description.
extension ScenarioResult {
  /// Marks the services that the fault touched, and the ports that need one of them.
  mutating func markHits(of plan: ExperimentPlan, hitsEverything: Bool) {
    for index in services.indices {
      services[index].wasHit = hitsEverything || !services[index].shortages.isEmpty || !services[index].outages.isEmpty
    }
    for (index, port) in ports.enumerated() {
      let required = plan.probes.first { $0.name == port.name }.map(plan.requiredServices) ?? []
      ports[index].wasHit = port.lost > 0 || services.contains { $0.wasHit && required.contains($0.name) }
    }
  }

  /// A service that came back without its data has not recovered, so its outage lasts until the end of the run.
  mutating func extendOutagesOfEmptyServices() {
    for index in services.indices where services[index].lostData {
      let start = (services[index].outages + services[index].shortages).map(\.start).min() ?? .zero
      services[index].outages = [Outage(start: start, end: window)]
      services[index].endsInOutage = true
      services[index].endsShort = true
    }
  }
}
