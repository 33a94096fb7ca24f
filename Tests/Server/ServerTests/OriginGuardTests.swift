import EngineTypes
import NIOHTTP1
import SimBase
import Testing

@testable import EngineTransport
@testable import HTTP
@testable import LabServer
@testable import LabStore

@Suite struct OriginGuardTests {
  private let pages = CrossSiteRequestFilter(nodes: ["manager1", "worker1"])

  @Test(
    "requests from programs and from this machine's web pages are allowed",
    arguments: [
      [:], ["Host": ""], ["Host": "127.99.0.1:2375"], ["Host": "127.0.0.1"], ["Host": "localhost:2375"],
      ["Host": "[::1]:80"],
      ["Host": "manager1:2375"], ["Host": "Worker1"], ["Host": "api.moby.localhost"], ["Host": "docker.example.com"],
      ["Host": "192.168.1.7:2375"], ["Host": "host.docker.internal:2375"],
      ["Host": "127.99.0.1:2375", "Origin": "http://localhost:3000"],
      ["Host": "127.99.0.1:2375", "Origin": "http://127.99.0.1:2375"],
      ["Host": "192.168.1.7:2375", "Origin": "http://192.168.1.7:2375"],
      ["Host": "127.99.0.1:2375", "Sec-Fetch-Site": "none"],
      ["Host": "127.99.0.1:2375", "Sec-Fetch-Site": "same-origin"],
      ["Host": "127.99.0.1:2375", "Origin": "http://localhost:3000", "Sec-Fetch-Site": "cross-site"],
    ])
  func allowedOrigins(headers: [String: String]) {
    #expect(pages.rejectionReason(for: HTTPHeaders(headers.map { ($0.key, $0.value) })) == nil)
  }

  @Test(
    "requests from other sites' pages are rejected, whatever host name they use",
    arguments: [
      ["Host": "evil.example"], ["Host": "evil.example:2375"], ["Host": "localhost.evil.example:2375"],
      ["Host": "127.0.0.1.evil.example"], ["Host": "evil"],
      ["Host": "127.99.0.1:2375", "Origin": "https://evil.example"],
      ["Host": "127.99.0.1:2375", "Origin": "null"], ["Host": "127.99.0.1:2375", "Origin": "http://192.168.1.7"],
      ["Host": "evil.example:2375", "Origin": "http://evil.example:2375"],
      ["Host": "127.99.0.1:2375", "Origin": "http://localhost.evil.example"],
      ["Host": "127.99.0.1:2375", "Sec-Fetch-Site": "cross-site"],
    ])
  func foreignOrigins(headers: [String: String]) throws {
    let reason = try #require(pages.rejectionReason(for: HTTPHeaders(headers.map { ($0.key, $0.value) })))
    #expect(reason.includes("this lab"))
  }

  @Test(
    "any request from another site's page to a node's port is rejected without waiting for its body",
    arguments: [
      "GET /_ping HTTP/1.1\r\nHost: evil.example:2375\r\n\r\n",
      "GET /_ping HTTP/1.0\r\nHost: evil.example:2375\r\n\r\n",
      "POST /echo HTTP/1.1\r\nHost: 127.0.0.1\r\nOrigin: http://evil.example\r\nContent-Length: 9999999\r\n\r\n",
      "PUT /echo HTTP/1.1\r\nHost: 127.0.0.1\r\nOrigin: null\r\nContent-Length: 0\r\n\r\n",
      "GET /events HTTP/1.1\r\nHost: 127.0.0.1\r\nSec-Fetch-Site: cross-site\r\n\r\n",
      "GET /containers/echo/attach/ws HTTP/1.1\r\nHost: 127.0.0.1\r\nOrigin: http://evil.example\r\nConnection: Upgrade\r\n"
        + "Upgrade: websocket\r\n\r\n",
    ])
  func ports(request: String) throws {
    let lab = try TestLab()
    let before = try lab.onLoop { $0.world.eventTraceHash() }
    let connection = try SocketConnection(to: EngineAddress("tcp://\(lab.plan.loopbackAddress(of: 0)):2375"))
    try connection.write(Array(request.utf8))
    let text = connection.readAllText()
    #expect(text.hasPrefix("HTTP/1.1 403 Forbidden\r\n") && text.includes(#"{"message":""#))
    #expect(try lab.onLoop { $0.world.eventTraceHash() } == before)
  }

  @Test("a node's unix socket accepts any Host header, because Docker's clients send a placeholder")
  func socket() throws {
    let lab = try TestLab()
    let request = EngineRequest("GET", "/_ping", headers: [HTTPHeader("Host", "anything.example")])
    #expect(try lab.client().send(request).status == 200)
  }

  @Test("a restarted node still checks the origin of requests to its port")
  func restarted() throws {
    let lab = try TestLab()
    for word in ["kill", "restart"] {
      #expect(try lab.control("POST", "/chaos", ["words": [.string(word), "node1"]]).status == 200)
    }
    let request = EngineRequest("GET", "/_ping", headers: [HTTPHeader("Host", "evil.example")])
    #expect(try BlockingEngineClient(host: "tcp://\(lab.plan.loopbackAddress(of: 0)):2375").send(request).status == 403)
  }
}
