import ExperimentPlanning
import SimBase
import World

/// Adjusts a run's measurements using what is known about the services' dependencies and data.
extension ScenarioResult {
  /// Marks the services that the fault affected. Also marks the ports that lost requests or depend on an affected
  /// service.
  mutating func markAffectedServicesAndPorts(of plan: ExperimentPlan, faultAffectsAll hitsEverything: Bool) {
    for index in services.indices {
      services[index].wasHit = hitsEverything || !services[index].shortages.isEmpty || !services[index].outages.isEmpty
    }
    let hit = Set(services.filter(\.wasHit).map(\.name))
    for (index, port) in ports.enumerated() {
      let required = plan.probesByName[port.name].map(plan.requiredServices) ?? []
      ports[index].wasHit = port.lost > 0 || !hit.isDisjoint(with: required)
    }
  }

  /// Extends the outage of each service that lost its data to the end of the run. Such a service has not recovered,
  /// even if its tasks are running.
  mutating func extendOutagesOfServicesWithDataLoss() {
    for index in services.indices where services[index].lostData {
      let start = (services[index].outages + services[index].shortages).map(\.start).min() ?? .zero
      services[index].outages = [Outage(start: start, end: window)]
      services[index].endsInOutage = true
      services[index].endsShort = true
    }
  }
}
