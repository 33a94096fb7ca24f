import EngineTypes
import NIOCore
import SimBase
import Testing

@testable import EngineTransport
@testable import LabServer
@testable import PortProxy

/// Tests published ports against a simulated swarm, whereas the other suites use `EchoWorld`.
@Suite struct RealTrafficTests {
  private static let get = Array("GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n".utf8)

  private func send(_ lab: TestLab, _ method: String, _ target: String, _ body: JSON = .null) throws -> JSON {
    var request = EngineRequest(method, target, headers: [HTTPHeader("Content-Type", "application/json")])
    if !body.isNull { request.body = Array(body.text.utf8) }
    let answer = try lab.client().send(request)
    #expect(answer.status < 300, "\(answer.text)")
    return (try? JSON.parse(answer.body)) ?? .null
  }

  @Test("a service's port answers on every node's address, wherever its tasks run, until the service is removed")
  func service() throws {
    let lab = try TestLab(nodes: 3, managers: 1, realClock: true, isReal: true)
    let number = PublishedPortsTests.number()
    let port: JSON = [
      "Protocol": "tcp", "TargetPort": 80, "PublishedPort": .int(Int64(number)), "PublishMode": "ingress",
    ]
    _ = try send(
      lab, "POST", "/services/create",
      [
        "Name": "web", "TaskTemplate": ["ContainerSpec": ["Image": "nginx:alpine"]],
        "Mode": ["Replicated": ["Replicas": 1]], "EndpointSpec": ["Ports": [port]],
      ])
    _ = try lab.control("POST", "/clock/advance", ["for": "30s"])
    let ports = try lab.control("GET", "/ports").document["nodes"].array?.first?["ports"].array ?? []
    #expect(ports.first?["leadsTo"] == "web" && ports.count == 1)
    let places = try (0..<3).flatMap { try lab.answers(of: $0)[0] }
    #expect(places.count == 4)
    for place in places {
      let client = try lab.call(place)
      try client.write(RealTrafficTests.get)
      #expect(client.readAllText().includes("Welcome to nginx!"))
    }
    let words: JSON = ["curl", "-s", .string("node2:\(number)")]
    let run = try lab.control("POST", "/run", ["words": words, "node": "node3"]).document
    #expect(run["code"] == 0 && run["output"].string?.includes("Welcome to nginx!") == true)
    _ = try send(lab, "DELETE", "/services/web")
    _ = try lab.control("POST", "/clock/advance", ["for": "30s"])
    for place in places { #expect(throws: IOError.self) { try lab.call(place) } }
  }

  @Test("a container's port is open as soon as its start returns, and only to the laptop if it was published that way")
  func container() throws {
    let lab = try TestLab(realClock: true, isReal: true)
    let (number, own) = (PublishedPortsTests.number(), PublishedPortsTests.number())
    _ = try send(lab, "POST", "/images/create?fromImage=redis&tag=7")
    let bindings: JSON = [
      "6379/tcp": [["HostPort": .string("\(number)")], ["HostIp": "127.0.0.1", "HostPort": .string("\(own)")]]
    ]
    _ = try send(
      lab, "POST", "/containers/create?name=store", ["Image": "redis:7", "HostConfig": ["PortBindings": bindings]])
    _ = try send(lab, "POST", "/containers/store/start")
    let open = try lab.onLoop { server in server.ports?.listeningAddresses(ofNode: 0).map(\.places) ?? [] }
    #expect(open.map(\.count).sorted() == [1, 2], "no look at them was needed: \(open)")
    _ = try lab.control("POST", "/clock/advance", ["for": "5s"])
    for place in open.joined() {
      let client = try lab.call(place)
      try client.write(Array("PING\r\n".utf8))
      #expect(String(decoding: client.read(), as: UTF8.self) == "+PONG\r\n")
    }
  }
}
