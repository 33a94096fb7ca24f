import EngineTypes
import ExperimentBackends
import Harm
import SimBase
import SimKernel
import Simulation
import Testing
import World

@testable import Applications
@testable import Experiment
@testable import ExperimentPlanning
@testable import ExperimentReports
@testable import Scenarios
@testable import InProcessBackend

@Suite struct ExperimentRunnerTests {
  private static let stack = """
    services:
      web:
        image: me/web
        ports: ["80:80"]
        healthcheck: {test: curl -f localhost, interval: 2s}
        deploy: {replicas: 2, update_config: {order: start-first}, restart_policy: {max_attempts: 3}}
      agent: {image: me/agent, deploy: {mode: global}}
      job: {image: nginx, deploy: {placement: {constraints: [node.hostname == worker1]}}}
    """
  private static let faults = ["kill worker1 --for 20s", "kill-task s_web.1", "freeze worker2 --for 5s", "cut leader"]

  private static func makePlan() throws -> ExperimentPlan {
    try TestExperiment(stack, ["--workers", "2", "--for", "25s"] + faults.flatMap { ["--fault", $0] }).plan
  }

  @Test("replica counts that follow the changes equal counts from scratch, and the store shows what the API shows")
  func countsAndSnapshots() throws {
    let plan = try Self.makePlan()
    let backend = try InProcessBackend(plan, seed: 1)
    let steady = try SteadyState(of: plan, on: backend, seed: 1)
    try plan.makeCLIHost(on: backend.makeEngineClient(at: HostID(0)))
      .runDocker(["service", "update", "--detach", "--force", "s_web"])
    for fault in Self.faults {
      try backend.simulation.injectFault(fault.split(separator: " ").map(String.init))
      for _ in 0..<200 {
        try backend.advanceTime(until: backend.now + backend.samplingInterval)
        var fresh = ReplicaCounter(services: plan.services)
        let expected = fresh.count(in: backend.simulation.world, from: HostID(0))
        try #require(backend.countReplicas(of: plan.services, from: HostID(0)) == expected, "after \(fault)")
      }
      let leader = try #require(backend.simulation.world.leaders.first)
      let store = try #require(backend.store(ofLeader: leader))
      let fetched = try SwarmStateSnapshot(on: backend, at: leader, nodeNames: steady.nodeNames)
      #expect(SwarmStateSnapshot(of: store, nodeNames: steady.nodeNames) == fetched)
    }
  }

  @Test("scenarios that share a swarm and a deployment on several threads give the results of separate runs")
  func sharedDeployments() throws {
    let plan = try Self.makePlan()
    func reportText(of runs: [ScenarioResult]) -> String {
      var result = SeedResult()
      result.runs = runs
      return ExperimentReport(plans: [plan], results: [result]) { _, _ in "" }.json.text
    }
    let separate = try plan.runAllScenarios(seed: 1, makeBackend: { try InProcessBackend(plan, seed: 1) }) {}
    let shared = ParallelSeedRunner.runSeededPlans([SeededPlan(plan, seed: 1), SeededPlan(plan, seed: 1)], jobs: 4)
    #expect(shared.map(reportText) == Array(repeating: reportText(of: separate), count: 2))
  }

  @Test("copies of a simulation on several threads can continue a docker command that runs in a container")
  func sharedCommand() throws {
    let stack = """
      services:
        web: {image: nginx, ports: ["80:80"]}
        watcher:
          image: docker:cli
          command: docker events
          volumes: ["/var/run/docker.sock:/var/run/docker.sock"]
          deploy: {mode: global}
      """
    let plan = try TestExperiment(stack, ["--for", "15s"] + Self.faults.flatMap { ["--fault", $0] }).plan
    let results = [1, 4].map { ParallelSeedRunner.runSeededPlans([SeededPlan(plan, seed: 1)], jobs: $0)[0] }
    #expect(results[0].compactMap(\.inconclusiveReason) == [])
    #expect(results[0].map { $0.archived() } == results[1].map { $0.archived() })
  }
}
