import EngineTypes
import NIOCore
import NIOEmbedded
import NIOHTTP1
import SimBase
import Testing

@testable import EngineTransport
@testable import HTTP
@testable import LabStore
@testable import PortProxy

@Suite struct ProxyTests {
  private static func read(_ text: String) throws -> ProxyRequest? {
    let channel = EmbeddedChannel(handler: ByteToMessageHandler(HTTPRequestDecoder()))
    try channel.writeInbound(ByteBuffer(string: text))
    guard case .head(let head)? = try channel.readInbound(as: HTTPServerRequestPart.self) else { return nil }
    return try ProxyRequest(head)
  }

  @Test("a proxy request is rewritten to the form that the origin server expects")
  func rewriting() throws {
    let text =
      "GET http://Node1:8080/a?b HTTP/1.1\r\nHost: Node1:8080\r\nProxy-Connection: Keep-Alive\r\nConnection: x\r\n\r\n"
    let request = try #require(try ProxyTests.read(text))
    #expect(request.host == "node1" && request.port == 8_080 && !request.isConnect)
    let onward = "GET /a?b HTTP/1.1\r\nHost: Node1:8080\r\nConnection: close\r\n\r\n"
    #expect(String(decoding: request.forwardedHead, as: UTF8.self) == onward)
  }

  @Test(
    "every form of request target is parsed into a host, a port and a request line",
    arguments: [
      ("GET http://a HTTP/1.1", "a", 80, "GET / HTTP/1.1"), ("GET http://a?x HTTP/1.0", "a", 80, "GET /?x HTTP/1.0"),
      ("PUT http://u:p@10.0.0.1:81/x HTTP/1.1", "10.0.0.1", 81, "PUT /x HTTP/1.1"),
      ("CONNECT a:443 HTTP/1.1", "a", 443, ""),
    ])
  func targetForms(line: String, host: String, port: UInt16, start: String) throws {
    let request = try #require(try ProxyTests.read(line + "\r\n\r\n"))
    #expect(request.host == host && request.port == port)
    #expect(String(decoding: request.forwardedHead, as: UTF8.self).hasPrefix(start))
  }

  @Test("a connection that upgrades its protocol stays open")
  func upgrade() throws {
    let text = "GET http://a/ HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n"
    let onward = String(decoding: try #require(try ProxyTests.read(text)).forwardedHead, as: UTF8.self)
    #expect(onward.includes("Connection: Upgrade") && !onward.includes("close"))
  }

  @Test(
    "a request without a valid proxy target is rejected with a reason",
    arguments: [
      "GET / HTTP/1.1\r\n\r\n", "nonsense\r\n\r\n", "GET http:// HTTP/1.1\r\n\r\n",
      "GET http://a:0/ HTTP/1.1\r\n\r\n", "GET http://a:b:c/ HTTP/1.1\r\n\r\n", "CONNECT :1 HTTP/1.1\r\n\r\n",
    ])
  func invalidTargets(text: String) throws {
    let lab = try TestLab()
    let connection = try lab.call(#require(try lab.control("GET", "/ports").document["proxy"].string))
    try connection.write(Array(text.utf8))
    #expect(String(decoding: connection.read(), as: UTF8.self).hasPrefix("HTTP/1.1 400 "))
  }

  @Test("the proxy reaches the lab's nodes by name and address, and no other host")
  func reachableHosts() throws {
    let lab = try TestLab(nodes: 2)
    let number = PublishedPortsTests.number()
    try lab.ask("/publish?port=\(number)", of: "node2")
    let proxy = try #require(try lab.control("GET", "/ports").document["proxy"].string)
    func ask(_ line: String) throws -> String {
      let client = try lab.call(proxy)
      try client.write(Array("\(line) HTTP/1.1\r\nHost: x\r\n\r\n".utf8))
      client.closeWriting()
      return client.readAllText()
    }
    for host in ["node2", "NODE2", lab.plan.nodes[1].address, lab.plan.loopbackAddress(of: 1)] {
      #expect(try ask("GET http://\(host):\(number)/x").hasPrefix("GET /x HTTP/1.1\r\n"), "the port echoes")
      #expect(try ask("CONNECT \(host):\(number)").hasPrefix("HTTP/1.1 200 "))
    }
    // A server on the host, which must not be reachable through the lab.
    let program = try ListeningSocket(on: "127.0.0.1", port: 0, isUDP: false)
    defer { program.end() }
    for place in ["127.0.0.1:\(program.number)", "elsewhere.invalid:80", "node3:80"] {
      for line in ["GET http://\(place)/", "CONNECT \(place)"] {
        let answer = try ask(line)
        #expect(answer.hasPrefix("HTTP/1.1 403 ") && answer.includes("is not a node of the lab"))
      }
    }
    #expect(!program.hasPendingConnection)
    for line in ["GET http://node1:\(number)/", "CONNECT node1:\(number)"] {
      #expect(try ask(line).hasPrefix("HTTP/1.1 502 "), "nothing listens on that port")
    }
  }
}
