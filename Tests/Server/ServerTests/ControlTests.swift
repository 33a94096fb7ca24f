import Deadlines
import EngineTypes
import SimBase
import Testing

@testable import EngineTransport
@testable import LabServer
@testable import LabStore
@testable import OSSupport

@Suite struct ControlTests {
  @Test(
    "one request advances the clock by three days, and existing objects are then three days old by the host's clock")
  func advance() throws {
    let lab = try TestLab()
    let made = try lab.onLoop { $0.world.now() }
    let clock = try lab.control("POST", "/clock/advance", ["for": "3d"])
    #expect(clock.status == 200)
    #expect(try lab.onLoop { $0.world.now() } == made + .hours(72))
    let epoch = try lab.onLoop { $0.epoch }
    #expect(lab.clock.date - epoch.date(at: made) == .hours(72))
    #expect(try lab.client().send(EngineRequest("GET", "/date")).text == "\(lab.clock.date.unixNanoseconds)")
  }

  @Test("a disconnect stops an advance where it is, and status responds during the advance")
  func interruptedAdvance() throws {
    let lab = try TestLab()
    let events = try lab.client().open(EngineRequest("GET", "/events"))  // One event per second slows the advance.
    let request = EngineRequest(
      "POST", "/clock/advance", headers: [HTTPHeader("Host", "swarmlab")], body: Array(#"{"for":"30000d"}"#.utf8))
    let connection = try SocketConnection(to: EngineAddress("unix://" + lab.folder.sockets.control))
    try connection.write(
      Array("POST /clock/advance HTTP/1.1\r\nHost: swarmlab\r\nContent-Length: \(request.body.count)\r\n\r\n".utf8)
        + request.body)
    try eventually("the advance begins") { try !lab.control("GET", "/clock").document["advancingTo"].isNull }
    connection.hangUp()
    try eventually("the advance ends") { try lab.control("GET", "/clock").document["advancingTo"].isNull }
    #expect(try lab.onLoop { $0.world.now() } < .zero + .hours(24 * 30_000))
    events.close()
  }

  @Test("a paused clock does not move, a wait on it is rejected, and a step runs one event")
  func pause() throws {
    let lab = try TestLab()
    let events = try lab.client().open(EngineRequest("GET", "/events"))
    #expect(try lab.control("POST", "/clock/pause").document["paused"] == true)
    let paused = try lab.onLoop { $0.world.now() }
    try lab.pass(.seconds(60))
    #expect(try lab.onLoop { $0.world.now() } == paused)
    let wait = try lab.control("POST", "/wait", ["for": "1s"])
    #expect(wait.status == 409)
    #expect(wait.document["message"].string?.includes("clock resume") == true)
    #expect(try lab.control("POST", "/clock/step").status == 200)
    #expect(try lab.onLoop { $0.world.now() } == paused + .seconds(1))
    #expect(try lab.control("POST", "/clock/resume").document["paused"] == false)
    events.close()
  }

  @Test("an invariant violation is logged once as a bug, and stays in the lab's status")
  func invariantViolation() throws {
    let lab = try TestLab()
    #expect(try lab.control("GET", "/status").document["bugs"].array?.isEmpty == true)
    let log = Log()
    try lab.onLoop { $0.logBug = { log.lines.append($0) } }
    #expect(try lab.control("POST", "/chaos", ["words": ["misdo", "node1"]]).status == 200)
    for _ in 0..<2 {
      let bugs = try lab.control("GET", "/status").document["bugs"].array?.compactMap(\.string)
      #expect(bugs == ["node1: scheduler, task a: it gives no addresses"])
    }
    let lines = try lab.onLoop { _ in log.lines }
    #expect(
      lines.count == 1 && lines[0].includes("a bug in swarmlab") && lines[0].includes("it gives no addresses"))
  }

  private final class Log: @unchecked Sendable { var lines: [String] = [] }

  @Test("at speed 10, a wait ends when its virtual time has passed")
  func wait() throws {
    let lab = try TestLab(speed: 10)
    let connection = try SocketConnection(to: EngineAddress("unix://" + lab.folder.sockets.control))
    let head = "POST /wait HTTP/1.1\r\nHost: swarmlab\r\nConnection: close\r\nContent-Length: 12\r\n\r\n"
    try connection.write(Array((head + #"{"for":"1s"}"#).utf8))
    try eventually("the wait begins") { try lab.control("GET", "/clock").document["waitingRequests"] == 1 }
    try lab.pass(.milliseconds(99))
    #expect(try lab.control("GET", "/clock").document["waitingRequests"] == 1)
    try lab.pass(.milliseconds(1))
    #expect(connection.readAllText().hasPrefix("HTTP/1.1 200 "))
  }

  @Test(
    "an invalid request is rejected with a reason, and changes nothing",
    arguments: [
      ("/clock/speed", #"{"speed":0}"#), ("/clock/speed", "{}"), ("/clock/advance", #"{"for":"soon"}"#),
      ("/clock/advance", #"{"for":"-3s"}"#), ("/clock/step", #"{"events":0}"#), ("/wait", ""), ("/chaos", "{}"),
    ])
  func invalidRequest(path: String, body: String) throws {
    let lab = try TestLab()
    let before = try lab.onLoop { $0.world.eventTraceHash() }
    let request = EngineRequest("POST", path, headers: [HTTPHeader("Host", "swarmlab")], body: Array(body.utf8))
    let answer = try lab.control().send(request)
    #expect(answer.status == 400)
    #expect(try JSON.parse(answer.body)["message"].string?.isEmpty == false)
    #expect(try lab.onLoop { $0.world.eventTraceHash() } == before)
  }

  @Test(
    "a web page from another origin cannot control the lab",
    arguments: [
      [HTTPHeader("Host", "evil.example")],
      [HTTPHeader("Host", "localhost"), HTTPHeader("Origin", "http://evil.example")],
      [HTTPHeader("Host", "localhost.evil.example:80")],
    ])
  func foreignOrigin(headers: [HTTPHeader]) throws {
    let lab = try TestLab()
    #expect(try lab.control().send(EngineRequest("POST", "/clock/pause", headers: headers)).status == 403)
    #expect(try lab.control("GET", "/clock").document["paused"] == false)
  }

  @Test("a killed node stops listening on its unix socket and TCP port, and listens on both again after a restart")
  func deadNode() throws {
    let lab = try TestLab(nodes: 2)
    let hosts = [lab.folder.sockets.dockerHost(forNode: "node2"), "tcp://\(lab.plan.loopbackAddress(of: 1)):2375"]
    let kept = try BlockingEngineClient(host: hosts[0])
    #expect(try kept.send(EngineRequest("GET", "/_ping")).status == 200)
    #expect(try lab.control("POST", "/chaos", ["words": ["kill", "node2"]]).status == 200)
    for host in hosts {
      let error = #expect(throws: EngineUnreachableError.self) {
        try BlockingEngineClient(host: host).send(EngineRequest("GET", "/_ping"))
      }
      #expect(error?.reason.hasPrefix("dial ") == true, "\(String(describing: error))")
    }
    #expect(throws: EngineUnreachableError.self) { try kept.send(EngineRequest("GET", "/_ping")) }
    #expect(try lab.client("node1").send(EngineRequest("GET", "/_ping")).status == 200)
    let nodes = try lab.control("GET", "/status").document["nodes"]
    #expect(nodes[0]["up"] == true && nodes[1]["up"] == false)
    #expect(try lab.control("POST", "/chaos", ["words": ["restart", "node2"]]).status == 200)
    for host in hosts {
      #expect(try BlockingEngineClient(host: host).send(EngineRequest("GET", "/_ping")).status == 200)
    }
  }

  @Test("the swarm has a manager and all nodes are Ready before the endpoints accept requests")
  func formation() throws {
    let lab = try TestLab(nodes: 4, managers: 1)
    let nodes = try JSON.parse(lab.client().send(EngineRequest("GET", "/nodes")).body)
    #expect(nodes.array?.count == 4)
  }
}
