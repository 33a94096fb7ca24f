import Engine
import EngineTypes
import SimBase
import SimKernel
import SimServers
import Simulation
import SwarmNode
import Testing
import Workloads
import World

/// Services with a `StandInBehavior`, on a swarm of one node.
@Suite struct StandInTests {
  private let manager = HostID(0)

  private func makeSwarm(_ standIns: SortedMap<String, StandInBehavior>, personas: [Persona] = []) throws -> Simulation
  {
    var library = ImagePersonaLibrary(userPersonas: personas)
    library.standIns = standIns
    library.enforcesStartChecks = false
    var engine = EngineConfig()
    engine.library = Shared(library)
    var lab = try Simulation.makeSwarm(managers: 1, workers: 0, seed: 3, engine: engine)
    _ = try lab.sendJSONRequest("POST", "/networks/create", ["Name": "net", "Driver": "overlay"], at: manager)
    return lab
  }

  /// Creates a service and waits for it. The service `web` publishes its port 80 as 8080.
  private func create(_ name: String, _ container: JSON, in lab: inout Simulation) throws {
    let ports: JSON = name == "web" ? [["TargetPort": 80, "PublishedPort": 8080]] : []
    let spec: JSON = [
      "Name": .string(name), "EndpointSpec": ["Ports": ports],
      "TaskTemplate": ["ContainerSpec": container, "Networks": [["Target": "net"]]],
    ]
    _ = try lab.sendJSONRequest("POST", "/services/create", spec, at: manager)
    lab.advance(by: .seconds(60))
  }

  private func status(_ lab: inout Simulation) -> String {
    let curl = ["curl", "-s", "-m", "5", "-o", "/dev/null", "-w", "%{http_code}", "http://192.168.99.100:8080/"]
    return lab.runCommand(curl, at: .outside).text()
  }

  private func hasGap(_ text: String, in lab: Simulation) -> Bool {
    lab.world[manager].engine.gaps.contains { $0.text.includes(text) }
  }

  @Test(
    "a service answers only once what it needs serves, whatever its image", arguments: ["postgres", "redis", "a/b"])
  func needs(image: String) throws {
    var lab = try makeSwarm(["web": StandInBehavior(needs: [.init(hosts: ["db"])]), "db": StandInBehavior()])
    try create("web", ["Image": "example/api"], in: &lab)
    #expect(status(&lab) == "500")
    try create("db", ["Image": .string(image)], in: &lab)
    #expect(status(&lab) == "200")
  }

  @Test("a service's start-up time replaces its image's") func startup() throws {
    var lab = try makeSwarm(["web": StandInBehavior(startup: .seconds(90))])
    try create("web", ["Image": "nginx"], in: &lab)
    #expect(status(&lab) == "000")
    lab.advance(by: .seconds(90))
    #expect(status(&lab) == "200")
  }

  @Test(
    "a start command that the lab cannot run gives a server, and is reported",
    arguments: [
      "/missing.sh", "sh|-c|no-such-tool 2>/dev/null || exit 1", "sh|-c|until no-such-tool; do sleep 1; done",
    ])
  func startCommand(line: String) throws {
    var lab = try makeSwarm(["web": StandInBehavior()])
    let command = line.split(separator: "|", maxSplits: 2).map { JSON.string(String($0)) }
    try create("web", ["Image": "alpine", "Command": .array(command)], in: &lab)
    #expect(status(&lab) == "200")
    #expect(hasGap("its start command cannot run in the lab", in: lab))
  }

  @Test("a script's own exit still ends the container") func deliberateExit() throws {
    var lab = try makeSwarm(["web": StandInBehavior()])
    try create("web", ["Image": "alpine", "Command": ["sh", "-c", "echo no >&2; exit 1"]], in: &lab)
    #expect(status(&lab) == "000")
  }

  @Test(
    "a health check passes if the lab cannot run it, and fails if it really fails",
    arguments: [("no-such-tool || exit 1", true), ("curl -f https://localhost", true), ("exit 1", false)])
  func healthCheck(test: String, passes: Bool) throws {
    var lab = try makeSwarm(["web": StandInBehavior()])
    let check: JSON = ["Test": ["CMD-SHELL", .string(test)], "Interval": 1_000_000_000]
    try create("web", ["Image": "nginx", "Healthcheck": check], in: &lab)
    #expect(status(&lab) == (passes ? "200" : "000"))
    #expect(hasGap("its health check cannot run in the lab", in: lab) == passes)
  }

  @Test("an nginx reads the configuration that its persona holds") func personaFiles() throws {
    var edge = ImagePersonaLibrary().persona(named: "nginx", tag: nil)
    edge.name = "shop/edge"
    edge.files.append(.init("/etc/nginx/conf.d/default.conf", "server { listen 80; location / { return 418; } }"))
    var lab = try makeSwarm([:], personas: [edge])
    try create("web", ["Image": "shop/edge"], in: &lab)
    #expect(status(&lab) == "418")
  }
}
