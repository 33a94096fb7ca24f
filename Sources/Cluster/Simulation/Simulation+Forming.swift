import Engine
import EngineTypes
import Invariants
import SimBase
import SimKernel
import SwarmNode
import World

extension Simulation {
  /// Creates a lab with one swarm of Ready nodes named `manager1…` and `worker1…`. Addresses count up from
  /// 192.168.99.100 by default; `daemons` gives the engine flags by node name.
  public static func makeSwarm(
    managers: Int, workers: Int, seed: UInt64, firstIP: IPv4Address? = nil,
    daemons: SortedMap<String, DaemonFlags> = [:],
    engine: EngineConfig = EngineConfig(), checker: InvariantChecker? = InvariantChecker(.traps),
    recorder: TraceRecorder? = nil
  ) throws(SwarmSetupError) -> Simulation {
    precondition(managers > 0 && workers >= 0, "a swarm needs at least one manager")
    let first = firstIP ?? IPv4Address("192.168.99.100") ?? .any
    let names = (1...managers).map { "manager\($0)" } + (0..<workers).map { "worker\($0 + 1)" }
    let nodes = names.enumerated().map { index, name in
      WorldConfiguration.NodeConfiguration(
        name: name, ip: IPv4Address(raw: first.raw + UInt32(index)).description,
        daemon: daemons[name] ?? DaemonFlags())
    }
    var plan = WorldConfiguration(seed: seed, nodes: nodes)
    plan.engine = engine
    var lab = Simulation(plan, checker: checker)
    lab.recorder = recorder
    try lab.setUpSwarm(managers: managers)
    return lab
  }

  /// Joins all nodes into one swarm. The first `managers` nodes become managers, and the very first initializes it.
  public mutating func setUpSwarm(managers: Int, initSettings: [JSON.Field] = []) throws(SwarmSetupError) {
    var setup = SwarmSetup(world.plan.nodes.map { ($0.name, $0.ip) }, managers: managers)
    setup.initSettings = initSettings
    try setup.run(through: &self)
  }
}

extension Simulation: SwarmSetupClient {
  /// Sends a request to a node's engine, and runs the simulation until the response arrives.
  public mutating func sendAndWait(toNode node: Int, request: EngineRequest) -> EngineResponse? {
    try? send(request, to: HostID(node))
  }

  /// Sends several requests concurrently, and runs the simulation until all responses arrive.
  public mutating func sendAllAndWait(_ requests: [(node: Int, request: EngineRequest)]) -> [EngineResponse?] {
    let open = requests.map { self.startStreamingRequest($0.request, at: HostID($0.node)) }
    return open.map { request in
      defer { closeRequest(request) }
      return waitForResponseHead(of: request, deadline: now + Simulation.timeout)
    }
  }

  /// Advances the simulation by 50 ms of virtual time, as the wait between two polls.
  public mutating func waitBeforeNextPoll() { advance(by: .milliseconds(50)) }
}
