import EngineTypes
import SimBase
import SimKernel
import Simulation
import Testing

@testable import World

/// Names, datagrams and dead peers between containers, as a real swarm of Docker 28.5.2 has them.
@Suite struct ContainerTrafficTests {
  private var lab: Simulation
  private let manager = HostID(0)

  init() throws { lab = try Simulation.makeSwarm(managers: 1, workers: 1, seed: 3) }

  private mutating func createNetwork(_ name: String, subnet: String = "10.50.0.0/24", isInternal: Bool = false) throws
  {
    let spec: JSON = [
      "Name": .string(name), "Driver": "overlay", "Internal": .bool(isInternal),
      "IPAM": ["Config": [["Subnet": .string(subnet)]]],
    ]
    _ = try lab.sendJSONRequest("POST", "/networks/create", spec, at: manager)
  }

  /// Starts a task that is also called `store`, and lets it run for a while.
  private mutating func start(
    _ name: String, _ container: JSON, on role: String = "manager", networks: [String], mode: String = "dnsrr"
  ) throws {
    let aliases: JSON = name == "client" ? [] : ["store"]
    let task: JSON = [
      "ContainerSpec": container, "Placement": ["Constraints": [.string("node.role==" + role)]],
      "Networks": .array(networks.map { ["Target": .string($0), "Aliases": aliases] }),
    ]
    let spec: JSON = ["Name": .string(name), "TaskTemplate": task, "EndpointSpec": ["Mode": .string(mode)]]
    _ = try lab.sendJSONRequest("POST", "/services/create", spec, at: manager)
    lab.advance(by: .seconds(15))
  }

  private func script(_ text: String) -> JSON {
    ["Image": "busybox", "Command": ["sh", "-c", .string(text + "; sleep 9999")]]
  }

  private mutating func log(of service: String) throws -> String {
    String(
      decoding: try lab.send(EngineRequest("GET", "/services/\(service)/logs?stdout=1"), to: manager).body,
      as: UTF8.self)
  }

  @Test(
    "a name is looked up on the networks in the order of their names, and on internal ones last",
    arguments: [(["a", "b"], "10.52."), (["c", "b"], "10.52."), (["d", "c"], "10.53."), (["d", "a"], "10.51.")])
  mutating func searchOrder(networks: [String], prefix: String) throws {
    for (index, name) in ["a", "b", "c", "d"].enumerated() where networks.contains(name) {
      try createNetwork(name, subnet: "10.5\(index + 1).0.0/24", isInternal: index % 3 == 0)
      try start("on-" + name, script("true"), networks: [name])
    }
    try start("client", script("nslookup -type=a store."), networks: networks)
    #expect(try log(of: "client").includes("Address: " + prefix))
  }

  @Test("a sender goes on waiting when its service's only task has lost power", arguments: ["dnsrr", "vip"])
  mutating func deadPeer(mode: String) throws {
    try createNetwork("net")
    try start("db", ["Image": "redis"], on: "worker", networks: ["net"], mode: mode)
    try start("client", script("while echo PING; do sleep 5; done | nc store 6379"), networks: ["net"])
    #expect(try log(of: "client").includes("PONG"))
    _ = try lab.injectFault(["power-cut", "worker1"])
    lab.advance(by: .minutes(2))
    #expect(lab.world.traffic.flows.count == 1)
  }

  @Test("a lossy link loses datagrams for good") mutating func lostDatagrams() throws {
    try createNetwork("net")
    try start("sink", script("nc -u -l -p 514"), on: "worker", networks: ["net"])
    let lines = "(echo first; sleep 20; for i in $(seq 100); do echo line; sleep 0.01; done) | nc -u store 514"
    try start("client", script(lines), networks: ["net"])
    _ = try lab.injectFault(["lossy", "worker1", "25%", "--for", "15s"])
    lab.advance(by: .minutes(1))
    #expect((55...90).contains(try log(of: "sink").ranges(of: "line").count))
  }

  @Test("a container of the laptop reaches a machine's published port") mutating func laptop() throws {
    let spec: JSON = [
      "Name": "web", "TaskTemplate": ["ContainerSpec": ["Image": "nginx"]],
      "EndpointSpec": ["Ports": [["TargetPort": 80, "PublishedPort": 8080]]],
    ]
    _ = try lab.sendJSONRequest("POST", "/services/create", spec, at: manager)
    let laptop = lab.world.laptop
    _ = try lab.send(Simulation.makeRequest("POST", "/images/create?fromImage=busybox&tag=latest"), to: laptop)
    lab.advance(by: .seconds(15))
    let body: JSON = ["Image": "busybox", "Cmd": ["wget", "-T", "5", "-qO-", "192.168.99.100:8080"]]
    _ = try lab.sendJSONRequest("POST", "/containers/create?name=one", body, at: laptop)
    _ = try lab.sendJSONRequest("POST", "/containers/one/start", at: laptop)
    #expect(try lab.sendJSONRequest("POST", "/containers/one/wait", at: laptop).json["StatusCode"] == 0)
  }
}
