import Deadlines
import EngineTypes
import NIOCore
import SimBase
import Testing

@testable import EngineTransport
@testable import HTTP
@testable import LabServer
@testable import LabStore

@Suite struct PublishedPortsTests {
  /// Returns a port that is probably free on this machine, a different one on each call.
  static func number() -> UInt16 { UInt16.random(in: 10_000..<30_000) }

  @Test("a port listens on its node's address and on 127.0.0.1 while it is published, and open connections outlast it")
  func openAndClose() throws {
    let lab = try TestLab(nodes: 3)
    let number = PublishedPortsTests.number()
    #expect(try lab.answers(of: 0).isEmpty)
    try lab.ask("/publish?port=\(number)", of: "node2")
    let places = try lab.answers(of: 1)[0]
    #expect(places.count == 2 && places[0] == "\(lab.plan.loopbackAddress(of: 1)):\(number)")
    let clients = try places.map(lab.call)
    for client in clients { #expect(try client.echoed("hello") == "hello") }
    try lab.ask("/publish?port=\(number)", of: "node1")
    #expect(try lab.answers(of: 0)[0].contains(places[1]), "now node1 is the first that has it")
    try lab.ask("/unpublish?port=\(number)", of: "node1")
    try lab.ask("/unpublish?port=\(number)", of: "node2")
    #expect(try lab.answers(of: 1).isEmpty)
    for place in places { #expect(throws: IOError.self) { try lab.call(place) } }
    for client in clients { #expect(try client.echoed("still there") == "still there") }
  }

  @Test("if a port is in use on the host, the lab listens on another, and logs both once")
  func portInUse() throws {
    let lab = try TestLab(nodes: 2)
    let log = Log()
    try lab.onLoop { $0.log = { log.lines.append($0) } }
    let program = try ListeningSocket(on: "127.0.0.1", port: 0, isUDP: false)
    defer { program.end() }
    for node in ["node1", "node2"] { try lab.ask("/publish?port=\(program.number)", of: node) }
    let places = try lab.answers(of: 0)[0]
    #expect(places.count == 2 && places[1] != "127.0.0.1:\(program.number)")
    #expect(try lab.call(places[1]).echoed("x") == "x")
    let lines = try lab.onLoop { _ in log.lines }
    #expect(lines.count == 1 && lines[0].includes("\(program.number)") && lines[0].includes(places[1]))
  }

  @Test("a killed node's ports are closed, and 127.0.0.1 forwards to the next node that publishes them")
  func deadNode() throws {
    let lab = try TestLab(nodes: 2)
    let number = PublishedPortsTests.number()
    for node in ["node1", "node2"] { try lab.ask("/publish?port=\(number)", of: node) }
    let places = try lab.answers(of: 0)[0]
    _ = try lab.control("POST", "/chaos", ["words": ["kill", "node1"]])
    #expect(try lab.answers(of: 0).isEmpty)
    #expect(throws: IOError.self) { try lab.call(places[0]) }
    #expect(try lab.call(places[1]).echoed("x") == "x")
  }

  @Test("data arrives complete and in order in both directions, and the client's close reaches the lab")
  func largeBody() throws {
    let lab = try TestLab(journaled: false)
    let client = try lab.published()
    let sent = (0..<3_000_000).map { UInt8(truncatingIfNeeded: $0 &* 7 &+ $0 >> 11) }
    var received: [UInt8] = []
    for start in stride(from: 0, to: sent.count, by: 60_000) {
      let piece = Array(sent[start..<min(sent.count, start + 60_000)])
      try client.write(piece)
      while received.count < start + piece.count, case let more = client.read(), !more.isEmpty { received += more }
    }
    client.closeWriting()
    #expect(client.readAll().isEmpty && received == sent)
    #expect(try lab.onLoop { $0.limiter.count } <= 1)
  }

  @Test("a client that sends faster than the lab receives is paused, and does not block other clients")
  func backpressure() throws {
    let lab = try TestLab()
    let client = try lab.published()
    try lab.ask("/cut?1")
    try client.write([UInt8](repeating: 7, count: 300_000))
    try eventually("the client is paused") { try lab.onLoop { !$0.pausedClients.isEmpty } }
    #expect(try lab.client().send(EngineRequest("GET", "/_ping")).status == 200)
    try client.write([UInt8](repeating: 7, count: 10_000))
    try lab.ask("/cut?0")
    client.closeWriting()
    #expect(client.readAll().count == 310_000)
    #expect(try lab.onLoop { $0.pausedClients.count } == 0)
  }

  @Test("clients that connect and disconnect abruptly leak nothing, and others are still served")
  func abruptDisconnects() throws {
    let lab = try TestLab()
    let number = PublishedPortsTests.number()
    try lab.ask("/publish?port=\(number)")
    let place = try lab.answers(of: 0)[0][0]
    for round in 0..<300 {
      let client = try lab.call(place)
      if round % 3 > 0 { try client.write(Array("half a requ".utf8)) }
      if round % 3 > 1 { client.closeWriting() }
    }
    #expect(try lab.call(place).echoed("x") == "x")
  }

  @Test("a UDP port has one flow for each client")
  func datagrams() throws {
    let lab = try TestLab()
    try lab.ask("/publish-udp?port=\(PublishedPortsTests.number())")
    let places = try lab.answers(of: 0)[0]
    #expect(places.count == 2)
    let number = try #require(places[0].split(separator: ":").last.flatMap { UInt16($0) })
    let clients = try (0..<3).map { _ in try DatagramClient(to: lab.plan.loopbackAddress(of: 0), number) }
    for (index, client) in clients.enumerated() { client.send("client \(index)") }
    for (index, client) in clients.enumerated() { #expect(client.receive() == "client \(index)") }
  }

  @Test("traffic on published ports is journaled, and a replay gives the same hash")
  func replay() throws {
    let lab = try TestLab(nodes: 2)
    let client = try lab.published()
    #expect(try client.echoed("one") == "one")
    _ = try lab.control("POST", "/run", ["words": ["curl", "web"], "node": "node2"])
    client.closeWriting()
    _ = client.readAll()
    let hash = try lab.onLoop { $0.world.eventTraceHash() }
    #expect(try lab.past().records.contains { if case .connect = $0.input { true } else { false } })
    #expect(try lab.replayedHash() == hash)
  }
}

extension TestLab {
  /// Sends a request to a node, and waits for the response.
  func ask(_ target: String, of node: String = "node1") throws {
    #expect(try client(node).send(EngineRequest("POST", target)).status == 200)
  }

  /// Returns the host addresses of each of a node's published ports.
  func answers(of node: Int) throws -> [[String]] {
    let ports = try control("GET", "/ports").document["nodes"].array?[node]["ports"].array ?? []
    return ports.map { $0["answersOn"].array?.compactMap(\.string) ?? [] }
  }

  /// Connects to an address on this machine.
  func call(_ place: String) throws -> SocketConnection {
    try SocketConnection(to: EngineAddress("tcp://" + place))
  }

  /// Publishes a new port, and connects to it.
  func published() throws -> SocketConnection {
    try ask("/publish?port=\(PublishedPortsTests.number())")
    return try call(try answers(of: 0)[0][0])
  }
}

extension SocketConnection {
  /// Sends text to an echo server, and returns the reply.
  func echoed(_ text: String) throws -> String {
    try write(Array(text.utf8))
    var all: [UInt8] = []
    while all.count < text.utf8.count, case let more = read(), !more.isEmpty { all += more }
    return String(decoding: all, as: UTF8.self)
  }
}
