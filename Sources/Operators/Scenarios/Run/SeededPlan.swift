import ExperimentPlanning

/// A plan, and a seed on which to run all of its scenarios.
package struct SeededPlan: Sendable {
  package let plan: ExperimentPlan
  package let seed: UInt64

  package init(_ plan: ExperimentPlan, seed: UInt64) {
    self.plan = plan
    self.seed = seed
  }
}

/// Simulates plans, possibly at the same time. For each plan, it returns a result for each scenario.
package typealias PlanSimulator = ([SeededPlan]) -> [[ScenarioResult]]
