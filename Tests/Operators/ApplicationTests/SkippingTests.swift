import ExperimentBackends
import Foundation
import InProcessBackend
import SimBase
import Simulation
import Testing

@testable import Applications
@testable import Experiment
@testable import ExperimentPlanning
@testable import ExperimentReports
@testable import Scenarios
@testable import World

/// Runs the same experiments with probes and health checks that sleep, and with ones that never do.
@Suite struct SkippingTests {
  /// How many stacks are compared. `SWARMLAB_SEEDS` asks for more.
  private static let seedCount = ProcessInfo.processInfo.environment["SWARMLAB_SEEDS"].flatMap(UInt64.init) ?? 6
  /// A seed in which the requests of two probes time out just as a fault moves the probes to another node.
  private static let simultaneousTimeoutSeed: UInt64 = 44
  /// A seed in which a link becomes lossy after timeouts have been skipped.
  private static let lossyTimeoutSeed: UInt64 = 26
  private static let check = "healthcheck: {test: curl -f localhost, interval: 4s, timeout: 2s, retries: 2}"

  /// Returns a stack with two entry points, whose requests pass a proxy or a chain of dependencies.
  private static func makeStack(using rng: inout SeededRNG) -> (text: String, files: [String: String]) {
    func deploy(_ extra: String = "") -> String {
      "deploy: {replicas: \(rng.int(in: 1..<4))\(extra)}" + (rng.int(in: 0..<2) == 0 ? ", \(check)" : "")
    }
    let labels =
      ", labels: [traefik.enable=true, 'traefik.http.routers.a.rule=Host(`a.test`)', "
      + "traefik.http.services.a.loadbalancer.server.port=80]"
    let proxies = [
      "{image: 'traefik:v3.7', ports: ['80:80'], volumes: ['/var/run/docker.sock:/var/run/docker.sock'], "
        + "command: [--providers.swarm=true, --providers.swarm.exposedbydefault=false, '--entrypoints.web.address=:80'], "
        + "deploy: {placement: {constraints: [node.role==manager]}}}",
      "{image: nginx, ports: ['80:80'], volumes: ['./site.conf:/etc/nginx/conf.d/default.conf'], deploy: {replicas: 2}}",
      "{image: example/edge, ports: [{target: 80, published: 80, mode: host}], environment: [API_URL=http://app], "
        + "deploy: {mode: global}}",
    ]
    let kind = rng.int(in: 0..<proxies.count)
    let text = """
      services:
        proxy: \(proxies[kind])
        app: {image: example/app, environment: [API_URL=http://api, REDIS_HOST=cache], \(deploy(kind == 0 ? labels : ""))}
        api: {image: example/api, ports: ['81:80'], environment: [DB_HOST=db], \(deploy(rng.int(in: 0..<2) == 0 ? "" : ", update_config: {order: start-first}"))}
        cache: {image: 'redis:7', deploy: {replicas: \(rng.int(in: 1..<3)), endpoint_mode: dnsrr}}
        db: {image: 'postgres:16', healthcheck: {test: pg_isready, interval: 5s}}
      """
    return (text, ["site.conf": "server { listen 80; location / { proxy_pass http://app; } }"])
  }

  private static let scenarios: [[String]] = [
    ["fault: kill-task s_db.1", "update: force", "fault: power-cut worker2 --for 12s"],
    ["fault: hang s_api.1 --for 6s", "fault: drain worker1", "fault: cut worker2 --for 9s"],
    ["fault: slow node-of(s_api.1) 300ms --for 5s", "fault: freeze node-of(s_app.1) --for 8s", "fault: stop worker1"],
  ]

  /// Returns the results of a plan's scenarios, and how many requests its probes sent during them.
  private func run(_ plan: ExperimentPlan, seed: UInt64, skips: Bool) throws -> (results: [ScenarioResult], sent: Int) {
    let backend = try InProcessBackend(plan, seed: seed, skipsDecidedWork: skips)
    let steady = try SteadyState(of: plan, on: backend, seed: seed)
    let snapshot = backend.simulation
    var sent = 0
    let results = plan.scenarios.map { scenario in
      backend.reset(to: snapshot)
      defer { sent += backend.simulation.world.traffic.sentProbeRequests - snapshot.world.traffic.sentProbeRequests }
      return plan.runScenario(scenario, from: steady, seed: seed, on: backend)
    }
    return (results, sent)
  }

  @Test(
    "an experiment's results are the same with and without skipping",
    arguments: Set(1...seedCount).union([simultaneousTimeoutSeed]).sorted())
  func sameResults(seed: UInt64) throws {
    var rng = SeededRNG(seed: seed, label: "skipping")
    let (stack, files) = Self.makeStack(using: &rng)
    let steps = Self.scenarios[Int(seed) % Self.scenarios.count].map { "{after: \(rng.int(in: 1..<9))s, \($0)}" }
    let experiment = """
      stacks: stack.yml
      cluster: {managers: \(seed % 2 == 0 ? 1 : 3), workers: 2}
      rate: 4
      scenarios:
        - {name: steps, for: 45s, steps: [\(steps.joined(separator: ", "))]}
        - {name: storm, for: 35s, storm: {faults: 4, over: 20s}}
      """
    let plan = try TestExperiment(file: experiment, files: files.merging(["stack.yml": stack]) { $1 }).plan
    let skipped = try run(plan, seed: seed, skips: true)
    let simulated = try run(plan, seed: seed, skips: false)
    #expect(skipped.results.compactMap(\.inconclusiveReason) == [])
    #expect(skipped.results.map(\.ports.count) == [2, 2])
    withKnownIssue("the retries of a skipped timeout can change which requests a lossy link loses") {
      for (first, second) in zip(skipped.results, simulated.results) {
        #expect(first.ports.map { "\($0)" } == second.ports.map { "\($0)" }, "\(first.performedSteps)\n\(stack)")
        #expect(first.services.map { "\($0)" } == second.services.map { "\($0)" })
        #expect(first.archived() == second.archived())
      }
    } when: {
      seed == Self.lossyTimeoutSeed
    }
    #expect(skipped.sent < simulated.sent)
  }

  @Test("one service's failure wakes no probe of another") func unrelatedFailure() throws {
    func requestsSent(during fault: String) throws -> Int {
      let stack = "services: {web: {image: nginx, ports: ['80:80'], deploy: {replicas: 3}}, other: {image: nginx}}"
      return try run(TestExperiment(stack, ["--fault", fault, "--for", "30s"]).plan, seed: 1, skips: true).sent
    }
    // One request to each replica shows the whole cycle.
    #expect(try requestsSent(during: "kill-task s_other.1") == 3)
    #expect(try requestsSent(during: "kill-task s_web.1") > 3)
  }

}
