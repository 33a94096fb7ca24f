import Engine
import EngineTypes
import SimBase
import SimKernel
import Simulation
import SwarmNode
import Testing
import World

/// Faults between services, and connections to the tasks of a lost node. `web` runs on the manager, and the rest on worker1.
@Suite struct ServiceFaultTests {
  private static let services = ["web", "api", "db", "worker1"]
  private var lab: Simulation

  init() throws {
    lab = try Simulation.makeSwarm(managers: 1, workers: 1, seed: 3)
    _ = try lab.sendJSONRequest("POST", "/networks/create", ["Name": "net", "Driver": "overlay"], at: HostID(0))
    for name in Self.services {
      let task: JSON = [
        "ContainerSpec": ["Image": "nginx"], "Networks": [["Target": "net"]],
        "Placement": ["Constraints": [name == "web" ? "node.role==manager" : "node.role==worker"]],
      ]
      _ = try lab.sendJSONRequest(
        "POST", "/services/create", ["Name": .string(name), "TaskTemplate": task], at: HostID(0))
    }
    lab.advance(by: .seconds(20))
  }

  @discardableResult
  private mutating func chaos(_ line: String) throws -> FaultOutcome {
    try lab.injectFault(line.split(separator: " ").map(String.init))
  }

  private func origin(_ service: String) throws -> TrafficOrigin {
    let tasks = lab.world.machines.flatMap { host in
      lab.world[host].engine.containers.filter { $0.state.isRunning && $0.name.hasPrefix(service + ".") }
        .map { TrafficOrigin.container(host, $0.id) }
    }
    return try #require(tasks.first)
  }

  private mutating func run(_ line: String, in service: String) throws -> (status: Int32?, seconds: Int64) {
    let start = lab.now
    let words = line.split(separator: " ").map(String.init)
    let result = lab.runCommand(words, at: try origin(service), deadline: start + .minutes(5))
    return (result.status, (lab.now - start).seconds)
  }

  private var listed: [String] { FaultParser.activeFaultRows(of: lab.world).map { $0[1] } }

  @Test("exactly the blocked pairs fail, whatever replaces their tasks", arguments: 1...3 as ClosedRange<UInt64>)
  mutating func randomBlocks(seed: UInt64) throws {
    var rng = SeededRNG(seed: seed, label: "service faults")
    var blocked: Set<Set<String>> = []
    var outcomes: Set<Bool> = []
    var names = Array(Self.services.prefix(3))
    for step in 1...12 {
      rng.shuffle(&names)
      let pair = Set(names.prefix(2))
      #expect(try chaos("\(blocked.contains(pair) ? "unblock" : "block") \(names[0]) \(names[1])") == .effective)
      blocked.formSymmetricDifference([pair])
      try chaos("kill-task \(names[rng.int(in: 0..<3)])")
      lab.advance(by: .seconds(15))
      rng.shuffle(&names)
      let isBlocked = blocked.contains(Set(names.prefix(2)))
      outcomes.insert(isBlocked)
      let statuses = try ["curl -m1 X", "curl -m1 tasks.X", "curl -m1 X:81", "ping -c1 -W1 tasks.X"].map {
        try run($0.replacing("X", with: names[1]), in: names[0]).status
      }
      #expect(statuses == (isBlocked ? [28, 28, 28, 1] : [0, 0, 7, 0]), "seed \(seed), step \(step)")
    }
    #expect(outcomes.count == 2)
  }

  @Test("a connection that is older than the block waits for its end") mutating func openConnection() throws {
    try chaos("slow worker1 1s")
    let request = lab.startCommand(["curl", "-s", "db"], at: try origin("web"))
    lab.advance(by: .milliseconds(1_500))
    try chaos("block db web --for 20s")
    lab.advance(by: .seconds(19))
    #expect(!lab.hasResponseEnded(request))
    lab.advance(by: .seconds(20))
    #expect(lab.hasResponseEnded(request) && lab.world.effectiveFaults == 1)
  }

  @Test("delay and loss reach two tasks on one node, and no third") mutating func impairments() throws {
    try chaos("slow-link api db 1s")
    #expect(try [run("curl db", in: "api").seconds, run("curl db", in: "web").seconds] == [4, 0])
    try chaos("heal db")
    try chaos("lossy-link api db 99%")
    #expect(!lab.world.describeImpactSoFar(of: lab.world.faults.active[0]).isAny)
    #expect(try [run("curl -m2 db", in: "api").status, run("curl -m2 db", in: "web").status] == [28, 0])
    #expect(lab.world.describeImpactSoFar(of: lab.world.faults.active[0]).isAny)
  }

  @Test("a node's name means the node, and every fault is listed and stored as it was typed")
  mutating func names() throws {
    let lines = ["block web service:worker1", "slow-link db web 5ms", "lossy-link api db 5%", "block manager1 worker1"]
    for line in lines { try chaos(line) }
    #expect(listed == lines)
    #expect(lab.world.faults.active.map(\.fault.hosts.count) == [0, 0, 0, 2])
    #expect(ActiveFaultTable(archived: lab.world.faults.archived()) == lab.world.faults)
    #expect(try chaos("slow-link web db 5ms").isMoot)
    try chaos("heal worker1")
    #expect(listed == Array(lines.prefix(3)))
    for line in [
      "block web worker1", "block web web", "block web typo", "slow-link web all 1s", "block-one-way web db",
    ] {
      #expect(throws: FaultParser.ParseError.self, "\(line)") { try chaos(line) }
    }
  }

  @Test("a sender is reset by a virtual IP only once the service has another task") mutating func lastTask() throws {
    try chaos("slow worker1 1s")
    let request = lab.startCommand(["curl", "-s", "db"], at: try origin("web"))
    lab.advance(by: .milliseconds(1_500))
    try chaos("cut worker1")
    lab.advance(by: .seconds(60))
    #expect(!lab.hasResponseEnded(request))
    let version = try lab.sendJSONRequest("GET", "/services/db", at: HostID(0)).json["Version"]["Index"].text
    let anywhere: JSON = ["ContainerSpec": ["Image": "nginx"], "Networks": [["Target": "net"]]]
    _ = try lab.sendJSONRequest(
      "POST", "/services/db/update?version=" + version, ["Name": "db", "TaskTemplate": anywhere], at: HostID(0))
    lab.advance(by: .minutes(3))
    #expect(lab.hasResponseEnded(request))
  }

  @Test(
    "a new connection to a lost node's task ends as on a real swarm",
    arguments: [("cut", 34), ("power-cut", 34), ("kill", 0)])
  mutating func deadPeer(verb: String, seconds: Int) throws {
    try chaos("\(verb) worker1")
    let result = try run("curl tasks.db", in: "web")
    #expect(result.status == 7 && result.seconds == seconds, "\(result)")
  }
}
