import LeaderRig
import SimBase
import SwarmModel
import SwarmStore
import Testing

@testable import SwarmManager

/// Compares the scheduler with its reference model on random swarms.
@Suite struct ReferenceModelTests {
  @Test("the scheduler's decisions and explanations match a simple reference model", arguments: 0..<16 as Range<UInt64>)
  func twin(seed: UInt64) throws {
    var world = RandomWorld(seed: seed)
    for round in 0..<10 {
      let expected = world.step()
      for (id, outcome) in expected.sorted(by: { $0.key < $1.key }) {
        let task = try #require(world.rig.store.tasks[id]?.value)
        switch outcome {
        case .node(let node):
          #expect(task.nodeID == node, "seed \(seed), round \(round), task \(id.raw)")
          #expect(task.status.state == .assigned)
        case .error(let text):
          #expect(task.status.error == text, "seed \(seed), round \(round), task \(id.raw)")
          #expect(task.status.state == .pending)
        }
      }
    }
  }
}

/// A swarm that undergoes random changes.
private struct RandomWorld {
  var rig = Rig<Scheduler>([])
  private var rng: SeededRNG
  private var services: [Service] = []
  private var failures: [NaiveScheduler.Failure] = []
  private var lastTask = 0

  init(seed: UInt64) {
    rng = SeededRNG(seed: seed, label: "twin")
    rig.commit((1...(2 + rng.int(in: 0..<9))).map { .put(randomNode($0)) })
    services = (1...4).map { randomService($0) }
    rig.commit(services.map { .put($0) })
    rig.run(for: .seconds(1))
  }

  /// Applies a random change, runs a scheduler pass, and returns the reference model's decisions.
  mutating func step() -> [TaskID: NaiveScheduler.Outcome] {
    var changes: [StoreChange] = []
    for (id, box) in rig.store.tasks {
      let state = box.value.status.state
      guard state >= .assigned, state <= .running, rng.randomBool(numerator: 1, denominator: 4) else { continue }
      var task = box.value
      switch rng.nextBelow(6) {
      case 0: task.desiredState = .shutdown
      case 1: task.status.state = .running
      case 2, 3:
        task.status.state = .failed
        if let node = task.nodeID, let service = task.serviceID, !isGlobal(task) {
          failures.append((node, service, task.specVersion ?? 0, rig.now))
        }
      case 4: task.status.state = .shutdown
      default:
        changes.append(.removeTask(id))
        continue
      }
      changes.append(.put(task))
    }
    for (_, box) in rig.store.nodes where rng.randomBool(numerator: 1, denominator: 6) {
      changes.append(.put(randomNode(Int(box.value.id.raw))))
    }
    for service in services where rng.randomBool(numerator: 2, denominator: 3) {
      for _ in 0..<(1 + rng.nextBelow(9)) { changes.append(.put(randomTask(of: service))) }
    }
    rig.commit(changes)
    let end = rig.now + (rng.randomBool(numerator: 1, denominator: 5) ? .minutes(4) : .seconds(20))
    var twin = NaiveScheduler(rig.store, failures: failures, rng: rig.rng, at: rig.now + Scheduler.debounceGap)
    let expected = twin.settle()
    rig.run(for: end - rig.now)
    return expected
  }

  private func isGlobal(_ task: SwarmTask) -> Bool { task.slot == 0 }

  private mutating func randomNode(_ n: Int) -> Node {
    node(n) { node in
      if rng.randomBool(numerator: 1, denominator: 6) { node.spec.availability = .drain }
      if rng.randomBool(numerator: 1, denominator: 9) { node.status.state = .down }
      for (label, values) in [("zone", ["a", "b", "c"]), ("rack", ["1", "2"])]
      where !rng.randomBool(numerator: 1, denominator: 5) {
        node.spec.annotations.labels[label] = rng.pick(values)
      }
      if rng.randomBool(numerator: 1, denominator: 2) { node.description?.engineLabels["disk"] = "ssd" }
      node.description?.resources.nanoCPUs = Int64(rng.nextBelow(6))
      node.description?.resources.memoryBytes = Int64(rng.nextBelow(40))
      // An amount that shrinks below what is in use is forgotten by the original; the twin only counts.
      node.description?.resources.generic = [.discrete(kind: "gpu", value: Int64(n % 5))]
      node.description?.os = rng.randomBool(numerator: 1, denominator: 5) ? "windows" : "linux"
      if rng.randomBool(numerator: 1, denominator: 3) {
        node.description?.plugins = [EnginePlugin(type: "Log", name: "json-file")]
      }
    }
  }

  private mutating func randomService(_ n: Int) -> Service {
    service(n) { spec in
      var placement = Placement()
      if rng.randomBool(numerator: 1, denominator: 3) { placement.constraints = ["node.labels.rack != 2"] }
      if rng.randomBool(numerator: 1, denominator: 2) { placement.preferences.append("node.labels.zone") }
      if rng.randomBool(numerator: 1, denominator: 3) { placement.preferences.append("engine.labels.disk") }
      if rng.randomBool(numerator: 1, denominator: 4) { placement.preferences.append("node.labels.rack") }
      if rng.randomBool(numerator: 1, denominator: 4) { placement.maxReplicas = 1 + rng.nextBelow(3) }
      if rng.randomBool(numerator: 1, denominator: 4) {
        placement.platforms = [Platform(architecture: "", os: "linux")]
      }
      spec.task.placement = placement
      if rng.randomBool(numerator: 1, denominator: 2) {
        var wanted = Resources()
        wanted.nanoCPUs = Int64(rng.nextBelow(2))
        wanted.memoryBytes = Int64(rng.nextBelow(9))
        if rng.randomBool(numerator: 1, denominator: 3) { wanted.generic = [.discrete(kind: "gpu", value: 1)] }
        spec.task.resources = ResourceRequirements()
        spec.task.resources?.reservations = wanted
      }
      if rng.randomBool(numerator: 1, denominator: 5) { spec.task.logDriver = DriverSpec(name: "syslog") }
      if rng.randomBool(numerator: 1, denominator: 6) {
        var port = PortConfig()
        port.mode = .host
        port.publishedPort = 8080
        spec.endpoint = EndpointSpec()
        spec.endpoint?.ports = [port]
      }
      if rng.randomBool(numerator: 1, denominator: 5) { spec.mode = .global }
    }
  }

  private mutating func randomTask(of service: Service) -> SwarmTask {
    lastTask += 1
    let number = lastTask * 7919 % 100_003
    return task(number, of: service) { task in
      task.slot = 1
      if let endpoint = service.spec.value.endpoint {
        task.endpoint = ServiceEndpoint()
        task.endpoint?.ports = endpoint.ports
      }
      if service.spec.value.mode.isGlobal {
        task.slot = 0
        task.nodeID = rng.pick(rig.store.nodes.keys)
      }
    }
  }
}
