import Deadlines
import EngineTypes
import NIOCore
import SimBase
import Testing

@testable import EngineTransport
@testable import HTTP
@testable import LabServer
@testable import LabStore

@Suite struct SlowReaderTests {
  @Test("a client that stops reading holds up nobody, and misses nothing when it goes on")
  func pausedReader() throws {
    let lab = try TestLab()
    let stream = try lab.client().open(EngineRequest("GET", "/flood?200"))
    #expect(stream.head.status == 200)
    let before = try lab.onLoop { $0.world.now() }
    try lab.live(.seconds(1))
    #expect(try lab.onLoop { $0.world.now() } == before + .seconds(1))
    #expect(try lab.control("GET", "/status").document["heldUp"] == true)
    #expect(try lab.client().send(EngineRequest("GET", "/_ping")).status == 200)
    var count = 0
    while let more = stream.read() { count += more.count }
    #expect(count == 200 * 65_536)
    #expect(try lab.control("GET", "/status").document["heldUp"] == false)
  }

  @Test("what a client has yet to read of a hijacked connection comes in order, to the last byte before the end")
  func pausedPipe() throws {
    let lab = try TestLab(journaled: false)  // Digests of large bodies are slow in debug.
    let stream = try lab.client().open(EngineRequest("POST", "/exec/echo/start", headers: HTTPTests.upgrade))
    let sent = (0..<6_000_000).map { UInt8(truncatingIfNeeded: $0 &* 7 &+ $0 >> 11) }
    // All of it before a byte is read: the echo waits for its reader.
    stream.write(sent)
    stream.closeWriting()
    try eventually("the world has nothing left to do") {
      try lab.pass(.zero)
      return try lab.onLoop { $0.world.nextEventAt() } == nil
    }
    var received: [UInt8] = []
    while let more = stream.read() { received += more }
    #expect(received == sent)
  }

  @Test("a client that says it will ask no more still gets all that it was answered")
  func halfClose() throws {
    let lab = try TestLab()
    let connection = try lab.connect()
    try connection.write(Array("GET /big?9000000 HTTP/1.1\r\nHost: x\r\n\r\n".utf8))
    var count = connection.read().count
    connection.closeWriting()
    for _ in 0..<20 { try lab.onLoop { _ in } }  // Each lets the loop hear of it.
    while case let more = connection.read().count, more > 0 { count += more }
    #expect(count > 9_000_000)
  }

  @Test("a client that leaves more unread than is kept for one is hung up on, alone, and the log says why")
  func limit() throws {
    let lab = try TestLab()
    let log = Log()
    try lab.onLoop {
      $0.unreadLimit = 4 << 20
      $0.log = { log.lines.append($0) }
    }
    let stream = try lab.client().open(EngineRequest("GET", "/flood?200"))
    let other = try lab.client().open(EngineRequest("GET", "/events"))
    try lab.live(.seconds(1))
    let lines = try lab.onLoop { _ in log.lines }
    #expect(lines.count == 1 && lines[0].includes("GET /flood?200") && lines[0].includes("4 MiB unread"))
    var count = 0
    while let more = stream.read() { count += more.count }
    #expect(count < 200 * 65_536)
    #expect(try #require(other.read()).starts(with: "tick".utf8))
    #expect(try lab.onLoop { $0.hasSlowReaders } == false)
    other.close()
  }

  @Test("bytes wait in a ring as in a list, and never more than may", arguments: Array(UInt64(1)...20))
  func ring(seed: UInt64) throws {
    var rng = SeededRNG(seed: seed, label: "ring")
    let waiting = try SpillFile(in: "/tmp", limit: 100)
    var list: [UInt8] = []
    for _ in 0..<300 {
      let bytes = (0..<rng.int(in: 0..<61)).map { _ in UInt8(truncatingIfNeeded: rng.int(in: 0..<256)) }
      if try waiting.append(bytes[...]) { list += bytes } else { #expect(list.count + bytes.count > 100) }
      #expect(waiting.count == list.count)
      if list.isEmpty { continue }
      let next = Array(try waiting.dequeue(rng.int(in: 1..<61)).readableBytesView)
      #expect(!next.isEmpty && next[...] == list.prefix(next.count))
      list.removeFirst(next.count)
    }
  }
}

extension TestLab {
  /// Lets so much time pass, and waits until the world has come along: it would slip behind a clock that jumps.
  fileprivate func live(_ duration: Duration) throws {
    let end = try onLoop { $0.world.now() } + duration
    while case let now = try onLoop({ $0.world.now() }), now < end {
      try pass(min(.milliseconds(50), end - now))
      try eventually("the world catches up") { try onLoop { $0.world.now() >= $0.pace.dueInstant($0.clock) } }
    }
  }
}

/// Lines that a server has written into its log.
final class Log: @unchecked Sendable { var lines: [String] = [] }
